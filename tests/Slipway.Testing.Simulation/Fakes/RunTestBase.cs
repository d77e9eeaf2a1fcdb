using Slipway.Core.Journal;
using Slipway.Core.Observing.Effects;
using Slipway.Core.Running;

namespace Slipway.Testing.Simulation.Fakes;

/// <summary>Tests of whole runs in a world of their own.</summary>
public abstract class RunTestBase : IDisposable
{
    private protected FakeCluster Fake { get; } = new();

    protected static CancellationToken Cancel => TestContext.Current.CancellationToken;

    public void Dispose()
    {
        Fake.Dispose();
        GC.SuppressFinalize(this);
    }

    private protected Task<RunReport> UpAsync() => Fake.UpAsync(Cancel);

    private protected Task<ClusterStatus> JudgeAsync() =>
        ClusterStatus.JudgeAsync(Fake.Context(new ReadOnlyJournal("")), checkups: true, Cancel);
}
