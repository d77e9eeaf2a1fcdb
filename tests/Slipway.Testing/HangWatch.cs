using System.Collections.Concurrent;
using Xunit.v3;

namespace Slipway.Testing;

/// <summary>
/// Ends a suite that hangs, and names what still runs. xunit's own timeout is set test by test and leaves out fixtures, and the runner
/// waits for a test that ignores Ctrl-C.
/// </summary>
public sealed class HangWatch : INotifyTestLifecycle, INotifyTestCollectionLifecycle
{
    /// <summary>Twice as long as the slowest test on a busy machine.</summary>
    private static readonly TimeSpan s_silence = TimeSpan.FromMinutes(25);

    private static readonly TimeSpan s_afterInterrupt = TimeSpan.FromMinutes(1);

    private static long s_events;

    private readonly ConcurrentDictionary<object, string> _running = new(ReferenceEqualityComparer.Instance);
    private readonly CancellationToken _interrupted = TestContext.Current.CancellationToken;

    // On a thread of its own, because a test may have blocked the pool.
    public HangWatch() => new Thread(Watch) { IsBackground = true, Name = "hang watch" }.Start();

    /// <summary>A test that is a long story calls this between its steps.</summary>
    internal static void NoteProgress() => Interlocked.Increment(ref s_events);

    public void OnTestStarting(IXunitTest test) => Begin(test, test.TestDisplayName);

    public void OnTestFinished(IXunitTest test) => End(test);

    // A collection alone is named when one of its fixtures hangs.
    public void OnTestCollectionStarting(IXunitTestCollection testCollection) =>
        Begin(testCollection, testCollection.TestCollectionDisplayName);

    public void OnTestCollectionFinished(IXunitTestCollection testCollection) => End(testCollection);

    private void Begin(object work, string name)
    {
        _running[work] = name;
        NoteProgress();
    }

    private void End(object work)
    {
        _running.TryRemove(work, out _);
        NoteProgress();
    }

    private void Watch()
    {
        var (step, silent, seen) = (TimeSpan.FromSeconds(1), TimeSpan.Zero, 0L);

        // Steps are counted, so that the time for which a laptop sleeps is not.
        while (silent < (_interrupted.IsCancellationRequested ? s_afterInterrupt : s_silence))
        {
            Thread.Sleep(step);
            var events = Interlocked.Read(ref s_events);
            (silent, seen) = (events == seen ? silent + step : TimeSpan.Zero, events);
        }

        var names = string.Concat(_running.Values.Order(StringComparer.Ordinal).Select(name => $"\n  {name}"));
        Console.Error.WriteLine($"the suite hangs: no test has started or ended for {silent.TotalMinutes:0} min. Still running:{names}");
        Environment.Exit(1);
    }
}
