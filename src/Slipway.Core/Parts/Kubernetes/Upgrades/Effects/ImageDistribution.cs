using Slipway.Core.Failures;
using Slipway.Core.Planning;
using Slipway.Core.Ports;
using Slipway.Core.Reporting;
using Slipway.Core.Running;
using Slipway.Core.Spec;

namespace Slipway.Core.KubernetesUpgrades.Effects;

/// <summary>
/// Gets images onto all nodes before anything is replaced. An image that cannot be had then costs nothing, and no kubelet is away for as
/// long as a download takes.
/// </summary>
internal sealed class ImageDistribution(ITalosFleet fleet, DesiredState desired, RunLog log, RunClock clock)
{
    public static ImageDistribution For(RunContext run) => new(run.Ports.Fleet, run.Wanted, run.Log, run.Clock);

    /// <exception cref="SlipwayException">An image cannot be had on one of the nodes. Nothing was replaced.</exception>
    public async Task PullAsync(IReadOnlyList<PlannedAction> actions, CancellationToken cancellationToken)
    {
        var images = actions.ToLookup(action => action.Target, action => action.Changes);
        await Parallel.ForEachAsync(
            desired.Spec.Nodes.Where(node => images.Contains(node.Name)),
            clock.Parallel(cancellationToken),
            async (node, token) =>
            {
                // Where kube-proxy runs at all, its pods are not replaced here.
                foreach (
                    var image in images[node.Name].SelectMany(changes => changes).Where(image => image.Path != KubernetesPart.Proxy.Name)
                )
                {
                    await PullAsync(node, image.After!, image.Path == KubernetesPart.Kubelet.Name, token);
                }
            }
        );
    }

    private Task PullAsync(NodeSpec node, string image, bool isKubelet, CancellationToken cancellationToken)
    {
        log.Report(node, "pulling images", image);
        return clock.RetryUntilAsync(
            clock.Options.ConnectTimeout,
            async token =>
            {
                try
                {
                    await fleet.Node(node).PrefetchAsync(image, isKubelet ? ImageStore.Talos : ImageStore.Kubernetes, token);
                    return null;
                }
                catch (SlipwayException error)
                    when (error.Reason is FailureReason.Unreachable or FailureReason.TimedOut or FailureReason.NotYet)
                {
                    return error.Message;
                }
                catch (SlipwayException error)
                {
                    throw Failed(node, image, error.Reason, error.Found ?? error.Message, error);
                }
            },
            reason => Failed(node, image, FailureReason.TimedOut, reason, null),
            cancellationToken
        );
    }

    private static SlipwayException Failed(NodeSpec node, string image, FailureReason reason, string found, Exception? error) =>
        new(reason, $"{node.Name} ({node.Address}): cannot pull {image}", error)
        {
            Node = node.Name,
            Expected = $"the node pulls {image}",
            Found = found,
            Hint =
                "Kubernetes was not changed on any node; check that this release exists and that the node reaches the registry, then run "
                + "the same command again",
        };
}
