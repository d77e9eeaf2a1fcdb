using System.Collections.Concurrent;
using Slipway.Core.Configs;
using Slipway.Core.Failures;
using Slipway.Core.Observing;
using Slipway.Core.Observing.Effects;
using Slipway.Core.Planning;
using Slipway.Core.Reporting;
using Slipway.Core.Running;
using Slipway.Core.Spec;

namespace Slipway.Core.Identity.Effects;

/// <summary>Makes sure that nodes answer, and that each is the machine which the spec names.</summary>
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
    /// <summary>For a node whose turn comes when others have used up the time: those that answer do so at once.</summary>
    private static readonly TimeSpan LeastTime = TimeSpan.FromSeconds(30);

    public static NodeConnector For(RunContext run) =>
        new(NodeWaiter.For(run), FingerprintGate.For(run), KubernetesFacts.For(run), run.Wanted, run.Facts, run.Log, run.Clock);

    /// <summary>
    /// Observes nodes, waiting for those that do not answer: what a silent node needs is not known, which is not the same as nothing.
    /// </summary>
    /// <exception cref="SlipwayException">TimedOut: one of them stays silent.</exception>
    public async Task ReachAsync(IEnumerable<NodeSpec> nodes, CancellationToken cancellationToken)
    {
        NodeSpec[] all = [.. nodes];
        await ReachAsync(all, leaveOut: null, cancellationToken);
        await gate.ThrowIfUnprovenAsync(all, cancellationToken);
    }

    /// <summary>Right before an effect on the node.</summary>
    public async Task<NodeObservation> ReachAsync(NodeSpec node, CancellationToken cancellationToken)
    {
        await ReachAsync([node], cancellationToken);
        var seen = latest.Nodes[node.Name];
        await ThrowIfOtherAsync(node, seen, cancellationToken);
        return seen;
    }

    /// <summary>As <see cref="Identify"/>, and also for a node without an identity in the spec.</summary>
    public async Task ThrowIfOtherAsync(NodeSpec node, NodeObservation seen, CancellationToken cancellationToken)
    {
        Identify(node, seen);
        if (!node.Identity.IsEmpty || seen.Hostname is not { } name || name.Equals(node.Name, StringComparison.OrdinalIgnoreCase))
        {
            return;
        }

        if (latest.Cluster.Nodes is null && seen.Mode == NodeMode.Configured)
        {
            await kubernetes.ObserveAsync(cancellationToken);
        }

        // Another hostname alone proves nothing: a machine may have joined by a name of its own.
        var registered = (latest.Cluster.Nodes ?? []).Select(other => other.Name).ToHashSet(StringComparer.OrdinalIgnoreCase);
        if (
            desired.Spec.Nodes.Concat(desired.LeftOut).Any(other => other.Name == name)
            || (registered.Contains(name) && registered.Contains(node.Name))
            || (node.Install.Disk is null && seen.Disks.Count > 0 && InstallDisk.Find(node.Install, seen.Disks) is null)
        )
        {
            throw new SlipwayException(FailureReason.WrongNode, $"{node.Name} ({node.Address}): the machine there is {name}")
            {
                Node = node.Name,
                Expected = $"hostname {node.Name}",
                Found = name,
                Hint = "nothing was sent to the machine; compare the addresses in the spec with 'kubectl get nodes -o wide'",
            };
        }
    }

    /// <summary>Observes all nodes as <see cref="ReachAsync(IEnumerable{NodeSpec}, CancellationToken)"/> does.</summary>
    /// <returns>The nodes that stayed silent, each with the error of its wait.</returns>
    public async Task<IReadOnlyList<(NodeSpec Node, SlipwayException Error)>> FindSilentAsync(CancellationToken cancellationToken)
    {
        var errors = new ConcurrentDictionary<string, SlipwayException>();
        await ReachAsync(desired.Spec.Nodes, (node, error) => errors[node.Name] = error, cancellationToken);
        return [.. desired.Spec.Nodes.Where(node => errors.ContainsKey(node.Name)).Select(node => (node, errors[node.Name]))];
    }

    /// <param name="leaveOut">Gets nodes that stay silent; null when the phase cannot do without them.</param>
    private async Task ReachAsync(
        IReadOnlyList<NodeSpec> nodes,
        Action<NodeSpec, SlipwayException>? leaveOut,
        CancellationToken cancellationToken
    )
    {
        var (silent, started) = (new UnreachableNodes(log, clock, nodes), clock.Now);
        await silent.ReportDuringAsync(() => Parallel.ForEachAsync(nodes, clock.Parallel(cancellationToken), async (node, token) =>
                {
                    try
                    {
                        var left = clock.Options.ConnectTimeout - started.Age;
                        var seen = await waiter.WaitAsync(
                            node,
                            "the node answers on its Talos API",
                            left > LeastTime ? left : LeastTime,
                            seen => Answers(node, seen),
                            token
                        );
                        Identify(node, seen);
                        silent.Answered(node);
                    }
                    catch (SlipwayException error) when (error.Reason == FailureReason.TimedOut && leaveOut is not null)
                    {
                        leaveOut(node, error);
                    }
                }), cancellationToken);
    }

    /// <summary>Waits for a node that a config was sent to, and makes sure that it is still the same machine.</summary>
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

    /// <summary>Throws unless the machine is the one that the spec names: nothing is sent to another.</summary>
    public static void Identify(NodeSpec node, NodeObservation seen)
    {
        var mismatches = NodeIdentityCheck.Mismatches(node, seen);
        if (mismatches.Count > 0)
        {
            var first = mismatches[0];
            throw new SlipwayException(
                FailureReason.WrongNode,
                $"{node.Name} ({node.Address}): {string.Join(" and ", mismatches.Select(mismatch => mismatch.Mark))} of the "
                    + $"machine differs from the spec"
            )
            {
                Node = node.Name,
                Expected = $"{first.Mark} {first.Expected}",
                Found = first.Found,
                Hint = "nothing was sent to the machine; correct its address or identity in the spec",
            };
        }
    }

    /// <summary>Without its secrets every node of a running cluster looks like a stranger.</summary>
    private SlipwayException SecretsMissing(NodeSpec node, NodeFailure failure) =>
        new(failure.Reason, $"{desired.Spec.SecretsFile} does not exist, but {node.Name} ({node.Address}) already belongs to a cluster")
        {
            Node = node.Name,
            Expected = "the secrets of the node's cluster",
            Found = "no such file",
            Hint = "copy the cluster's secrets file here, or set its path in the spec (secrets); nothing was changed",
        };

    /// <summary>A node of another cluster, another fingerprint and a wrong password for the proxy will not change by waiting.</summary>
    private bool Answers(NodeSpec node, NodeObservation seen) =>
        seen.Failure is { IsOfOtherCluster: true } failure && !File.Exists(desired.SecretsPath) ? throw SecretsMissing(node, failure)
        : seen.Failure is { Reason: FailureReason.BadInput } wrong
            ? throw new SlipwayException(wrong.Reason, wrong.Message) { Node = node.Name }
        :
        // A blank machine with another fingerprint has answered: all of them are told together.
        seen.Fingerprint
            is not null
            || (
                NodeRefusal.Is(seen)
                    ? throw NodeRefusal.Create(log.Phase, node, seen.Failure!, "a node in maintenance mode, or one of this cluster")
                    : seen.Mode != NodeMode.Unreachable
            );
}
