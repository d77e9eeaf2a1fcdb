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
    /// <summary>Members may be on their way back from a reboot, or another operator's run is about to bootstrap.</summary>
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

    /// <summary>Finds out whether etcd was ever bootstrapped, and writes it down.</summary>
    public override async Task ObserveAsync(CancellationToken cancellationToken)
    {
        local.Observe();
        // All of them must answer: one that is silent may be a member, and all who ask must choose the same.
        await connector.ReachAsync(desired.ActiveControlPlanes, cancellationToken);
        await nodeFacts.ObserveEtcdAsync(cancellationToken);
        if (EtcdBootstrap.HasHappened(desired.Spec, latest.Snapshot()) is null)
        {
            await AwaitMemberAsync(cancellationToken);
        }

        Remember();
    }

    public override async Task ApplyAsync(IReadOnlyList<PlannedAction> actions, CancellationToken cancellationToken)
    {
        foreach (var action in actions)
        {
            var node = starter.Choose();
            await effects.EffectAsync(action, () => starter.BootstrapAsync(node, cancellationToken));
        }
    }

    /// <summary>Writes down that etcd lives, wherever the record of it went.</summary>
    private void Remember()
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

    /// <exception cref="SlipwayException">Unsafe: none comes, and nobody here knows that there never was one.</exception>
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
            reason =>
                latest.Cluster.IsEtcdLate
                    ? new SlipwayException(FailureReason.TimedOut, "the state of etcd is unknown: a control plane gave no answer in time")
                    {
                        Expected = "a control plane that lists the members of etcd",
                        Found = latest.Cluster.Gaps.Etcd ?? "no answer in time",
                        Hint = LateAnswer.Hint,
                    }
                    : new SlipwayException(
                        FailureReason.Unsafe,
                        "refusing to bootstrap etcd: the machines were configured before, "
                            + "and bootstrapping again would create an empty cluster"
                    )
                    {
                        Expected = "an etcd member, or a state folder from the run that installed these machines",
                        Found = $"{reason}, and {latest.Local.BootstrapProblem ?? $"{file.Path} does not exist"}",
                        Step = new NextStep(
                            "start the control planes again; only if their data is lost for good, run",
                            AdvisedCommand.RestoreEtcd("SNAPSHOT", [], blank: null)
                        ).Or(NextStep.Do(new ManualStep.Retry("--bootstrap-etcd"), "if this cluster never ran, add --bootstrap-etcd")),
                    },
            cancellationToken
        );
}
