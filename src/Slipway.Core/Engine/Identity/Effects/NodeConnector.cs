using Slipway.Core.Reporting;

namespace Slipway.Core.Identity.Effects;

/// <summary>Waits until nodes respond, and verifies that each one is the machine that the spec describes.</summary>
internal sealed class NodeConnector(
    NodeWaiter waiter,
    FingerprintGate gate,
    KubernetesFacts kubernetes,
    DesiredState desired,
    IFacts latest,
    RunLog log,
    RunClock clock
)
{
    /// <summary>The minimum wait for a node that is contacted after others have used up the connect timeout.</summary>
    private static readonly TimeSpan s_minTime = TimeSpan.FromSeconds(30);

    public static NodeConnector For(RunContext run) =>
        new(NodeWaiter.For(run), FingerprintGate.For(run), KubernetesFacts.For(run), run.Wanted, run.Facts, run.Log, run.Clock);

    /// <summary>Observes and identifies nodes. It waits for unreachable nodes, because their pending changes are unknown.</summary>
    /// <exception cref="SlipwayException">TimedOut: a node stays unreachable.</exception>
    public async Task ReachAsync(IEnumerable<NodeSpec> nodes, CancellationToken cancellationToken)
    {
        NodeSpec[] all = [.. nodes];
        var unreachable = new UnreachableNodes(log, clock, all);
        var started = clock.Now;
        await unreachable.ReportDuringAsync(
            () => Parallel.ForEachAsync(all, clock.Parallel(cancellationToken), ReachOneAsync),
            cancellationToken
        );
        await gate.ThrowIfUnprovenAsync(all, cancellationToken);

        async ValueTask ReachOneAsync(NodeSpec node, CancellationToken token)
        {
            var left = clock.Options.ConnectTimeout - started.Age;
            var timeout = left > s_minTime ? left : s_minTime;
            var machine = await waiter.WaitAsync(
                node,
                "the node responds on its Talos API",
                timeout,
                seen => HasResponded(node, seen),
                token
            );
            Identify(node, machine);
            unreachable.Answered(node);
        }
    }

    /// <summary>Observes and identifies one node, also by its hostname. Call this immediately before changing the node.</summary>
    public async Task<NodeObservation> ReachAsync(NodeSpec node, CancellationToken cancellationToken)
    {
        await ReachAsync([node], cancellationToken);
        var seen = latest.Nodes[node.Name];
        await ThrowIfOtherAsync(node, seen, cancellationToken);
        return seen;
    }

    /// <summary>Like <see cref="Identify"/>, but also throws if the machine has the hostname of another node.</summary>
    public async Task ThrowIfOtherAsync(NodeSpec node, NodeObservation seen, CancellationToken cancellationToken)
    {
        Identify(node, seen);
        if (seen.Hostname is not { } name || name.Equals(node.Name, StringComparison.OrdinalIgnoreCase))
        {
            return;
        }

        if (latest.Cluster.Nodes is null && seen.Mode == NodeMode.Configured)
        {
            await kubernetes.ObserveAsync(cancellationToken);
        }

        ThrowIfRefusing(NodeCondition.Decide(desired, node, latest.Snapshot()));
    }

    /// <summary>Throws if the latest observation of any of these nodes shows another machine.</summary>
    public async Task ThrowIfAnyIsOtherAsync(IEnumerable<NodeSpec> nodes, CancellationToken cancellationToken)
    {
        foreach (var node in nodes)
        {
            await ThrowIfOtherAsync(node, latest.Nodes[node.Name], cancellationToken);
        }
    }

    /// <summary>Throws if waiting cannot help: another machine responds, or the machine rejects our credentials.</summary>
    public void ThrowIfRefusing(NodeCondition condition)
    {
        var node = condition.Node;
        var seen = latest.Nodes[condition.Node.Name];
        if (HasResponded(node, seen) && NodeCondition.FindForeignMark(desired.Spec, node, seen, latest.Cluster) is { } mark)
        {
            throw OtherMachine(node, NodeIdentityCheck.Mismatches(node, seen) is [_, ..] marks ? marks : [mark], condition.Advice!.Step);
        }
    }

    /// <summary>Waits for a node to respond after it received a config, and verifies that it is still the same machine.</summary>
    public async Task<NodeObservation> AwaitAnswerAsync(NodeSpec node, string expected, CancellationToken cancellationToken)
    {
        var seen = await waiter.WaitAsync(
            node,
            expected,
            clock.Options.InstallTimeout,
            seen => seen.Mode != NodeMode.Unreachable,
            cancellationToken
        );
        Identify(node, seen);
        gate.ThrowIfUnproven([node]);
        return seen;
    }

    /// <summary>Throws if the machine's identity differs from the spec, so that nothing is sent to the wrong machine.</summary>
    public static void Identify(NodeSpec node, NodeObservation seen)
    {
        if (NodeIdentityCheck.Mismatches(node, seen) is [_, ..] mismatches)
        {
            throw OtherMachine(
                node,
                mismatches,
                new NextStep("correct its address or identity in the spec: see how with", AdvisedCommand.Status)
            );
        }
    }

    private static SlipwayException OtherMachine(NodeSpec node, IReadOnlyList<IdentityMismatch> marks, NextStep fix) =>
        new(
            FailureReason.WrongNode,
            marks is [{ Mark: "hostname" } name]
                ? $"{node.Name} ({node.Address}): the machine there is {name.Found}"
                : $"{node.Name} ({node.Address}): {string.Join(" and ", marks.Select(mark => mark.Mark))} of the machine "
                    + "differs from the spec"
        )
        {
            Node = node.Name,
            Expected = $"{marks[0].Mark} {marks[0].Expected}",
            Found = marks[0].Found,
            Step = fix.After("nothing was sent to the machine"),
        };

    /// <summary>
    /// Creates the error for a missing secrets file. Without that file, every node of a running cluster appears to belong to another
    /// cluster.
    /// </summary>
    private SlipwayException SecretsMissing(NodeSpec node, NodeFailure failure) =>
        new(failure.Reason, $"{desired.Spec.SecretsFile} does not exist, but {node.Name} ({node.Address}) already belongs to a cluster")
        {
            Node = node.Name,
            Expected = "the secrets of the node's cluster",
            Found = "no such file",
            Step = MissingSecrets.Step.After("nothing was changed"),
        };

    /// <summary>Returns whether the machine has responded.</summary>
    /// <exception cref="SlipwayException">Waiting cannot help, as with a node of another cluster or a wrong proxy password.</exception>
    private bool HasResponded(NodeSpec node, NodeObservation seen)
    {
        if (seen.Failure is { IsOfOtherCluster: true } failure && !File.Exists(desired.SecretsPath))
        {
            throw SecretsMissing(node, failure);
        }

        if (seen.Failure is { Reason: FailureReason.BadInput } badInput)
        {
            throw new SlipwayException(badInput.Reason, badInput.Message) { Node = node.Name };
        }

        if (seen.Fingerprint is not null)
        {
            // An unexpected fingerprint counts as a response. The fingerprint gate reports all such machines together.
            return true;
        }

        if (NodeRefusal.Is(seen))
        {
            throw NodeRefusal.Create(log.Phase, node, seen.Failure!, "a node in maintenance mode, or one of this cluster");
        }

        return seen.Mode != NodeMode.Unreachable;
    }
}
