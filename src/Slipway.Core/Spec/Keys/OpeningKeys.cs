using Slipway.Core.Spec.Formats;
using Slipway.Core.Spec.Shapes;
using Slipway.MachineConfig.Formats;
using static Slipway.Core.Spec.Shapes.KeyTypes;

namespace Slipway.Core.Spec.Keys;

internal static class OpeningKeys
{
    /// <summary>Cilium accepts at most 40 ports in one rule.</summary>
    private const int MaxPorts = 40;

    private static readonly string[] s_groups = [PortOpening.Operators, PortOpening.Nodes, PortOpening.Cluster, PortOpening.Everybody];

    private static readonly TextFormat s_ports = new(
        "a port or port range with a protocol",
        "a port or first-last with /tcp or /udp, or gre",
        "^([0-9]{1,5}(-[0-9]{1,5})?/([Tt][Cc][Pp]|[Uu][Dd][Pp])|[Gg][Rr][Ee])$",
        "9898/udp"
    )
    {
        Accepts = text =>
            text.Equals(PortOpening.Gre, StringComparison.OrdinalIgnoreCase) || MiscFormats.TryPorts(text.Split('/')[0], out _),
        Hint = PortsHint,
    };

    private static readonly TextFormat s_source = new(
        "a source",
        "a CIDR with zero host bits, an address, operators, nodes, cluster or everybody",
        $"^([0-9A-Fa-f:.]{{2,45}}(/[0-9]{{1,3}})?|{string.Join('|', s_groups)})$",
        "203.0.113.0/24"
    )
    {
        Accepts = text => s_groups.Contains(text) || AddressFormats.NetworkOrAddress.IsValid(text),
        Normalize = AddressFormats.NetworkOrAddress.Normalize,
        Hint = text =>
            text.ToLowerInvariant() is "any" or "all" or "anywhere" or "world" or "*" ? $"write {PortOpening.Everybody}"
            : text.All(char.IsAsciiLetter) ? DidYouMean.Hint(text, s_groups)
            : AddressFormats.Network.Hint(text),
    };

    public static Mapping<OpeningSpec> All { get; } =
        new Mapping<OpeningSpec> { MayBeEmpty = true }
            .Key(
                "ports",
                List(Text(s_ports, text => text.ToLowerInvariant(), anyScalar: true), least: 1, most: MaxPorts),
                "Ports to open. If the entry is named after a preset, the default is the preset's ports.",
                (opening, ports) => opening with { Ports = ports }
            )
            .Key(
                "from",
                List(Text(s_source, Cidrs.Canonical), least: 1),
                "Allowed sources: CIDRs, IP addresses, operators (network.operatorCIDRs), nodes, cluster (nodes and pods) or everybody. "
                    + "If the entry is named after a preset, the default is the preset's sources.",
                (opening, sources) => opening with { From = sources }
            )
            .Key(
                "to",
                List(
                    Choice(
                        ("validators", OpeningTarget.Validators),
                        ("workers", OpeningTarget.Workers),
                        ("controlPlanes", OpeningTarget.ControlPlanes)
                    ),
                    least: 1
                ),
                "The nodes that open the ports.",
                opening => opening.To,
                (opening, nodes) => opening with { To = nodes }
            );

    private static string? PortsHint(string text)
    {
        if (LenientValueParser.FindPorts(text) is not { } found)
        {
            return null;
        }

        var ports = new PortRange(Math.Min(found.First, found.Last), Math.Max(found.First, found.Last)).Text;
        return (text.Contains("udp", StringComparison.OrdinalIgnoreCase), text.Contains("tcp", StringComparison.OrdinalIgnoreCase)) switch
        {
            (true, true) => $"write two entries: {ports}/udp and {ports}/tcp",
            (true, false) => $"write {ports}/udp",
            (false, true) => $"write {ports}/tcp",
            _ => $"write {ports}/udp or {ports}/tcp",
        };
    }
}
