using System.Net;
using Slipway.Agent.Filtering;
using Slipway.Xdp;
using Slipway.Xdp.Maps;

namespace Slipway.Agent.Guarding;

/// <summary>
/// Tracks the UDP sockets behind the filter: those bound to a guarded port on the node's addresses. Distinguishes sockets that the
/// validator reads from send-only sockets, whose receive queues stay full and drop every stray packet.
/// </summary>
internal sealed class ValidatorSockets(TimeProvider time)
{
    /// <summary>
    /// A socket on a port with the generic role Guarded counts as send-only if its receive queue has been non-empty for this long and has
    /// never been seen to shrink.
    /// </summary>
    public static readonly TimeSpan UnreadAfter = TimeSpan.FromSeconds(10);

    private Dictionary<ulong, Watched> _byInode = [];
    private FilterPlan? _plan;
    private IReadOnlyDictionary<ushort, PortRole> _roles = new Dictionary<ushort, PortRole>();

    public void Follow(FilterPlan plan)
    {
        if (!ReferenceEquals(plan, _plan))
        {
            _roles = PortRoles.Create(plan.Ports).Udp;
            _plan = plan;
        }
    }

    /// <param name="sockets">All UDP sockets of the node.</param>
    /// <returns>The number of datagrams dropped since the last call, by port role. Send-only sockets are excluded.</returns>
    /// <remarks>
    /// A socket seen for the first time reports all drops since it was opened, so the first call includes drops from before the agent
    /// started. This is harmless, because callers cap the counts at the increase of the node-wide drop counter, which is 0 on the first
    /// reading.
    /// </remarks>
    public Dictionary<PortRole, ulong> CountDrops(IEnumerable<UdpSocket> sockets)
    {
        var drops = new Dictionary<PortRole, ulong>();
        var next = new Dictionary<ulong, Watched>();
        foreach (var socket in sockets.Where(IsBehindFilter))
        {
            Watched? before = _byInode.TryGetValue(socket.Inode, out var known) ? known : null;
            var watched = Update(before, socket);
            next[socket.Inode] = watched;
            if (IsRead(watched))
            {
                var role = _roles[socket.Port];
                var countedDrops = before?.Socket.Drops ?? 0U;
                drops[role] = drops.GetValueOrDefault(role) + unchecked(socket.Drops - countedDrops);
            }
        }

        _byInode = next;
        return drops;
    }

    /// <param name="before">Null for a socket that is seen for the first time.</param>
    private Watched Update(Watched? before, UdpSocket socket)
    {
        if (before is not { } last)
        {
            return new Watched(socket, HasShrunk: false, EmptyAt: time.GetTimestamp());
        }

        return new Watched(
            socket,
            HasShrunk: last.HasShrunk || socket.QueuedBytes < last.Socket.QueuedBytes,
            EmptyAt: socket.QueuedBytes > 0 ? last.EmptyAt : time.GetTimestamp()
        );
    }

    private bool IsBehindFilter(UdpSocket socket) =>
        _roles.ContainsKey(socket.Port)
        && (
            socket.Address.Equals(IPAddress.Any) || socket.Address.Equals(IPAddress.IPv6Any) || _plan!.OwnAddresses.Contains(socket.Address)
        );

    private bool IsRead(Watched watched) =>
        watched.HasShrunk
        || _roles.GetValueOrDefault(watched.Socket.Port) != PortRole.Guarded
        || time.GetElapsedTime(watched.EmptyAt) < UnreadAfter;

    /// <param name="EmptyAt">When the socket's queue was last seen empty, or when the socket was first seen.</param>
    private readonly record struct Watched(UdpSocket Socket, bool HasShrunk, long EmptyAt);
}

/// <summary>A line of /proc/net/udp or udp6.</summary>
/// <param name="Drops">Datagrams dropped for any reason, including bad checksums.</param>
internal readonly record struct UdpSocket(ulong Inode, IPAddress Address, ushort Port, uint QueuedBytes, uint Drops);
