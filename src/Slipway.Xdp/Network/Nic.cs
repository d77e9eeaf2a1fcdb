namespace Slipway.Xdp.Network;

/// <summary>A snapshot of a network interface, used for attach decisions and status output.</summary>
public sealed record Nic
{
    /// <summary>The interface index. The kernel may reuse it after this interface is deleted.</summary>
    public required int Index { get; init; }

    public required string Name { get; init; }

    /// <summary>The MAC address in use, six bytes as <c>02:00:5e:10:00:01</c>; empty where there is none.</summary>
    public required string Mac { get; init; }

    /// <summary>The permanent hardware MAC address; equal to <see cref="Mac"/> if the driver reports none.</summary>
    public required string PermanentMac { get; init; }

    /// <summary>The maximum frame payload in bytes.</summary>
    public required int Mtu { get; init; }

    public required bool Up { get; init; }

    /// <summary>The kind of virtual interface (veth, bond, vlan, ...); empty for hardware.</summary>
    public required string Kind { get; init; }

    /// <summary>The driver name that ethtool reports; empty if unknown.</summary>
    public required string Driver { get; init; }

    /// <summary>The device's bus address, such as a PCI address; empty for virtual interfaces.</summary>
    public required string Bus { get; init; }

    /// <summary>The interface index of the bond or bridge that this interface belongs to; 0 for none.</summary>
    public required int Master { get; init; }

    public required XdpAttachMode XdpMode { get; init; }

    /// <summary>Id of the program in driver mode, 0 for none.</summary>
    public required uint DriverProgram { get; init; }

    /// <summary>Id of the program in generic mode, 0 for none.</summary>
    public required uint GenericProgram { get; init; }

    /// <summary>The driver's XDP features; null before Linux 6.3, which does not report them.</summary>
    public required XdpFeatures? Features { get; init; }

    public required NicTraffic Traffic { get; init; }

    /// <summary>The id of the interface's XDP program, in driver or generic mode; 0 for none.</summary>
    public uint Program => DriverProgram != 0 ? DriverProgram : GenericProgram;

    /// <summary>
    /// An identifier that survives renaming and index changes, built from the MAC, driver and bus. It has only letters, digits and hyphens,
    /// because bpffs does not allow dots.
    /// </summary>
    public string Key
    {
        get
        {
            var text = string.Join('-', new[] { PermanentMac, Driver, Bus }.Where(part => part.Length > 0));
            return string.Concat(text.Select(c => char.IsAsciiLetterOrDigit(c) ? c : '-'));
        }
    }
}
