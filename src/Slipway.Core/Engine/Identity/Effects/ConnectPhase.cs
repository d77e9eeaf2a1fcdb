using Slipway.Core.Etcd;
using Slipway.Core.Reporting;

namespace Slipway.Core.Identity.Effects;

/// <summary>
/// Determines the condition of every node. The run skips missing nodes that it does not need, and reports them at the end.
/// </summary>
/// <remarks>
/// This phase removes nodes from the run, so it creates its helpers for each use. A cached helper would keep the previous node list.
/// </remarks>
internal sealed class ConnectPhase(RunContext run) : Phase
{
    private const string Answers = "the node responds on its Talos API";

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
        var dispensable = conditions.Where(CanContinueWithout).ToList();
        var dispensableInScope = dispensable.FindAll(condition => run.Wanted.Concerns(condition.Node.Name));
        if (dispensableInScope.Count > 0)
        {
            run.Log.RepeatWarning(SkippedNodes.Notice(dispensableInScope));
            run.Skipped = SkippedNodes.CreateError(dispensableInScope, run.Wanted, run.Facts.Snapshot());
            run.SkipWarnings = [.. dispensableInScope.Select(SkippedNodes.CreateWarning)];
        }

        // A run that is limited to some nodes does not wait for other nodes to be installed.
        var blankOutOfScope = conditions.Where(condition => IsBlankOutOfScope(condition.Node));
        run.LeaveOut([.. dispensable.Union(blankOutOfScope).Select(condition => condition.Node)]);
        FingerprintGate.For(run).ThrowIfUnproven(run.Wanted.ActiveNodes);
    }

    /// <summary>Observes the nodes until each has responded or is known to be down, or until the connect timeout.</summary>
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

    /// <summary>
    /// Observes the nodes, and also queries etcd and Kubernetes to distinguish a dead node from a booting node and a wiped machine from a
    /// new machine.
    /// </summary>
    private async Task ObserveAsync(IReadOnlyList<NodeSpec> nodes, CancellationToken cancellationToken)
    {
        await NodeFacts.For(run).ObserveAsync(nodes, ObservationDepth.Full, cancellationToken);
        // Query etcd even if all nodes are running, because a control plane may not belong to the same etcd cluster as the others.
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

    private bool CanContinueWithout(NodeCondition condition) =>
        condition.CanBeSpared && (IsUnanswered(condition) || IsSkipped(condition)) && !MayBeWaitingForBootstrap(condition);

    private bool IsSkipped(NodeCondition condition) => SkippedNodes.IsSkipped(run.Wanted, condition);

    /// <summary>True if the node is unreachable or its error may be transient, such as a proxy that cannot connect.</summary>
    private static bool IsUnanswered(NodeCondition condition) => condition.IsSilent || condition.State == NodeState.Unknown;

    /// <summary>True if this phase keeps waiting for the node to respond.</summary>
    private bool IsAwaited(NodeCondition condition)
    {
        if (!IsUnanswered(condition) || MayBeWaitingForBootstrap(condition))
        {
            return false;
        }

        if (!condition.CanBeSpared)
        {
            return true;
        }

        // A node in the run's scope may have pending changes, so it is awaited until it is known to be down.
        return condition.State == NodeState.Unknown && run.Wanted.Concerns(condition.Node.Name);
    }

    /// <summary>
    /// True if the worker may be unreachable only because etcd is not bootstrapped yet. The run keeps such a worker and waits for it after
    /// the bootstrap.
    /// </summary>
    private bool MayBeWaitingForBootstrap(NodeCondition condition) =>
        EtcdBootstrap.MayBeWaitingForBootstrap(run.Wanted.Spec, condition.Node, run.Facts.Snapshot());

    private bool IsBlankOutOfScope(NodeSpec node) =>
        !run.Wanted.Concerns(node.Name) && run.Facts.Nodes[node.Name].IsBlank && run.Facts.Cluster.HasEtcdMembers;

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
            _reported[name] = text;
            run.Log.Report(
                new NodeProgress(name, text)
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
            Step = condition.Advice!.Step.After("run the same command again when it responds"),
        };
}
