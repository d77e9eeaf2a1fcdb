using Slipway.Core.Reporting;

namespace Slipway.Core.Cilium.Effects;

/// <summary>
/// helm and its chart are needed half-way through the run, with Talos' clock running. That they are missing, or that the chart refuses or
/// ignores a value, must be known before.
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
                // A kubeconfig shows that a previous run has already checked the chart.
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

    /// <summary>A pipeline that finds no drift need not have helm.</summary>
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
            // helm needs a folder, and a plan may be made in a read-only checkout. That is no fault of the plan.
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

        // The others were shown when the spec was read.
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
