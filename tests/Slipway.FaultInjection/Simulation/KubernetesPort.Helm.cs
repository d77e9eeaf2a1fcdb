using Slipway.Core.Cilium;
using Slipway.Core.Failures;
using Slipway.Core.Observing;
using Slipway.Core.Ports;
using Slipway.Core.Spec;

namespace Slipway.FaultInjection.Simulation;

/// <content>Helm, which stores its releases in Kubernetes.</content>
internal sealed partial class KubernetesPort : IHelm
{
    public Task<ReleaseObservation?> FindReleaseAsync(string ns, string name, CancellationToken cancellationToken) =>
        AskAsync(() => Data.Releases.LastOrDefault(), cancellationToken);

    public Task<string> VersionAsync(CancellationToken cancellationToken) => Task.FromResult("v4.1.4");

    public Task CheckChartAsync(ChartSource chart, string version, CancellationToken cancellationToken) => Task.CompletedTask;

    public Task UpgradeAsync(HelmTarget target, HelmUpgrade upgrade, CancellationToken cancellationToken) =>
        DeployAsync(
            () =>
                new(
                    target.Release,
                    target.Namespace,
                    0,
                    "deployed",
                    $"cilium-{upgrade.ChartVersion}",
                    YamlValues.ReadAll("values", upgrade.Values.Reveal(), [])[0]
                ),
            cancellationToken
        );

    public Task RollbackAsync(HelmTarget target, int revision, CancellationToken cancellationToken) =>
        DeployAsync(
            () => Data.Releases.ElementAtOrDefault(revision - 1) ?? throw new SlipwayException(FailureReason.Helm, "no such revision"),
            cancellationToken
        );

    // No move leads here. A command that does ends as a defect, which fails its seed.

    public Task<string> RenderAsync(HelmRendering rendering, CancellationToken cancellationToken) => throw new NotSupportedException();

    public Task ClearPendingAsync(HelmTarget target, ReleaseObservation pending, CancellationToken cancellationToken) =>
        throw new NotSupportedException();

    private Task<KubernetesData> DeployAsync(Func<ReleaseObservation> release, CancellationToken cancellationToken) =>
        AskAsync(
            () => Data = Data with { Releases = Data.Releases.Add(release() with { Revision = Data.Releases.Count + 1 }) },
            cancellationToken
        );
}
