using System.ComponentModel;

namespace Slipway.Core.Doctor;

/// <summary>
/// The XDP capabilities of a NIC driver on x86 with 4 KiB pages. The values come from public driver tables, not from tests on the NICs.
/// </summary>
/// <param name="Frags">True if the driver accepts frames that span pages, which an MTU above <paramref name="MaxMtu"/> requires.</param>
/// <param name="MaxMtu">Largest MTU of a program without fragments; 0 when it is not known.</param>
/// <param name="Note">An additional note for the operator; null if there is none.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record XdpDriver(string Name, bool Frags, int MaxMtu, string? Note = null)
{
    /// <summary>Returns null if the driver is not known to support native XDP.</summary>
    public static XdpDriver? Find(string name) => NicDriver.Find(name)?.Xdp;

    /// <summary>True if a native XDP program can attach at this MTU. If the driver's limit is unknown, 1500 is assumed.</summary>
    public bool Takes(int mtu) => Frags || mtu <= (MaxMtu > 0 ? MaxMtu : 1500);
}
