using Slipway.Core.Etcd;
using Slipway.Core.Reporting;

namespace Slipway.Core.KubernetesUpgrades.Effects;

/// <summary>Waits until Kubernetes reports that a node's kubelet runs the new version.</summary>
internal sealed class KubeletUpgradeWaiter(
    KubernetesFacts facts,
    FailingServices services,
    DesiredState desired,
    IFacts latest,
    RunLog log,
    RunClock clock
)
{
    public static KubeletUpgradeWaiter For(RunContext run) =>
        new(KubernetesFacts.For(run), run.Services, run.Wanted, run.Facts, run.Log, run.Clock);

    /// <returns>The Kubernetes Node as it is before the kubelet upgrade; null if etcd is not bootstrapped yet.</returns>
    public async Task<KubernetesNode?> ObserveAsync(NodeSpec node, CancellationToken cancellationToken)
    {
        if (EtcdBootstrap.HasHappened(desired.Spec, latest.Snapshot()) == false)
        {
            return null;
        }

        await facts.AwaitAsync(_ => Task.CompletedTask, cancellationToken);
        return FindRegistered(node);
    }

    /// <param name="image">The kubelet's new image.</param>
    public Task WaitAsync(NodeSpec node, KubernetesNode? before, string image, CancellationToken cancellationToken)
    {
        if (before is null)
        {
            return Task.CompletedTask;
        }

        return clock.RetryUntilAsync(
            clock.Options.ReadyTimeout,
            async token =>
            {
                await facts.AwaitAsync(_ => Task.CompletedTask, token);
                var reason = FindProblem(node, before, image);
                if (reason is not null)
                {
                    log.ReportWait(node, "waiting for the new kubelet", clock.Options.ReadyTimeout, reason);
                    await services.ReportAsync(node.Name, token);
                }

                return reason;
            },
            reason => new SlipwayException(
                FailureReason.TimedOut,
                $"{node.Name} ({node.Address}): not ready after its kubelet was upgraded: {reason}"
            )
            {
                Node = node.Name,
                Expected = $"a ready node whose kubelet runs from {image}",
                Found = reason,
                Step = NextStep
                    .Retry($"look at 'talosctl -n {node.Address} logs kubelet', then run the same command to continue")
                    .After("no other kubelet was changed"),
            },
            cancellationToken
        );
    }

    /// <summary>Finds the Node that the kubelet updates. A machine that a later phase renames still reports under its hostname.</summary>
    private KubernetesNode? FindRegistered(NodeSpec node)
    {
        var hostname = latest.Nodes.GetValueOrDefault(node.Name)?.Hostname ?? node.Name;
        return latest.Cluster.NodeFor(node with { Name = hostname }) ?? latest.Cluster.NodeFor(node);
    }

    private string? FindProblem(NodeSpec node, KubernetesNode before, string image)
    {
        if (FindRegistered(node) is not { } now)
        {
            return "Kubernetes does not list the node";
        }

        if (!KubeletVersions.MatchesImage(image, now.KubeletVersion))
        {
            return $"its kubelet still reports {now.KubeletVersion}";
        }

        if (before.Ready && !now.Ready)
        {
            return now.NotReadyReason ?? "the node is not ready";
        }

        return null;
    }
}
