using System.Net;
using Slipway.Xdp.Network.Netlink;

namespace Slipway.Xdp.Network;

/// <summary>
/// Queries the interfaces of the network namespace in which it was created. Not thread-safe. A query takes a few hundred microseconds and
/// holds the kernel's RTNL lock, so once per second is fine, but once per packet is not.
/// </summary>
public sealed class Nics : IDisposable
{
    private readonly NetlinkSocket _route = new(NetlinkSocket.Route);
    private readonly NetlinkSocket _generic = new(NetlinkSocket.Generic);

    /// <summary>All interfaces, in the kernel's order.</summary>
    public IReadOnlyList<Nic> List()
    {
        var features = NetdevFamily.List(_generic);
        return [.. RouteLinks.List(_route).Select(nic => Complete(nic, features))];
    }

    /// <summary>The interface of that name, or null.</summary>
    public Nic? Find(string name) => List().FirstOrDefault(nic => nic.Name == name);

    /// <summary>
    /// Returns the interface with this index, without traffic counters, or null. Unlike a search by name, this does not list all links.
    /// </summary>
    public Nic? Find(int index) => RouteLinks.Find(_route, index) is { } nic ? Complete(nic, NetdevFamily.List(_generic)) : null;

    /// <summary>
    /// Returns the id of the program in an interface's XDP slot, 0 for none, or null if the interface is gone. Takes a few microseconds.
    /// Polling this is the only way to detect a program swap within a link.
    /// </summary>
    public uint? ProgramOf(int index) => RouteLinks.Find(_route, index)?.Program;

    /// <summary>The counters of one interface; null when it is gone.</summary>
    public NicTraffic? ReadTraffic(int index) => RouteLinks.Find(_route, index, withTraffic: true)?.Traffic;

    /// <summary>Returns the number of frames lost to a full receive ring, or null if the interface is gone.</summary>
    internal ulong? ReadRingLoss(int index) =>
        RouteLinks.Find(_route, index, withTraffic: true) is { } nic
            ? RingLoss.Count(Ethtool.DriverOf(nic.Name).Driver, nic.Traffic, name => Ethtool.ReadCounter(nic.Name, name))
            : null;

    /// <summary>Lists all addresses except those of the loopback interface.</summary>
    /// <exception cref="Failures.XdpException">The addresses changed during the dump, or netlink is unavailable.</exception>
    public IReadOnlyList<IPAddress> Addresses() => RouteAddresses.List(_route);

    public void Dispose()
    {
        _route.Dispose();
        _generic.Dispose();
    }

    private static Nic Complete(Nic nic, IReadOnlyDictionary<int, XdpFeatures> features)
    {
        var (driver, bus) = Ethtool.DriverOf(nic.Name);
        return nic with
        {
            Driver = driver.Length > 0 ? driver : nic.Kind,
            Bus = bus.Length > 0 ? bus : nic.Bus,
            Features = features.TryGetValue(nic.Index, out var known) ? known : null,
        };
    }
}
