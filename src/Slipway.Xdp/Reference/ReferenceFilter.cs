namespace Slipway.Xdp.Reference;

/// <summary>
/// A slow, readable reference implementation of the filter (PacketInspection.*.cs), written from bpf/README.md rather than from the BPF
/// source. Tests compare the two implementations, and <c>explain</c> prints this one's steps.
/// </summary>
/// <param name="tables">The program's configuration.</param>
/// <param name="hook">The hook that the program is attached to.</param>
public sealed class ReferenceFilter(FilterTables tables, Hook hook = Hook.Xdp)
{
    /// <summary>Evaluates a frame.</summary>
    /// <param name="frame">The frame from the destination MAC onward, without the frame check sequence.</param>
    /// <param name="readable">
    /// The number of bytes in the frame's first buffer. This affects only quarantine, which needs the Ethernet header there.
    /// </param>
    /// <param name="buckets">Rate limit state; null to leave limits out.</param>
    /// <param name="tick">The clock, in jiffies.</param>
    public Judgement Evaluate(ReadOnlyMemory<byte> frame, int readable, Buckets? buckets, uint tick) =>
        new PacketInspection(tables, hook, frame, readable, buckets, tick, steps: null).Run();

    /// <summary>Evaluates a single-buffer frame.</summary>
    public Judgement Evaluate(ReadOnlyMemory<byte> frame, Buckets? buckets = null, uint tick = 0) =>
        Evaluate(frame, frame.Length, buckets, tick);

    /// <summary>Evaluates a frame as if no limit were reached, and lists every check made.</summary>
    public (Judgement Judgement, IReadOnlyList<ExplainStep> Steps) Explain(ReadOnlyMemory<byte> frame)
    {
        List<ExplainStep> steps = [];
        var judgement = new PacketInspection(tables, hook, frame, frame.Length, buckets: null, tick: 0, steps).Run();
        return (judgement, steps);
    }
}

/// <summary>One check that contributed to a verdict.</summary>
/// <param name="Offset">The field's byte offset in the frame; null for values that are not in the packet.</param>
/// <param name="Field">The field's name.</param>
/// <param name="Found">The field's value as text.</param>
/// <param name="Expected">The required value; empty where any value will do.</param>
/// <param name="Holds">Whether the value was as expected.</param>
public sealed record ExplainStep(int? Offset, string Field, string Found, string Expected, bool Holds);
