using Slipway.Core.Observing;

namespace Slipway.Talos.Cosi;

/// <summary>Fields of LinkStatus that Slipway uses.</summary>
public sealed record LinkStatusView
{
    public required string Name { get; init; }

    /// <summary>The MAC address in lower case with colons; empty if the link has none.</summary>
    public required string Mac { get; init; }

    public string? PermanentMac { get; init; }

    /// <summary>The bus address, such as <c>0000:81:00.0</c>; null if the link has none.</summary>
    public string? BusPath { get; init; }

    /// <summary>True for physical Ethernet links.</summary>
    public required bool IsPhysical { get; init; }

    public required int Mtu { get; init; }

    public required bool Up { get; init; }

    public string? Driver { get; init; }

    /// <summary>The link speed in Mbit/s; 0 if unknown.</summary>
    public required int SpeedMbit { get; init; }

    /// <summary>The link kind, such as <c>vlan</c> or <c>bond</c>; empty for physical links.</summary>
    public required string Kind { get; init; }

    public required int Index { get; init; }

    /// <summary>The index of a VLAN's parent link; 0 for other links.</summary>
    public required int ParentIndex { get; init; }

    /// <summary>Index of the bond or bridge that the link is a member of; else 0.</summary>
    public required int MasterIndex { get; init; }

    /// <summary>The tag of a VLAN; else 0.</summary>
    public int VlanId { get; init; }

    /// <summary>Null unless the link is a bond.</summary>
    public BondObservation? Bond { get; init; }

    /// <inheritdoc cref="LinkObservation.AltNames"/>
    internal IReadOnlyList<string> AltNames { get; init; } = [];

    public static LinkStatusView Parse(CosiResource resource) =>
        new()
        {
            Name = resource.Id,
            Mac = resource.Text("hardwareAddr")?.ToLowerInvariant() ?? "",
            PermanentMac = resource.Text("permanentAddr")?.ToLowerInvariant(),
            AltNames = resource.Texts("altNames"),
            BusPath = resource.Text("busPath"),
            IsPhysical = resource.Text("type") == "ether" && resource.Text("kind") is null,
            Mtu = (int)(resource.Number("mtu") ?? 0),
            Up = resource.Flag("linkState") || resource.Text("operationalState") == "up",
            Driver = resource.Text("driver"),
            Kind = resource.Text("kind") ?? "",
            Index = (int)(resource.Number("index") ?? 0),
            ParentIndex = (int)(resource.Number("linkIndex") ?? 0),
            MasterIndex = (int)(resource.Number("masterIndex") ?? 0),
            VlanId = (int)(resource.Number("vlan", "vlanID") ?? 0),
            Bond = ReadBond(resource),
            SpeedMbit = ReadSpeed(resource),
        };

    private static BondObservation? ReadBond(CosiResource resource) =>
        resource.Text("kind") == "bond" && resource.Text("bondMaster", "mode") is { } mode
            ? new BondObservation(mode, resource.Text("bondMaster", "lacpRate"), resource.Text("bondMaster", "xmitHashPolicy"))
            : null;

    private static int ReadSpeed(CosiResource resource)
    {
        // Links with unknown speed report 4294967295 or -1.
        var speed = resource.Number("speedMbit");
        return speed is > 0 and < int.MaxValue ? (int)speed : 0;
    }
}
