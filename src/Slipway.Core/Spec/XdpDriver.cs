using System.ComponentModel;

namespace Slipway.Core.Doctor;

/// <summary>
/// XDP capabilities of a NIC driver, on x86 with pages of 4 KiB. From public driver tables, not from a trial on the NIC itself.
/// </summary>
/// <param name="Frags">Takes frames that span pages, which an MTU above <paramref name="MaxMtu"/> needs.</param>
/// <param name="MaxMtu">Largest MTU of a program without fragments; 0 when it is not known.</param>
/// <param name="Note">Extra note for the operator; null when there is nothing.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record XdpDriver(string Name, bool Frags, int MaxMtu, string? Note = null)
{
    /// <summary>Null for a driver of which no native XDP is known.</summary>
    public static XdpDriver? Find(string name) => NicDriver.Find(name)?.Xdp;

    /// <summary>Whether native XDP attaches at this MTU, as far as the tables say.</summary>
    public bool Takes(int mtu) => Frags || mtu <= (MaxMtu > 0 ? MaxMtu : 1500);
}
