using Slipway.Core.Failures;
using Slipway.Core.Identity.Effects;
using Slipway.Core.Observing;
using Slipway.Core.Observing.Effects;
using Slipway.Core.Ports;
using Slipway.Core.Running;

namespace Slipway.Core.Etcd.Effects;

/// <summary>Finds out whether etcd was ever bootstrapped, and writes it down.</summary>
internal sealed class BootstrapFacts(NodeConnector connector, NodeFacts nodeFacts, BootstrapFile file, RunState state, RunClock clock)
{
    /// <summary>Members may be on their way back from a reboot, or another operator's run is about to bootstrap.</summary>
    private static readonly TimeSpan MemberTimeout = TimeSpan.FromMinutes(2);

    public async Task ObserveAsync(CancellationToken cancellationToken)
    {
        // All of them must answer: one that is silent may be a member, and all who ask must choose the same.
        await connector.ReachAsync(state.Spec.ControlPlanes, cancellationToken);
        await nodeFacts.ObserveEtcdAsync(cancellationToken);
        if (EtcdBootstrap.HasHappened(state.Spec, state.Snapshot()) is null)
        {
            await AwaitMemberAsync(cancellationToken);
        }

        Remember();
    }

    /// <summary>Writes down that etcd lives, wherever the record of it went.</summary>
    private void Remember()
    {
        if (state.Local.Bootstrap is not { Confirmed: true } && EtcdBootstrap.HasHappened(state.Spec, state.Snapshot()) == true)
        {
            var member = state.Spec.ControlPlanes.FirstOrDefault(node =>
                state.Nodes.GetValueOrDefault(node.Name)?.EtcdMemberId is not null
            );
            var record = new BootstrapRecord(state.Local.Bootstrap?.Node ?? member?.Name, Confirmed: true)
            {
                AwaitsCilium = state.Local.IsDayZero,
            };
            file.Write(record);
            state.Local = state.Local with { Bootstrap = record };
        }
    }

    /// <exception cref="SlipwayException">Unsafe: none comes, and nobody here knows that there never was one.</exception>
    private Task AwaitMemberAsync(CancellationToken cancellationToken) =>
        clock.RetryUntilAsync(
            MemberTimeout,
            async token =>
            {
                await nodeFacts.ObserveAsync(state.Spec.ControlPlanes, ObservationDepth.Full, token);
                await nodeFacts.ObserveEtcdAsync(token);
                return EtcdBootstrap.HasHappened(state.Spec, state.Snapshot()) == true ? null : "no control plane reports an etcd member";
            },
            reason =>
                state.Cluster.IsEtcdLate
                    ? new SlipwayException(FailureReason.TimedOut, "the state of etcd is unknown: a control plane gave no answer in time")
                    {
                        Expected = "a control plane that lists the members of etcd",
                        Found = state.Cluster.Gaps.Etcd ?? "no answer in time",
                        Hint = LateAnswer.Hint,
                    }
                    : new SlipwayException(
                        FailureReason.Unsafe,
                        "refusing to bootstrap etcd: the machines were configured before, "
                            + "and bootstrapping again would create an empty cluster"
                    )
                    {
                        Expected = "an etcd member, or a state folder from the run that installed these machines",
                        Found = $"{reason}, and {state.Local.BootstrapProblem ?? $"{file.Path} does not exist"}",
                        Hint =
                            "start the control planes again; only if they are lost for good, restore a snapshot ('slipway etcd restore'); "
                            + "if this cluster never ran, add --bootstrap-etcd",
                    },
            cancellationToken
        );
}
