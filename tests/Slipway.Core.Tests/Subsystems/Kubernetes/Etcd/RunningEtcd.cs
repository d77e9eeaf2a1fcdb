using Slipway.Core.Etcd;
using Slipway.Core.Etcd.Effects;
using Slipway.Core.Failures;
using Slipway.Core.Journal;
using Slipway.Core.Observing.Effects;
using Slipway.Core.Ports;
using Slipway.Core.Running;
using Slipway.Testing.Clusters;
using Slipway.Testing.Simulation.Fakes;

namespace Slipway.Core.Tests.Subsystems.Kubernetes.Etcd;

/// <summary>A running cluster with three etcd members, set up without the cost of a day-0 run.</summary>
public abstract class RunningEtcd : RunTestBase
{
    protected RunningEtcd()
    {
        foreach (var (name, node) in Fake.Nodes)
        {
            node.Config = Fake.Desired.Configs[name];
        }

        Fake.EtcdStarted(Cp1);
        Fake.Release = Sample.Converged(Fake.Desired).Cluster.Release;
        Directory.CreateDirectory(Fake.Folder.Path);
        File.WriteAllBytes(SnapshotPath, Cp1.Snapshot);
    }

    private protected FakeNode Cp1 => Fake.Nodes["cp1"];

    private protected FakeNode Cp2 => Fake.Nodes["cp2"];

    private protected FakeNode Cp3 => Fake.Nodes["cp3"];

    private protected List<FakeNode> ControlPlanes => [Cp1, Cp2, Cp3];

    private protected string SnapshotPath => Path.Combine(Fake.Folder.Path, "saved.db");

    private protected RunContext CreateContext() => Fake.Context(new ReadOnlyJournal(""));

    private protected static async Task<RunContext> ObserveAsync(RunContext run)
    {
        LocalFacts.For(run).Observe();
        await NodeFacts.For(run).ObserveAsync(run.Wanted.ActiveNodes, ObservationDepth.Full, Cancel);
        return run;
    }

    private protected void LoseQuorum() => Fake.EtcdLeaderFrom = DateTimeOffset.MaxValue;

    private protected async Task<EtcdRestore> PlanRestoreAsync(params string[] dead) =>
        await PlanRestoreAsync(new RestoreRequest(await SnapshotFile.CheckAsync(SnapshotPath, Cancel), dead));

    private protected Task<EtcdRestore> PlanRestoreAsync(RestoreRequest request) =>
        EtcdRestore.PrepareAsync(CreateContext(), request, Cancel);

    private protected async Task RunAsync(EtcdRestore restore)
    {
        Fake.Desired = restore.Desired;
        using var journal = FileJournal.Start(Fake.Folder, Fake.Time);
        await new Runner(Fake.Context(journal), restore.Phases).RunAsync(Cancel);
    }

    /// <summary>Asserts that the action fails with this text in its message, or in what it found.</summary>
    private protected static async Task AssertFailsAsync(string text, Func<Task> action)
    {
        var error = await Assert.ThrowsAsync<SlipwayException>(action);
        Assert.Contains(text, $"{error.Message}: {error.Found}", StringComparison.Ordinal);
    }
}
