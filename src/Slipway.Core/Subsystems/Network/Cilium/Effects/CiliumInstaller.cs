using Slipway.Core.Reporting;
using Slipway.Core.Timing;

namespace Slipway.Core.Cilium.Effects;

/// <summary>Installs and upgrades the release by helm.</summary>
internal sealed class CiliumInstaller(
    IHelm helm,
    ICluster kubernetes,
    CiliumFacts facts,
    DesiredState desired,
    IFacts latest,
    RunLog log,
    RunClock clock
)
{
    public static CiliumInstaller For(RunContext run) =>
        new(run.Ports.Helm, run.Kubernetes, CiliumFacts.For(run), run.Wanted, run.Facts, run.Log, run.Clock);

    private HelmTarget Release => new(CiliumPlanner.Release, CiliumPlanner.ReleaseNamespace, desired.Kubernetes);

    public CiliumFacts Facts => facts;

    public Task UpgradeAsync(CancellationToken cancellationToken) =>
        RepeatAsync(() => UpgradeAsync(Release, cancellationToken), cancellationToken);

    public Task RollBackAsync(int revision, CancellationToken cancellationToken) =>
        RepeatAsync(() => helm.RollbackAsync(Release, revision, cancellationToken), cancellationToken);

    /// <exception cref="SlipwayException">Unsafe: another helm process may be changing the release.</exception>
    public void ThrowIfHelmRuns()
    {
        if (RunningHelm.FindRefusal(latest.Cluster) is { } refusal)
        {
            throw new SlipwayException(FailureReason.Unsafe, refusal.Message) { Hint = refusal.Hint };
        }
    }

    /// <summary>
    /// Retries a helm call, because helm fails immediately when it loses the Kubernetes API. Its requests are safe to retry.
    /// </summary>
    private async Task RepeatAsync(Func<Task> call, CancellationToken cancellationToken)
    {
        await foreach (var isLast in clock.Time.AttemptsAsync(clock.Options.CiliumTimeout, facts.AwaitAsync, cancellationToken))
        {
            try
            {
                await call();
                return;
            }
            catch (SlipwayException error) when (error.Reason == FailureReason.Unreachable && !isLast)
            {
                log.Notice("lost the Kubernetes API while helm was running; waiting for it");
            }
        }
    }

    private async Task UpgradeAsync(HelmTarget target, CancellationToken cancellationToken)
    {
        var revision = (latest.Cluster.Release?.Revision ?? 0) + 1;
        if (latest.Cluster.Release is { } release && RunningHelm.IsPending(release))
        {
            ThrowIfHelmRuns();
            var cause = release.IsOfSlipway ? "an earlier run left it so" : "no helm has ended it in time";
            log.Notice($"the release is {release.Status}: {cause}; repairing it");
            await helm.ClearPendingAsync(target, release, cancellationToken);
            revision = ((await kubernetes.FindReleaseAsync(target.Namespace, target.Release, cancellationToken))?.Revision ?? 0) + 1;
        }

        var cilium = desired.Spec.Cilium;
        var outdated = HubbleCertificates.FindOutdated(desired, latest.Cluster);
        if (outdated.Count > 0)
        {
            // Check that the chart is available before deleting certificates that are still valid.
            await helm.CheckChartAsync(cilium.Chart, cilium.Version.ToString()[1..], cancellationToken);
        }

        foreach (var certificate in outdated)
        {
            log.Notice($"deleting the Secret {certificate.Name}, so that the chart signs a new certificate");
            await kubernetes.DeleteAsync(new ManifestId("v1", "Secret", target.Namespace, certificate.Name), cancellationToken);
        }

        var values = CiliumPlanner.GetHelmValues(desired, latest.Cluster);
        await helm.UpgradeAsync(
            target,
            new HelmUpgrade(
                cilium.Chart,
                cilium.Version.ToString()[1..],
                new Sensitive(ValuesYaml.Write(values)),
                clock.Options.CiliumTimeout,
                ReportProgress
            )
            {
                Revision = revision,
            },
            cancellationToken
        );
    }

    private void ReportProgress(string line)
    {
        if (!string.IsNullOrWhiteSpace(line))
        {
            log.Remark($"helm: {line}");
        }
    }
}
