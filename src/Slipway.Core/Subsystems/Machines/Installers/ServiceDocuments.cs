using Slipway.Core.Filter;

namespace Slipway.Core.Installers;

/// <summary>
/// Handles the config documents that extension services wait for. A node's boot does not finish until every service is up.
/// </summary>
internal static class ServiceDocuments
{
    public const string Kind = "ExtensionServiceConfig";

    /// <summary>Official extensions whose service depends on 'configuration: true' (siderolabs/extensions, 1.10 to 1.14).</summary>
    private static readonly WaitingService[] s_waiting =
    [
        new("bird2", "bird2"),
        new("cloudflared", "cloudflared"),
        new("lldpd", "lldpd"),
        new("multipath-tools", "multipathd"),
        new("nebula", "nebula"),
        new("netbird", "netbird"),
        new("newt", "newt"),
        new("nut-client", "nut-client"),
        new("tailscale", "tailscale"),
        new("zerotier", "zerotier"),
    ];

    /// <param name="extensions">The extension names, without the vendor.</param>
    /// <param name="documents">The names of the config's ExtensionServiceConfig documents.</param>
    public static IEnumerable<WaitingService> FindWaiting(IEnumerable<string> extensions, IEnumerable<string?> documents) =>
        s_waiting.Where(service => extensions.Contains(service.Extension) && !documents.Contains(service.Name));

    /// <summary>
    /// Returns the live config plus the service documents that only the wanted config has; null if there are none. The XDP filter's
    /// document is skipped, because the filter does not wait for it.
    /// </summary>
    public static Sensitive? AddNew(Sensitive live, Sensitive wanted)
    {
        var present = MachineConfigText.ReadShared(live.Reveal());
        var added = MachineConfigText
            .ReadShared(wanted.Reveal())
            .Where(document => document is { Kind: Kind, Name: not FilterExtension.Name })
            .ExceptBy(present.Select(document => document.Label), document => document.Label)
            .ToList();
        return added.Count == 0 ? null : new Sensitive(MachineConfigText.Write([.. present, .. added]));
    }
}

/// <summary>An extension's service that does not start without a config document of the same name.</summary>
internal sealed record WaitingService(string Extension, string Name)
{
    public string Problem =>
        $"the extension {Extension} waits for an {ServiceDocuments.Kind}: without one, Talos reboots the node every 70 minutes";

    public string Fix =>
        $"add a patch with 'apiVersion: v1alpha1', 'kind: {ServiceDocuments.Kind}', 'name: {Name}' and the settings from the extension's "
        + "README, or remove the extension";
}
