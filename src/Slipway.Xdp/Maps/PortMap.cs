using System.Buffers.Binary;
using Slipway.Xdp.Interop;

namespace Slipway.Xdp.Maps;

/// <summary>
/// Which local port has which role: a byte a port and protocol, each by itself, in the order of the ports as a little-endian machine
/// reads them from a packet (struct slw_ports).
/// </summary>
internal sealed unsafe class PortMap(FileDescriptor map) : IDisposable
{
    private const int Ports = 65536;

    private readonly MappedMemory _memory = MappedMemory.Map(map, 2 * Ports);

    /// <summary>Ports that are not named lose their role. A packet sees each port's old role or its new one.</summary>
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
