using System.Buffers.Binary;
using System.Runtime.InteropServices;
using System.Text;
using Slipway.Testing.Kernel;
using Slipway.Xdp.Interop;
using Libc = Slipway.Xdp.Interop.Libc;

namespace Slipway.Benchmarks.Xdp;

/// <summary>
/// Sends packets from world to node. XDP gets them as from a NIC's driver, before a socket buffer is made of them: that costs ten
/// times what a filter does, and would hide it. Every kernel allows this way; test runs on live frames are refused by some.
/// </summary>
internal sealed unsafe class PacketGenerator : IDisposable
{
    /// <summary>Packets that are sent together: the slots of the map.</summary>
    public const int Batch = 64;

    private const string Tap = "generator0";
    private const int ReadWrite = 2; // O_RDWR
    private const int NonBlocking = 0x800; // O_NONBLOCK: without it the device makes socket buffers
    private const nuint SetInterface = 0x400454ca; // TUNSETIFF
    private const short PlainTap = 0x1002; // IFF_TAP | IFF_NO_PI
    private const uint DriverMode = 4; // XDP_FLAGS_DRV_MODE

    private readonly FileDescriptor _tap;
    private readonly FileDescriptor _link;

    /// <param name="programs">contenders.bpf.c, loaded; for one generator at a time.</param>
    /// <param name="program">Its program that finishes each packet.</param>
    public PacketGenerator(VethPair wire, BpfObject programs, string program)
    {
        _tap = wire.World.Inside(OpenTap);
        wire.World.Ip("link", "set", Tap, "up");
        using var multiply = programs.Program("multiply");
        using var finish = programs.Program(program);
        using var copies = programs.Map("copies");
        _link = wire.World.Inside(() =>
        {
            using var nics = new Slipway.Xdp.Network.Nics();
            var slot = new byte[8]; // struct bpf_devmap_val
            BinaryPrimitives.WriteInt32LittleEndian(slot, nics.Find(VethPair.WorldLink)!.Index);
            BinaryPrimitives.WriteInt32LittleEndian(slot.AsSpan(4), finish.Fd);
            for (var at = 0; at < Batch; at++)
            {
                Check(Bpf.TryUpdate(copies, BitConverter.GetBytes(at), slot), $"sending to {VethPair.WorldLink}");
            }

            Check(Bpf.TryLinkXdp(multiply, (uint)nics.Find(Tap)!.Index, DriverMode, out var link), $"attaching to {Tap}");
            return link!;
        });
    }

    /// <summary>Sends from the calling thread's CPU.</summary>
    public void Send(ReadOnlySpan<byte> frame, int batches)
    {
        fixed (byte* bytes = frame)
        {
            for (var batch = 0; batch < batches; batch++)
            {
                Check(Libc.Write(_tap.Fd, bytes, (nuint)frame.Length), "sending a frame");
            }
        }
    }

    public void Dispose()
    {
        _link.Dispose();
        _tap.Dispose();
    }

    /// <summary>Makes the device, which is gone when it is closed.</summary>
    private static FileDescriptor OpenTap()
    {
        var fd = Libc.Open("/dev/net/tun", ReadWrite | NonBlocking | Libc.OpenCloseOnExec, 0);
        Check((nint)fd, "opening /dev/net/tun");
        var tap = new FileDescriptor(fd);
        var request = stackalloc byte[40]; // struct ifreq
        Encoding.ASCII.GetBytes(Tap, new Span<byte>(request, 16));
        *(short*)(request + 16) = PlainTap;
        Check((nint)Libc.Ioctl(fd, SetInterface, request), $"making the TAP device {Tap}");
        return tap;
    }

    private static void Check(nint result, string what) => Check(result < 0 ? Marshal.GetLastPInvokeError() : 0, what);

    private static void Check(int errno, string what)
    {
        if (errno != 0)
        {
            throw new InvalidOperationException($"{what}: {Errno.Describe(errno)}");
        }
    }
}
