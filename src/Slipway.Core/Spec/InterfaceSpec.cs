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

    /// <summary>Null takes the cluster's.</summary>
    public int? Mtu { get; init; }

    /// <summary>CIDR addresses; empty means DHCP.</summary>
    public IReadOnlyList<string> Addresses { get; init; } = [];

    /// <summary>Default gateway of either family.</summary>
    public string? Gateway { get; init; }

    /// <summary>Default gateway for IPv6, beside one for IPv4.</summary>
    public string? Gateway6 { get; init; }

    public IReadOnlyList<RouteSpec> Routes { get; init; } = [];

    public VlanSpec? Vlan { get; init; }

    /// <summary>Null when the interface is a NIC of the machine.</summary>
    public BondSpec? Bond { get; init; }

    /// <summary>The CPUs that take the packets of a NIC with one queue; null leaves them to the CPU of its interrupt.</summary>
    internal CpuSet? RpsCpus { get; init; }

    /// <summary>
    /// The NICs beneath, as far as the spec names them: a member that is known by its MAC or PCI address has no name here.
    /// </summary>
    public IReadOnlyList<string> Nics => Bond is null ? [Name] : [.. Bond.Members.Select(member => member.Name).OfType<string>()];
}

/// <summary>A tagged VLAN on the interface, which then carries the node's addresses.</summary>
/// <param name="Id">1 to 4094.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record VlanSpec(int Id, IReadOnlyList<string> Addresses, string? Gateway) : ILinkAddressing
{
    /// <summary>Default gateway for IPv6, beside one for IPv4.</summary>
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

    /// <summary>All by name, or none: Talos before 1.12 does not take both.</summary>
    public required IReadOnlyList<BondMember> Members { get; init; }

    public string Mode { get; init; } = DefaultMode;

    /// <summary>slow or fast; null leaves the kernel's (slow). Of 802.3ad alone.</summary>
    public string? LacpRate { get; init; }

    /// <summary>Null leaves the kernel's (layer2).</summary>
    public string? XmitHashPolicy { get; init; }

    /// <summary>Milliseconds between two looks at the members' carriers.</summary>
    public int Miimon { get; init; } = 100;
}

/// <summary>A NIC by exactly one of its marks.</summary>
/// <param name="Mac">Permanent address, lower case.</param>
/// <param name="Pci">Address on the bus, such as <c>0000:81:00.0</c>.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record BondMember(string? Name, string? Mac, string? Pci)
{
    public override string ToString() => Name ?? Mac ?? Pci ?? "";
}
