using System.Buffers.Binary;
using Slipway.Xdp.Interop;

namespace Slipway.Xdp.Maps;

/// <summary>
/// The port table (struct slw_ports), with one role byte per port and protocol. It is indexed by the byte-swapped port number, as a
/// little-endian CPU reads it from a packet.
/// </summary>
internal sealed unsafe class PortMap(FileDescriptor map) : IDisposable
{
    private const int Ports = 65536;

    private readonly MappedMemory _memory = MappedMemory.Map(map, 2 * Ports);

    /// <summary>Replaces all roles; unlisted ports lose theirs. Each port is updated atomically, but the table as a whole is not.</summary>
    public void Replace(PortRoles roles)
    {
        Write(_memory.Pointer, roles.Udp);
        Write(_memory.Pointer + Ports, roles.Tcp);
    }

    public PortRole Udp(ushort port) => (PortRole)_memory.Pointer[EntryOf(port)];

    public PortRole Tcp(ushort port) => (PortRole)_memory.Pointer[Ports + EntryOf(port)];

    public void Dispose() => _memory.Dispose();

    private static void Write(byte* table, IReadOnlyDictionary<ushort, PortRole> roles)
    {
        for (var port = 0; port < Ports; port++)
        {
            var role = roles.TryGetValue((ushort)port, out var given) ? (byte)given : (byte)PortRole.None;
            ref var entry = ref table[EntryOf((ushort)port)];
            if (entry != role)
            {
                Volatile.Write(ref entry, role);
            }
        }
    }

    private static int EntryOf(ushort port) => BinaryPrimitives.ReverseEndianness(port);
}
