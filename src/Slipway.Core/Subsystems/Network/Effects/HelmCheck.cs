using Slipway.Core.Reporting;

namespace Slipway.Core.Cilium.Effects;

/// <summary>
/// Checks before the run that helm and the chart are available, and that the chart neither rejects nor ignores a value. They are first used
/// midway through the run, when Talos' boot timeout is already running.
/// </summary>
internal sealed class HelmCheck(IHelm helm, IJournal journal, DesiredState desired, IFacts latest, RunLog log) : IPreflightCheck
{
    private const int Named = 5;

    public static HelmCheck For(RunContext run) => new(run.Ports.Helm, run.Journal, run.Wanted, run.Facts, run.Log);

    /// <summary>False if the run does not change the release, so that it needs no network access for the chart.</summary>
    private bool NeedsChart
    {
        get
        {
            if (!latest.Cluster.ApiReady)
            {
                // The release cannot be read without the Kubernetes API. Skip the chart if a kubeconfig exists, because the run that wrote
                // it has already checked the chart.
                return !latest.Local.HasKubeconfig;
            }

            var release = latest.Cluster.Release;
            if (!desired.Concerns(CiliumPlanner.Target) || release?.Owner is not null)
            {
                return false;
            }

            return release is not { Status: "deployed" } || CiliumPlanner.FindChanges(desired, release).Count > 0;
        }
    }

    public async Task RunAsync(CancellationToken cancellationToken)
    {
        try
        {
            journal.Note("helm", await helm.VersionAsync(cancellationToken));
            if (NeedsChart)
            {
                await AskChartAsync(cancellationToken);
            }
        }
        catch (SlipwayException error) when (error.Reason is FailureReason.Helm or FailureReason.TimedOut)
        {
            throw new SlipwayException(FailureReason.Preflight, error.Message, error)
            {
                Expected = error.Expected,
                Found = error.Found,
                Hint = error.Hint,
            };
        }
    }

    /// <summary>Runs the check only if the plan has changes, so that a pipeline that finds no drift does not need helm.</summary>
    public async Task PreviewAsync(Plan plan, CancellationToken cancellationToken)
    {
        try
        {
            if (plan.ChangesCluster)
            {
                await RunAsync(cancellationToken);
            }
        }
        catch (SlipwayException error) when (error.Reason == FailureReason.LocalState)
        {
            // helm needs a writable folder, but a plan may be created in a read-only checkout. That does not make the plan invalid.
        }
    }

    private async Task AskChartAsync(CancellationToken cancellationToken)
    {
        var spec = desired.Spec;
        var files = await helm.TryChartAsync(
            new HelmRendering(
                CiliumPlanner.Release,
                CiliumPlanner.ReleaseNamespace,
                spec.Cilium.Chart,
                spec.Cilium.Version.ToString()[1..],
                spec.Kubernetes.ToString()[1..],
                new Sensitive(ValuesYaml.Write(desired.CiliumValues))
            ),
            latest.Cluster.ApiReady ? desired.Kubernetes : null,
            cancellationToken
        );
        if (files.Count == 0 || ChartReader.Read(spec.Cilium.Version, files) is not { } keys)
        {
            return;
        }

        // Findings that do not depend on the chart were already reported when the spec was read.
        var findings = CiliumValues
            .Check(spec, "", keys)
            .Except(CiliumValues.Check(spec, ""))
            .ToLookup(finding => finding.Severity, Describe);
        foreach (var warning in findings[Severity.Warning])
        {
            log.Notice(warning, warning: true);
        }

        if (findings.Contains(Severity.Error))
        {
            throw new SlipwayException(FailureReason.BadInput, ShortList.Sentences([.. findings[Severity.Error]], Named))
            {
                Expected = $"values that chart {spec.Cilium.Version} reads",
                Hint = "nothing was changed; correct cilium.values in cluster.yaml",
            };
        }
    }

    private static string Describe(Diagnostic finding) =>
        $"{finding.Path}: {finding.Message}{(finding.Hint is null ? "" : $" ({finding.Hint})")}";
}
