using Slipway.Core.Identity.Effects;

namespace Slipway.Core.Etcd.Effects;

/// <summary>Bootstraps etcd exactly once in the cluster's life.</summary>
internal sealed class BootstrapPhase(
    LocalFacts local,
    NodeConnector connector,
    NodeFacts nodeFacts,
    EtcdStarter starter,
    BootstrapFile file,
    DesiredState desired,
    FactStore latest,
    EffectRecorder effects,
    RunClock clock
) : Phase
{
    /// <summary>
    /// How long to wait for an etcd member. Members may be rebooting, or another operator's run may be about to bootstrap.
    /// </summary>
    private static readonly TimeSpan s_memberTimeout = TimeSpan.FromMinutes(2);

    public static BootstrapPhase For(RunContext run) =>
        new(
            LocalFacts.For(run),
            NodeConnector.For(run),
            NodeFacts.For(run),
            EtcdStarter.For(run),
            new(run.Folder),
            run.Wanted,
            run.Facts,
            run.Effects,
            run.Clock
        );

    /// <summary>Finds out whether etcd was ever bootstrapped, and records that.</summary>
    public override async Task ObserveAsync(CancellationToken cancellationToken)
    {
        local.Observe();
        // Every control plane must respond, because an unreachable one may be an etcd member. This also ensures that concurrent runs choose
        // the same bootstrap node.
        await connector.ReachAsync(desired.ActiveControlPlanes, cancellationToken);
        await nodeFacts.ObserveEtcdAsync(cancellationToken);
        if (EtcdBootstrap.HasHappened(desired.Spec, latest.Snapshot()) is null)
        {
            await AwaitMemberAsync(cancellationToken);
        }

        RecordExistingCluster();
    }

    public override async Task ApplyAsync(IReadOnlyList<PlannedAction> actions, CancellationToken cancellationToken)
    {
        foreach (var action in actions)
        {
            var node = starter.Choose();
            await effects.EffectAsync(action, () => starter.BootstrapAsync(node, cancellationToken));
        }
    }

    /// <summary>Records that etcd was bootstrapped, if the record is missing or unconfirmed.</summary>
    private void RecordExistingCluster()
    {
        if (latest.Local.Bootstrap is not { Confirmed: true } && EtcdBootstrap.HasHappened(desired.Spec, latest.Snapshot()) == true)
        {
            var member = desired.ActiveControlPlanes.FirstOrDefault(node =>
                latest.Nodes.GetValueOrDefault(node.Name)?.EtcdMemberId is not null
            );
            var record = new BootstrapRecord(latest.Local.Bootstrap?.Node ?? member?.Name, Confirmed: true)
            {
                AwaitsCilium = latest.Local.IsDayZero,
            };
            file.Write(record);
            latest.Local = latest.Local with { Bootstrap = record };
        }
    }

    /// <exception cref="SlipwayException">Unsafe: no member appears, and nothing proves that the cluster is new.</exception>
    private Task AwaitMemberAsync(CancellationToken cancellationToken) =>
        clock.WaitUntilAsync(
            "etcd has a member",
            s_memberTimeout,
            async token =>
            {
                await nodeFacts.ObserveAsync(desired.ActiveControlPlanes, ObservationDepth.Full, token);
                await nodeFacts.ObserveEtcdAsync(token);
                return EtcdBootstrap.HasHappened(desired.Spec, latest.Snapshot()) == true
                    ? null
                    : "no control plane reports an etcd member";
            },
            reason => latest.Cluster.IsEtcdLate ? EtcdTimedOut() : RefuseBootstrap(reason),
            cancellationToken
        );

    private SlipwayException EtcdTimedOut() =>
        new(FailureReason.TimedOut, "the state of etcd is unknown: a control plane did not respond in time")
        {
            Expected = "a control plane that lists the members of etcd",
            Found = latest.Cluster.Gaps.Etcd ?? "no response in time",
            Hint = LateAnswer.Hint,
        };

    private SlipwayException RefuseBootstrap(string reason) =>
        new(
            FailureReason.Unsafe,
            "refusing to bootstrap etcd: the machines were configured before, and bootstrapping again would create an empty cluster"
        )
        {
            Expected = "an etcd member, or a state directory from the run that installed these machines",
            Found = $"{reason}, and {latest.Local.BootstrapProblem ?? $"{file.Path} does not exist"}",
            Step = new NextStep(
                "start the control planes again; only if their data is lost for good, run",
                AdvisedCommand.RestoreEtcd("SNAPSHOT", [], blank: null)
            ).Or(NextStep.Do(new ManualStep.Retry("--bootstrap-etcd"), "if this cluster never ran, add --bootstrap-etcd")),
        };
}
