using System.ComponentModel;

namespace Slipway.Core.Spec;

/// <summary>The keys that a link and its VLAN both have.</summary>
internal interface ILinkAddressing
{
    IReadOnlyList<string> Addresses { get; }

    string? Gateway { get; }

    string? Gateway6 { get; }

    IReadOnlyList<RouteSpec> Routes { get; }
}

/// <summary>A network interface of a node.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record InterfaceSpec : ILinkAddressing
{
    /// <summary>Link name such as <c>enp1s0</c>.</summary>
    public required string Name { get; init; }

    /// <summary>The link's MTU; null uses the cluster's MTU.</summary>
    public int? Mtu { get; init; }

    /// <summary>CIDR addresses; empty means DHCP.</summary>
    public IReadOnlyList<string> Addresses { get; init; } = [];

    /// <summary>Default gateway of either family.</summary>
    public string? Gateway { get; init; }

    /// <summary>The IPv6 default gateway, in addition to an IPv4 gateway.</summary>
    public string? Gateway6 { get; init; }

    public IReadOnlyList<RouteSpec> Routes { get; init; } = [];

    public VlanSpec? Vlan { get; init; }

    /// <summary>Null when the interface is a NIC of the machine.</summary>
    public BondSpec? Bond { get; init; }

    /// <summary>
    /// The CPUs that process the packets of a single-queue NIC (RPS); null leaves them on the CPU that handles the interrupt.
    /// </summary>
    internal CpuSet? RpsCpus { get; init; }

    /// <summary>The names of the underlying NICs. Bond members that are selected by MAC or PCI address are omitted.</summary>
    public IReadOnlyList<string> Nics => Bond is null ? [Name] : [.. Bond.Members.Select(member => member.Name).OfType<string>()];
}

/// <summary>A tagged VLAN on the interface, which then carries the node's addresses.</summary>
/// <param name="Id">1 to 4094.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record VlanSpec(int Id, IReadOnlyList<string> Addresses, string? Gateway) : ILinkAddressing
{
    /// <summary>The IPv6 default gateway, in addition to an IPv4 gateway.</summary>
    public string? Gateway6 { get; init; }

    public IReadOnlyList<RouteSpec> Routes { get; init; } = [];
}

/// <summary>A static route.</summary>
/// <param name="Destination">A CIDR with zero host bits.</param>
/// <param name="Gateway">Null when the destination is on the link.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record RouteSpec(string Destination, string? Gateway);

/// <summary>Several NICs that work as one link (Linux: Documentation/networking/bonding.rst).</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record BondSpec
{
    public const string DefaultMode = "802.3ad";

    /// <summary>The bond's NICs. Either all or none are selected by name, because Talos before 1.12 does not accept a mix.</summary>
    public required IReadOnlyList<BondMember> Members { get; init; }

    public string Mode { get; init; } = DefaultMode;

    /// <summary>slow or fast; null keeps the kernel's default (slow). Applies only to 802.3ad.</summary>
    public string? LacpRate { get; init; }

    /// <summary>The transmit hash policy; null keeps the kernel's default (layer2).</summary>
    public string? XmitHashPolicy { get; init; }

    /// <summary>The interval between link checks of the members, in milliseconds.</summary>
    public int Miimon { get; init; } = 100;
}

/// <summary>A NIC, identified by exactly one of name, MAC address and PCI address.</summary>
/// <param name="Mac">Permanent address, lower case.</param>
/// <param name="Pci">Address on the bus, such as <c>0000:81:00.0</c>.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record BondMember(string? Name, string? Mac, string? Pci)
{
    public override string ToString() => Name ?? Mac ?? Pci ?? "";
}
