using Slipway.Core.Observing;
using Slipway.Core.Observing.Effects;
using Slipway.Core.Policies;
using Slipway.Core.Ports;
using Slipway.Core.Running;
using Slipway.Core.Spec;

namespace Slipway.Core.Validators.Effects;

/// <summary>Reads which validators operators have deployed.</summary>
internal sealed class ValidatorFacts(ICluster kubernetes, KubernetesFacts api, FactStore latest) : ObjectFacts("validators", api, latest)
{
    private static readonly (string ApiVersion, string Kind)[] s_otherWorkloads =
    [
        ("v1", "Pod"),
        ("apps/v1", "Deployment"),
        ("apps/v1", "DaemonSet"),
        ("batch/v1", "CronJob"),
    ];

    public static ValidatorFacts For(RunContext run) => new(run.Kubernetes, KubernetesFacts.For(run), run.Facts);

    public static async Task<IReadOnlyList<DeployedValidator>> FindAsync(
        ICluster kubernetes,
        NodeSpec node,
        CancellationToken cancellationToken
    )
    {
        List<Manifest> workloads = [.. await StatefulSetsAsync(kubernetes, cancellationToken)];
        if (DeployedValidator.Find(node, workloads).Any(validator => validator.Secret is not null))
        {
            foreach (var (apiVersion, kind) in s_otherWorkloads)
            {
                workloads.AddRange(await kubernetes.ObjectsAsync(apiVersion, kind, cancellationToken));
            }
        }

        return DeployedValidator.Find(node, workloads);
    }

    /// <summary>They matter to a plan only when it installs a machine.</summary>
    protected override async Task ReadAsync(CancellationToken cancellationToken)
    {
        if (Latest.Nodes.Values.Any(seen => seen.Mode == NodeMode.Maintenance))
        {
            var sets = await StatefulSetsAsync(kubernetes, cancellationToken);
            Latest.Cluster = Latest.Cluster with { StatefulSets = sets };
        }
    }

    public static Task<IReadOnlyList<Manifest>> StatefulSetsAsync(ICluster kubernetes, CancellationToken cancellationToken) =>
        kubernetes.ObjectsAsync("apps/v1", "StatefulSet", cancellationToken);
}
