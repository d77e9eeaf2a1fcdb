using System.Buffers.Binary;
using System.Runtime.CompilerServices;

namespace Slipway.Xdp.Reference;

/// <summary>
/// Evaluates one frame against the rules in bpf/README.md, whose numbers appear in the method summaries. Offsets are relative to the start
/// of the frame. This file reads fields and records steps; the other files of the class contain the rules.
/// </summary>
internal sealed partial class PacketInspection(
    FilterTables tables,
    Hook hook,
    ReadOnlyMemory<byte> frame,
    int linear,
    Buckets? buckets,
    uint tick,
    List<ExplainStep>? steps
)
{
    // What the rules have determined so far.
    private PortRole _role;
    private ushort? _udpPort;
    private PacketAddress _source;
    private PeerMeta _peer;

    public bool IsTraced => steps is not null;

    private int Length => frame.Length;

    /// <summary>Returns the number of bytes from an offset to the end of the frame.</summary>
    private int Left(int at) => Length - at;

    private byte Byte(int at) => frame.Span[at];

    private ReadOnlySpan<byte> Bytes(int at, int count) => frame.Span.Slice(at, count);

    private int ReadWord(int at) => BinaryPrimitives.ReadUInt16BigEndian(Bytes(at, 2));

    private uint DoubleWord(int at) => BinaryPrimitives.ReadUInt32BigEndian(Bytes(at, 4));

    private int LittleWord(int at) => BinaryPrimitives.ReadUInt16LittleEndian(Bytes(at, 2));

    private uint LittleDoubleWord(int at) => BinaryPrimitives.ReadUInt32LittleEndian(Bytes(at, 4));

    private ulong LittleQuadWord(int at) => BinaryPrimitives.ReadUInt64LittleEndian(Bytes(at, 8));

    /// <summary>Records a check as an explain step, and returns whether it passed.</summary>
    private bool Is(
        bool holds,
        int? offset,
        string field,
        [InterpolatedStringHandlerArgument("")] StepText found,
        [InterpolatedStringHandlerArgument("")] StepText expected
    )
    {
        steps?.Add(new ExplainStep(offset, field, found.Finish(), expected.Finish(), holds));
        return holds;
    }

    /// <summary>Records a field that may have any value as an explain step.</summary>
    private void Note(int? offset, string field, [InterpolatedStringHandlerArgument("")] StepText found) =>
        steps?.Add(new ExplainStep(offset, field, found.Finish(), "", Holds: true));

    private Judgement Pass(Reason reason) => new(Verdict.Pass, _role, _peer.Class, reason);
}
