using System.ComponentModel;
using System.Net;
using Slipway.Core.Spec.Formats;

namespace Slipway.Core.Spec;

/// <summary>An entry of <c>policies.open</c>, as it is written.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record OpeningSpec
{
    /// <summary>
    /// Ports such as <c>9898/udp</c>, <c>9000-9010/tcp</c> or <c>gre</c>. If empty, the preset with the entry's name supplies them.
    /// </summary>
    public IReadOnlyList<string> Ports { get; init; } = [];

    /// <summary>The sources: CIDRs, operators, nodes, cluster or everybody. If empty, the preset supplies them.</summary>
    public IReadOnlyList<string> From { get; init; } = [];

    /// <summary>The nodes that open the ports.</summary>
    internal IReadOnlyList<OpeningTarget> To { get; init; } = [OpeningTarget.Validators];
}

internal enum OpeningTarget
{
    Validators,
    Workers,
    ControlPlanes,
}

/// <summary>
/// Ports of one protocol that nodes open to some sources, in the network policies, Talos' firewall and the XDP filter.
/// </summary>
/// <param name="Name">The name of the entry in <c>policies.open</c>.</param>
/// <param name="Protocol">tcp, udp or gre.</param>
/// <param name="Ports">Null for GRE.</param>
internal sealed record PortOpening(string Name, string Protocol, PortRange? Ports, IReadOnlyList<string> From)
{
    public const string Gre = "gre";

    public const string Operators = "operators",
        Nodes = "nodes",
        Cluster = "cluster",
        Everybody = "everybody";

    /// <summary>The presets by name. docs/how-to/enforce-network-policies.md#presets cites the source for each port.</summary>
    public static IReadOnlyDictionary<string, OpeningPreset> Presets { get; } =
        new SortedDictionary<string, OpeningPreset>(StringComparer.Ordinal)
        {
            ["doublezero"] = new([Gre], [Everybody])
            {
                // Inside the tunnel: BGP with the device, and probes from every other client.
                Fixed = [("179/tcp", "169.254.0.0/16"), ("44880/udp", Everybody)],
            },
            ["exporter"] = new(["8080/tcp"], [Cluster]),
            ["geyser"] = new(["10000/tcp"], [Cluster]),
            ["relayer"] = new(["11228-11229/udp"], [Everybody]),
            ["shredstream"] = new(["20000/udp"], []) { EndNotice = "Jito announced the end of ShredStream for 5 September 2026" },
        };

    public IReadOnlyList<OpeningTarget> To { get; init; } = [];

    /// <summary>The ports and protocol in the spec's notation.</summary>
    public string Text => Ports is null ? Protocol : $"{Ports.Text}/{Protocol}";

    /// <summary>The networks among the sources.</summary>
    public IEnumerable<string> Networks => From.Where(source => source.Contains('/', StringComparison.Ordinal));

    public bool IsForEverybody => From.Contains(Everybody) || Cidrs.ParseAll(Networks).Any(MeansEverybody);

    public bool IsOn(NodeSpec node) =>
        To.Contains(node.Role == NodeRole.ControlPlane ? OpeningTarget.ControlPlanes : OpeningTarget.Workers)
        || (To.Contains(OpeningTarget.Validators) && ValidatorNodes.Contains(node));

    /// <summary>
    /// True for a network larger than a /8, which counts as open to everybody because no single sender owns that many addresses. IPv6's
    /// private range fc00::/7 is exempt.
    /// </summary>
    public static bool MeansEverybody(IPNetwork network) =>
        network.PrefixLength < 8 && !(network.PrefixLength == 7 && network.BaseAddress.IsIPv6UniqueLocal);

    public static IReadOnlyList<PortOpening> All(PolicySpec policies) =>
        [.. policies.Open.OrderBy(entry => entry.Key, StringComparer.Ordinal).SelectMany(entry => Resolve(entry.Key, entry.Value))];

    /// <summary>Returns the source networks that the spec lists explicitly, except those so large that they count as everybody.</summary>
    public static IEnumerable<string> NamedNetworks(PolicySpec policies) =>
        Cidrs
            .ParseAll(policies.Open.OrderBy(entry => entry.Key, StringComparer.Ordinal).SelectMany(entry => entry.Value.From))
            .Where(network => !MeansEverybody(network))
            .Select(network => $"{network}")
            .Distinct();

    /// <summary>Expands an entry into openings. The entry's preset supplies any ports or sources that the entry omits.</summary>
    public static IEnumerable<PortOpening> Resolve(string name, OpeningSpec entry)
    {
        var preset = Presets.GetValueOrDefault(name) ?? new([], []);
        var from = entry.From.Count > 0 ? entry.From : preset.From;
        return entry.Ports.Count > 0
            ? entry.Ports.Distinct().Select(ports => Create(ports, from))
            : [.. preset.Ports.Select(ports => Create(ports, from)), .. preset.Fixed.Select(one => Create(one.Ports, [one.From]))];

        PortOpening Create(string text, IReadOnlyList<string> sources) =>
            text.Split('/') is [var numbers, var protocol] && MiscFormats.TryPorts(numbers, out var ports)
                ? new(name, protocol, ports, sources) { To = entry.To }
                : new(name, text, null, sources) { To = entry.To };
    }
}

/// <param name="From">The default sources; empty if the spec must list them.</param>
internal sealed record OpeningPreset(IReadOnlyList<string> Ports, IReadOnlyList<string> From)
{
    /// <summary>A deprecation notice. A preset with this notice still works, but is not suggested.</summary>
    public string? EndNotice { get; init; }

    /// <summary>Additional ports of the preset with fixed sources, which the entry's 'from' does not change.</summary>
    public IReadOnlyList<(string Ports, string From)> Fixed { get; init; } = [];
}
