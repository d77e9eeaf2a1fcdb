namespace Slipway.Core.Observing;

/// <summary>The advice for a node that cannot synchronize its clock.</summary>
internal static class NtpAdvice
{
    private const string OwnServers = "set other servers with machine.time.servers or a TimeSyncConfig document in a config patch";

    /// <summary>
    /// From 1.14, Talos reaches its default server only through NTS, which exchanges keys on TCP port 4460 (RFC 8915). Talos ignores
    /// <c>useNTS: false</c> in a config without servers, so the advice is to name servers (controllers/network/timeserver_config.go).
    /// </summary>
    /// <param name="talosVersions">The versions that the nodes run or will run; null for an unknown version.</param>
    public static string Describe(params IEnumerable<ReleaseVersion?> talosVersions) =>
        talosVersions.Any(talos => talos?.IsAtLeast(1, 14) == true)
            ? "allow UDP port 123 to the node's NTP servers, and also TCP port 4460 to the default server time.cloudflare.com, which Talos "
                + $"uses only with NTS; or {OwnServers}, which turns NTS off unless the patch sets useNTS"
            : $"allow UDP port 123 to the node's NTP servers (by default time.cloudflare.com), or {OwnServers}";
}
