using Slipway.Xdp.Reference;

namespace Slipway.Testing.Packets;

/// <summary>How a frame lies in the kernel's buffers. The default is one packet in one piece.</summary>
/// <param name="Linear">Bytes in the linear part; the rest is in fragments.</param>
/// <param name="SegmentSize">gso_size of a packet that GRO has joined.</param>
/// <param name="Segments">Its gso_segs.</param>
internal readonly record struct FrameLayout(int? Linear = null, int SegmentSize = 0, int Segments = 0)
{
    /// <summary>The context that asks BPF_PROG_TEST_RUN for this layout: a struct xdp_md or __sk_buff.</summary>
    public byte[] ToContext(Hook hook)
    {
        if (this == default)
        {
            return [];
        }

        return hook == Hook.Xdp ? Struct(24, (4, Linear ?? 0)) : Struct(192, (80, Linear ?? 0), (164, Segments), (176, SegmentSize));
    }

    private static byte[] Struct(int size, params ReadOnlySpan<(int Offset, int Value)> fields)
    {
        var bytes = new byte[size];
        foreach (var (offset, value) in fields)
        {
            BitConverter.GetBytes(value).CopyTo(bytes, offset);
        }

        return bytes;
    }
}
