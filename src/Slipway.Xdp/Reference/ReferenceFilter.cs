namespace Slipway.Xdp.Reference;

/// <summary>
/// The filter once more, slowly: written from bpf/README.md and not from the program, it reads top to bottom (Inspection.*.cs,
/// in the order of the page). Tests hold the two against each other; `explain` prints its steps.
/// </summary>
/// <param name="tables">The program's configuration.</param>
/// <param name="hook">Where the program hangs.</param>
public sealed class ReferenceFilter(FilterTables tables, Hook hook = Hook.Xdp)
{
    /// <summary>Evaluates a frame.</summary>
    /// <param name="frame">From the destination MAC on, without a check sequence.</param>
    /// <param name="readable">Bytes in its first buffer. Only the quarantine depends on that: it needs the Ethernet header there.</param>
    /// <param name="buckets">Rate limit state; null to leave limits out.</param>
    /// <param name="tick">The clock, in jiffies.</param>
    public Judgement Evaluate(ReadOnlyMemory<byte> frame, int readable, Buckets? buckets, uint tick) =>
        new Inspection(tables, hook, frame, readable, buckets, tick, steps: null).Run();

    /// <summary>Evaluates a frame that lies in one buffer.</summary>
    public Judgement Evaluate(ReadOnlyMemory<byte> frame, Buckets? buckets = null, uint tick = 0) =>
        Evaluate(frame, frame.Length, buckets, tick);

    /// <summary>Evaluates a frame as if no limit were reached, and lists every check made.</summary>
    public (Judgement Judgement, IReadOnlyList<ExplainStep> Steps) Explain(ReadOnlyMemory<byte> frame)
    {
        List<ExplainStep> steps = [];
        var judgement = new Inspection(tables, hook, frame, frame.Length, buckets: null, tick: 0, steps).Run();
        return (judgement, steps);
    }
}

/// <summary>One thing that was looked at on the way to a verdict.</summary>
/// <param name="Offset">Offset of the field in the frame, in bytes; null for what is not in the packet.</param>
/// <param name="Field">Its name.</param>
/// <param name="Found">Its value, as people write it.</param>
/// <param name="Expected">The required value; empty where any value will do.</param>
/// <param name="Holds">Whether it is.</param>
public sealed record ExplainStep(int? Offset, string Field, string Found, string Expected, bool Holds);
