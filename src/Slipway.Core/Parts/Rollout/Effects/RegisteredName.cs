using Slipway.Core.Failures;
using Slipway.Core.Observing.Effects;
using Slipway.Core.Running;
using Slipway.Core.Spec;

namespace Slipway.Core.Draining.Effects;

/// <summary>
/// Finds the Kubernetes name of a node that is to be drained. A node that Kubernetes does not know is not drained and so not taken down,
/// since what runs on it cannot be found.
/// </summary>
internal sealed class RegisteredName(DrainingApi api, IFacts latest, RunClock clock)
{
    public static RegisteredName For(RunContext run) => new(DrainingApi.For(run), run.Facts, run.Clock);

    /// <summary>Gives a kubelet that has just started the time to register.</summary>
    /// <returns>Null for a machine that this run has installed and that has not joined yet.</returns>
    /// <exception cref="SlipwayException">Unsafe: Kubernetes does not know the node.</exception>
    public async Task<string?> FindAsync(NodeSpec node, CancellationToken cancellationToken)
    {
        if (latest.Cluster.NodeFor(node) is { } seen)
        {
            return seen.Name;
        }

        await clock.RetryUntilAsync(
            clock.Options.CheckupTime,
            async token =>
            {
                await api.AwaitAsync(_ => Task.CompletedTask, token);
                return latest.Cluster.NodeFor(node) is null && !latest.Blank.Contains(node.Name)
                    ? $"Kubernetes has no node with the name {node.Name} or the address {node.Address}"
                    : null;
            },
            reason => Unknown(node, reason),
            cancellationToken
        );
        return latest.Cluster.NodeFor(node)?.Name;
    }

    private SlipwayException Unknown(NodeSpec node, string reason) =>
        new(FailureReason.Unsafe, $"{node.Name} ({node.Address}) cannot be drained: {reason}")
        {
            Node = node.Name,
            Expected = $"{node.Name} among the nodes of the cluster",
            Found = string.Join(", ", (latest.Cluster.Nodes ?? []).Select(other => other.Name).Take(10)),
            Hint =
                "the node was not changed; check its kubelet ('slipway doctor') and 'kubectl get nodes -o wide'; --no-drain "
                + "reboots it without evicting pods",
        };
}
