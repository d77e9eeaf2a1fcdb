using System.Diagnostics.CodeAnalysis;
using System.Globalization;
using Slipway.Xdp;

namespace Slipway.Agent.Configuration;

/// <summary>A range of guarded ports and their role. Payloads are checked only if the role defines a protocol to expect.</summary>
internal sealed record PortConfig
{
    /// <summary>Roles that a port can be given.</summary>
    public static IReadOnlyList<PortRole> Roles { get; } =
    [.. Enum.GetValues<PortRole>().Where(role => role is not (PortRole.None or PortRole.Fragment))];

    /// <summary>
    /// The validator's usual ports. Which of 8000-8002 is gossip and which is TVU depends on its flags, so they are guarded without payload
    /// checks until a role is configured or learned.
    /// </summary>
    public static IReadOnlyList<PortConfig> Defaults { get; } =
    [
        new() { Ports = new PortRange(TransportProtocol.Udp, 8000, 8002), Role = PortRole.Guarded },
        new() { Ports = new PortRange(TransportProtocol.Tcp, 8899, 8900), Role = PortRole.Rpc },
    ];

    /// <summary>
    /// The ports of the Talos API, Kubernetes API, etcd, kubelet, Cilium health and Hubble. They cannot have a role, because drops on them
    /// would lock operators out.
    /// </summary>
    public static IReadOnlyList<PortRange> NeverDropped { get; } =
    [
        new(TransportProtocol.Tcp, 50000, 50001),
        new(TransportProtocol.Tcp, 6443, 6443),
        new(TransportProtocol.Tcp, 2379, 2380),
        new(TransportProtocol.Tcp, 10250, 10250),
        new(TransportProtocol.Tcp, 4240, 4240),
        new(TransportProtocol.Tcp, 4244, 4244),
    ];

    public required PortRange Ports { get; init; }

    public required PortRole Role { get; init; }

    /// <summary>
    /// Returns the role's transport protocol, or null if it uses both. Gossip also listens on TCP, where a joining node asks for its own
    /// address.
    /// </summary>
    public static TransportProtocol? ProtocolOf(PortRole role) =>
        role switch
        {
            PortRole.Guarded or PortRole.Gossip => null,
            PortRole.Rpc => TransportProtocol.Tcp,
            _ => TransportProtocol.Udp,
        };
}

internal enum TransportProtocol
{
    Udp,
    Tcp,
}

/// <summary>An inclusive range of ports.</summary>
internal sealed record PortRange(TransportProtocol Protocol, ushort First, ushort Last)
{
    public static bool TryParse(string text, [NotNullWhen(true)] out PortRange? range)
    {
        range = null;
        if (
            text.Split('/') is [var numbers, var protocol]
            && protocol is "udp" or "tcp"
            && numbers.Split('-') is { Length: 1 or 2 } ends
            && TryPort(ends[0], out var first)
            && TryPort(ends[^1], out var last)
            && first <= last
        )
        {
            range = new PortRange(protocol == "udp" ? TransportProtocol.Udp : TransportProtocol.Tcp, first, last);
        }

        return range is not null;
    }

    public static bool TryPort(string text, out ushort port) =>
        ushort.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out port) && port > 0;

    public bool Overlaps(PortRange other) => Protocol == other.Protocol && First <= other.Last && other.First <= Last;

    public override string ToString() => $"{(First == Last ? $"{First}" : $"{First}-{Last}")}/{EnumNames.Format(Protocol)}";
}
