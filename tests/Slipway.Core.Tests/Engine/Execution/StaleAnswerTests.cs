using System.Text.Json;
using System.Text.Json.Nodes;
using Slipway.Core.Daemon;
using Slipway.Core.Etcd.Effects;
using Slipway.Core.Journal;
using Slipway.Core.Observing;
using Slipway.Core.Observing.Effects;
using Slipway.Core.Ports;
using Slipway.Core.Registration;
using Slipway.Core.Registration.Effects;
using Slipway.Core.Running;
using Slipway.Testing.Simulation.Fakes;

namespace Slipway.Core.Tests.Engine.Execution;

/// <summary>In each test an answer is asked for in time, arrives after the limit, and is no longer true by then.</summary>
public sealed class StaleAnswerTests : RunTestBase
{
    private RunContext Run => field ??= Fake.Context(new ReadOnlyJournal(""));

    [Fact]
    public async Task Etcd_that_has_started_meanwhile_is_confirmed()
    {
        var members = LateThenFresh<IReadOnlyList<EtcdMember>>([], [new("1", "cp1", [], IsLearner: false)]);
        var node = Stub.Create<ITalosNode>((call, _) => call.Name == nameof(ITalosNode.EtcdMembersAsync) ? members() : Task.CompletedTask);
        var file = new BootstrapFile(Fake.Folder);
        var starter = new EtcdStarter(Stub.Create<ITalosFleet>(() => node), file, Run.Services, Run.Wanted, Run.Facts, Run.Log, Run.Clock);

        await starter.BootstrapAsync(Fake.Nodes["cp1"].Spec, Cancel);

        Assert.True(file.Read()!.Confirmed);
    }

    [Fact]
    public async Task A_kubelet_that_has_registered_meanwhile_is_not_restarted()
    {
        await UpAsync();
        await NodeFacts.For(Run).ObserveAsync(Run.Wanted.Spec.Nodes, ObservationDepth.Full, Cancel);
        Run.Facts.Cluster = Run.Facts.Cluster with { Nodes = [] };
        Assert.NotEmpty(RegistrationPlanner.Plan(Run.Wanted, Run.Facts.Snapshot()));
        var nodes = LateThenFresh([], await Fake.NodesAsync(Cancel));
        var api = Stub.Create<ICluster>((call, values) => call.Name == nameof(ICluster.NodesAsync) ? nodes() : call.Invoke(Fake, values));
        var facts = new KubernetesFacts(api, Run.Wanted, Run.Facts, Run.Clock);

        await new RegistrationPhase(Fake, facts, Run.Wanted, Run.Facts, Run.Effects, Run.Clock).ObserveAsync(Cancel);

        Assert.Empty(RegistrationPlanner.Plan(Run.Wanted, Run.Facts.Snapshot()));
    }

    [Fact]
    public async Task An_install_that_has_begun_meanwhile_is_no_timeout()
    {
        var given = new ReinstallApproval("w1", "plan", "ann", default);
        var request = new ReinstallRequest
        {
            Node = given.Node,
            Digest = given.Digest,
            Address = "",
            Machine = "",
            Reason = "",
            Plan = [],
            FingerprintHash = "",
            Since = default,
        };
        var api = Stub.Create<ICluster>(
            LateThenFresh(Store(new() { Reinstalls = [request] }), Store(new() { Approvals = [given with { IsUsed = true }] }))
        );
        var approvals = new ReinstallApprovals(new(api), Fake, Run.Wanted.Spec.Daemon, Fake.Time);

        Assert.Null(await Record.ExceptionAsync(() => approvals.AwaitUseAsync(given, TimeSpan.FromMinutes(1), Cancel)));

        static JsonObject Store(DaemonRecord record) =>
            new() { ["data"] = new JsonObject { ["record.json"] = JsonSerializer.Serialize(record, JsonSerializerOptions.Web) } };
    }

    [Fact]
    public async Task A_lease_that_has_run_out_meanwhile_is_not_relied_on()
    {
        var grant = LateThenFresh(true, false);
        var lease = Stub.Create<ILeases>(
            (call, _) => call.Name == nameof(ILeases.TryHoldAsync) ? grant() : Task.FromResult(new SharedLease("bob", "2"))
        );

        await using var held = await HeldLease.TryTakeAsync(lease, new(null, null), "ann", IdentityLock.Duration, Fake.Time, Cancel);

        Assert.Equal("bob", await held!.FindSuccessorAsync());
    }

    private Func<Task<T>> LateThenFresh<T>(T stale, T fresh)
    {
        var questions = 0;
        return async () =>
        {
            if (++questions > 1)
            {
                return fresh;
            }

            await Task.Delay(TimeSpan.FromHours(1), Fake.Time, Cancel);
            return stale;
        };
    }
}
