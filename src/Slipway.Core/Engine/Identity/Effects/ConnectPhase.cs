using Slipway.Core.Etcd;
using Slipway.Core.Reporting;

namespace Slipway.Core.Identity.Effects;

/// <summary>Finds the condition of every node. The run goes on without those that it can spare, and names them at its end.</summary>
/// <remarks>This phase narrows its run, so it makes its helpers anew after each step.</remarks>
internal sealed class ConnectPhase(RunContext run) : Phase
{
    private const string Answers = "the node answers on its Talos API";

    private readonly Dictionary<string, string> _reported = [];

    public override async Task ObserveAsync(CancellationToken cancellationToken)
    {
        LocalFacts.For(run).Observe();
        var progress = new UnreachableNodes(run.Log, run.Clock, run.Wanted.ActiveNodes);
        await progress.ReportDuringAsync(() => AwaitConditionsAsync(progress, cancellationToken), cancellationToken);

        var conditions = NodeCondition.DecideAll(run.Wanted, run.Facts.Snapshot());
        if (conditions.FirstOrDefault(condition => IsUnanswered(condition) && !condition.CanBeSpared) is { } needed)
        {
            throw TimedOut(needed);
        }

        run.LateWorkers = [.. conditions.Where(MayBeWaitingForBootstrap).Select(condition => condition.Node)];
        var skipped = conditions
            .Where(condition => condition.CanBeSpared && (IsUnanswered(condition) || IsSkipped(condition)))
            .Where(condition => !MayBeWaitingForBootstrap(condition))
            .ToList();
        if (skipped.FindAll(condition => run.Wanted.Concerns(condition.Node.Name)) is [_, ..] wanted)
        {
            run.Log.Notice(SkippedNodes.Notice(wanted), warning: true);
            run.Skipped = SkippedNodes.CreateError(wanted, run.Wanted, run.Facts.Snapshot());
        }

        // Nor does a run for some nodes wait for the install of another.
        var others = conditions.Where(condition => IsBlankBeside(condition.Node));
        run.LeaveOut([.. skipped.Union(others).Select(condition => condition.Node)]);
        FingerprintGate.For(run).ThrowIfUnproven(run.Wanted.ActiveNodes);
    }

    /// <summary>Looks at the nodes again until each has answered or is known to be away, or until the time is up.</summary>
    private async Task AwaitConditionsAsync(UnreachableNodes progress, CancellationToken cancellationToken)
    {
        var awaited = run.Wanted.ActiveNodes;
        var connector = NodeConnector.For(run);
        await foreach (var _ in run.Clock.AttemptsAsync(run.Options.ConnectTimeout, cancellationToken))
        {
            await ObserveAsync(awaited, cancellationToken);
            var conditions = NodeCondition.DecideAll(run.Wanted.Spec, awaited, run.Facts.Snapshot());
            foreach (var condition in conditions)
            {
                if (!IsSkipped(condition))
                {
                    connector.ThrowIfRefusing(condition);
                }

                Report(condition, progress);
            }

            awaited = [.. conditions.Where(IsAwaited).Select(condition => condition.Node)];
            if (awaited.Count == 0)
            {
                return;
            }
        }
    }

    /// <summary>Only etcd and Kubernetes tell a dead node from one that boots, and a wiped machine from a new one.</summary>
    private async Task ObserveAsync(IReadOnlyList<NodeSpec> nodes, CancellationToken cancellationToken)
    {
        await NodeFacts.For(run).ObserveAsync(nodes, ObservationDepth.Full, cancellationToken);
        // A control plane that responds may still be outside the etcd cluster of the others.
        if (!AreAllRunning() || run.Facts.Nodes.Values.Any(seen => seen.EtcdMemberId is not null))
        {
            await NodeFacts.For(run).ObserveEtcdAsync(cancellationToken);
        }

        if (!AreAllRunning() && EtcdBootstrap.HasHappened(run.Wanted.Spec, run.Facts.Snapshot()) == true)
        {
            await KubernetesFacts.For(run).ObserveAsync(cancellationToken);
        }
    }

    private bool AreAllRunning() =>
        NodeCondition.DecideAll(run.Wanted, run.Facts.Snapshot()).All(condition => condition.State == NodeState.Running);

    private bool IsSkipped(NodeCondition condition) => SkippedNodes.IsSkipped(run.Wanted, condition);

    /// <summary>Silent, or with an answer that may change, such as from a proxy that cannot connect.</summary>
    private static bool IsUnanswered(NodeCondition condition) => condition.IsSilent || condition.State == NodeState.Unknown;

    /// <summary>What a silent node needs is not known, which is not the same as nothing.</summary>
    private bool IsAwaited(NodeCondition condition) =>
        IsUnanswered(condition)
        && !MayBeWaitingForBootstrap(condition)
        && (!condition.CanBeSpared || (condition.State == NodeState.Unknown && run.Wanted.Concerns(condition.Node.Name)));

    /// <summary>Such a worker stays in the run, which waits for it after the bootstrap.</summary>
    private bool MayBeWaitingForBootstrap(NodeCondition condition) =>
        EtcdBootstrap.MayBeWaitingForBootstrap(run.Wanted.Spec, condition.Node, run.Facts.Snapshot());

    private bool IsBlankBeside(NodeSpec node) =>
        !run.Wanted.Concerns(node.Name) && run.Facts.Nodes[node.Name].IsBlank && run.Facts.Cluster.Etcd is { Count: > 0 };

    private void Report(NodeCondition condition, UnreachableNodes progress)
    {
        var name = condition.Node.Name;
        var isAwaited = IsAwaited(condition);
        var text = NodeDescription.Describe(run.Facts.Nodes[name]);
        if (!isAwaited)
        {
            progress.Answered(condition.Node);
        }

        if (_reported.GetValueOrDefault(name) != text)
        {
            run.Log.Report(
                new NodeProgress(name, _reported[name] = text)
                {
                    Time = run.Clock.Time.GetUtcNow(),
                    Timeout = isAwaited ? run.Options.ConnectTimeout : null,
                    Awaited = isAwaited ? Answers : null,
                    HasArrived = !isAwaited,
                }
            );
        }
    }

    private SlipwayException TimedOut(NodeCondition condition) =>
        new(
            FailureReason.TimedOut,
            $"{condition.Node.Name} ({condition.Node.Address}): timed out after {DurationText.Format(run.Options.ConnectTimeout)} "
                + $"waiting for: {Answers}"
        )
        {
            Node = condition.Node.Name,
            Expected = Answers,
            Found = _reported[condition.Node.Name],
            Step = condition.Advice!.Step.After("run the same command again when it answers"),
        };
}
