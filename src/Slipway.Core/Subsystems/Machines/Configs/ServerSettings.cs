using Slipway.MachineConfig.Yaml;
using YamlDotNet.RepresentationModel;

namespace Slipway.Core.Configs;

/// <summary>Reads the DNS and NTP settings of a machine config, and writes config patches that set them.</summary>
internal sealed class ServerSettings(IReadOnlyList<ConfigDocument> documents, ReleaseVersion talos)
{
    private const string Resolver = "ResolverConfig";
    private const string TimeSync = "TimeSyncConfig";

    public static string Describe(ServerKind kind) => kind == ServerKind.Dns ? "DNS" : "NTP";

    /// <summary>Lists the servers that Talos uses when no source provides any (pkg/machinery/constants).</summary>
    public static IReadOnlyList<string> GetDefaults(ServerKind kind) =>
        kind == ServerKind.Dns ? ["1.1.1.1", "8.8.8.8"] : ["time.cloudflare.com"];

    /// <summary>Finds the servers in use that would be replaced by Talos' defaults: at most one entry for DNS and one for NTP.</summary>
    /// <param name="isKept">Returns true if the node will keep this source of servers.</param>
    public static List<ProvidedServers> FindLost(NodeObservation seen, Func<ProvidedServers, bool> isKept) =>
        [
            .. seen
                .ProvidedServers.GroupBy(servers => servers.Kind)
                .Where(sources => !sources.Any(isKept))
                .Select(MergeInUse)
                .Where(servers => servers.Addresses.Except(GetDefaults(servers.Kind)).Any()),
        ];

    /// <summary>True if the config lists servers of this kind, or does not need any.</summary>
    public bool IsConfigured(ServerKind kind)
    {
        if (kind == ServerKind.Dns)
        {
            return FindLegacy("machine.network.nameservers").Texts().Count > 0 || Find(Resolver).FindPath("nameservers").Maps().Any();
        }

        var timeSync = Find(TimeSync);
        var isDisabled = Scalars.IsTrue(FindLegacy("machine.time.disabled")) || timeSync.FindPath("enabled").Text() == "false";
        return isDisabled
            || FindLegacy("machine.time.servers").Texts().Count > 0
            || timeSync.FindPath("ntp.servers").Texts().Count > 0
            || timeSync.FindPath("ptp.devices").Texts().Count > 0;
    }

    /// <summary>Writes a config patch on one line.</summary>
    public string WritePatch(ProvidedServers servers)
    {
        var addresses = servers.Addresses.Select(address => YamlOutput.Quote(address)).ToList();
        var list = string.Join(", ", addresses);
        if (servers.Kind == ServerKind.Ntp)
        {
            return UsesDocument(TimeSync, "machine.time")
                ? $"{{apiVersion: v1alpha1, kind: {TimeSync}, ntp: {{servers: [{list}]}}}}"
                : $"{{machine: {{time: {{servers: [{list}]}}}}}}";
        }

        var entries = string.Join(", ", addresses.Select(address => $"{{address: {address}}}"));
        return UsesDocument(Resolver, "machine.network.searchDomains", "machine.network.disableSearchDomain")
            ? $"{{apiVersion: v1alpha1, kind: {Resolver}, nameservers: [{entries}]}}"
            : $"{{machine: {{network: {{nameservers: [{list}]}}}}}}";
    }

    /// <summary>Merges the servers that Talos uses: those from the highest-priority kind of source, such as all DHCP leases.</summary>
    private static ProvidedServers MergeInUse(IEnumerable<ProvidedServers> sources)
    {
        var inUse = sources.GroupBy(servers => servers.Source).MaxBy(group => group.Key)!;
        return inUse.First() with { Addresses = [.. inUse.SelectMany(servers => servers.Addresses).Distinct()] };
    }

    /// <summary>
    /// True if the patch should use the document format. Talos rejects a config that has both a document and the legacy fields that it
    /// replaces.
    /// </summary>
    private bool UsesDocument(string kind, params string[] legacyFields) =>
        Find(kind) is not null || (talos.IsAtLeast(1, 12) && legacyFields.All(field => FindLegacy(field) is null));

    private YamlMappingNode? Find(string kind) => documents.LastOrDefault(document => document.Kind == kind)?.Root;

    private YamlNode? FindLegacy(string path) => documents.FirstOrDefault(document => document.IsLegacy)?.Root.FindPath(path);
}
