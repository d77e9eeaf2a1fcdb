using Slipway.Core.Filter;

namespace Slipway.Core.Installers;

/// <summary>The documents that services of extensions wait for. Until every service is up, a node's boot does not end.</summary>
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

    /// <param name="extensions">Names without a vendor.</param>
    /// <param name="documents">Names of a config's documents of this kind.</param>
    public static IEnumerable<WaitingService> FindWaiting(IEnumerable<string> extensions, IEnumerable<string?> documents) =>
        s_waiting.Where(service => extensions.Contains(service.Extension) && !documents.Contains(service.Name));

    /// <summary>The live config with the documents that only the wanted one has; null for none. The filter waits for no document.</summary>
    public static Sensitive? AddNew(Sensitive live, Sensitive wanted)
    {
        var present = Parse(live);
        var added = Parse(wanted)
            .Where(document => document is { Kind: Kind, Name: not FilterExtension.Name })
            .ExceptBy(present.Select(document => document.Label), document => document.Label)
            .ToList();
        return added.Count == 0 ? null : new Sensitive(MachineConfigText.Write([.. present, .. added]));
    }

    private static IReadOnlyList<ConfigDocument> Parse(Sensitive config) =>
        MachineConfigText.Parse("config", config.Reveal(), new List<Diagnostic>());
}

/// <summary>The service of an extension that does not start without a document of its name.</summary>
internal sealed record WaitingService(string Extension, string Name)
{
    public string Problem =>
        $"the extension {Extension} waits for an {ServiceDocuments.Kind}: without one, Talos reboots the node every 70 minutes";

    public string Fix =>
        $"add a patch with 'apiVersion: v1alpha1', 'kind: {ServiceDocuments.Kind}', 'name: {Name}' and the settings from the extension's "
        + "README, or remove the extension";
}
