using Slipway.Kernel.Tests.Loading;
using Slipway.Testing.Packets;
using Slipway.Xdp;
using Slipway.Xdp.Reference;

namespace Slipway.Kernel.Tests.Verdicts;

/// <summary>The program in the kernel and its reference, told the same, shown the same packets.</summary>
internal sealed class Comparison(FilterTables tables) : IDisposable
{
    private readonly KernelFilter _kernel = new(tables);
    private readonly ReferenceFilter _xdp = new(tables);
    private readonly ReferenceFilter _tcx = new(tables, Hook.Tcx);
    private readonly Buckets _buckets = new();
    private readonly Dictionary<(int, PortRole, Reason, PeerGroup), (ulong Packets, ulong Bytes)> _expected = [];

    /// <summary>Both must judge alike, in role, class and reason too.</summary>
    /// <param name="variant">Which entry of the program.</param>
    /// <param name="frame">At least 14 bytes.</param>
    /// <param name="linear">Bytes in the first buffer; 0 is all of them.</param>
    /// <param name="where">By what the packet can be made again.</param>
    public Judgement Agree(ProgramVariant variant, ReadOnlyMemory<byte> frame, int linear, Func<string> where)
    {
        var filter = variant.Hook == Hook.Xdp ? _xdp : _tcx;
        var expected = filter.Evaluate(frame, _buckets, tick: 0);
        var found = _kernel.Run(variant, frame.Span, linear == 0 ? default : new FrameLayout(linear));
        if (found != expected)
        {
            Assert.Fail(
                $"""
                {where()}
                {variant} in the kernel: {found}
                reference:               {expected}
                {frame.Length} bytes, {(linear == 0 ? "all" : linear)} of them in the first buffer: {Convert.ToHexString(frame.Span)}
                {string.Join(Environment.NewLine, filter.Explain(frame).Steps)}
                """
            );
        }

        Count(expected, packets: 1, frame.Length);
        return expected;
    }

    /// <summary>The program must judge it as the reference judges what was on the wire. For tables without limits.</summary>
    public void Agree(Arrival arrival)
    {
        var expected = arrival.Expect(_xdp);
        var found = _kernel.Run(arrival.Hook == Hook.Xdp ? ProgramVariant.Frags : ProgramVariant.Tcx, arrival.Frame, arrival.Layout);
        if (found != expected)
        {
            Assert.Fail($"{found} in the kernel, {expected} expected of {arrival}");
        }

        Count(expected, arrival.OnTheWire.Count, arrival.Frame.Length);
    }

    /// <summary>The program's counters hold what was judged since the beginning, packet for packet and byte for byte.</summary>
    public void CountersAgree()
    {
        var found = _kernel.Counters();
        var wrong = _expected
            .Keys.Union(found.Keys)
            .Where(cell => found.GetValueOrDefault(cell) != _expected.GetValueOrDefault(cell))
            .Select(cell => $"{cell}: {found.GetValueOrDefault(cell)} in the kernel, {_expected.GetValueOrDefault(cell)} expected");
        Assert.Empty(wrong);
    }

    public void Dispose() => _kernel.Dispose();

    private void Count(Judgement judgement, int packets, int bytes)
    {
        if (judgement.Reason is not { } reason)
        {
            return;
        }

        var cell = (judgement.Verdict == Verdict.WouldDrop ? 1 : 0, judgement.Role, reason, judgement.Group);
        var (counted, sum) = _expected.GetValueOrDefault(cell);
        _expected[cell] = (counted + (ulong)packets, sum + (ulong)bytes);
    }
}
