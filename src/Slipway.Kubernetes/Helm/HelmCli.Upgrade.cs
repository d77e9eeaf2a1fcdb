using System.Globalization;
using Slipway.Core.Failures;
using Slipway.Core.Ports;
using Slipway.Core.Spec;
using Slipway.MachineConfig;

namespace Slipway.Kubernetes.Helm;

/// <summary>Install and upgrade.</summary>
public sealed partial class HelmCli
{
    private const int HistoryMax = 10;

    /// <summary>Extra time for helm, because its --timeout applies to single operations and not to the whole upgrade.</summary>
    private static readonly TimeSpan s_margin = TimeSpan.FromMinutes(2);

    public async Task UpgradeAsync(HelmTarget target, HelmUpgrade upgrade, CancellationToken cancellationToken)
    {
        var chart = await ChartAsync(upgrade.Chart, upgrade.ChartVersion, cancellationToken);
        if (ChartArguments.IsLocal(upgrade.Chart))
        {
            await CheckChartAsync(upgrade.Chart, upgrade.ChartVersion, cancellationToken);
        }

        List<string> arguments =
        [
            "upgrade",
            target.Release,
            .. chart,
            "--install",
            "--values",
            "-",
            "--history-max",
            $"{HistoryMax}",
            "--timeout",
            string.Create(CultureInfo.InvariantCulture, $"{upgrade.Timeout.TotalSeconds:0}s"),
            .. upgrade.Revision is { } revision ? ["--labels", $"{ReleaseRecord.OwnRevision}={revision}"] : (string[])[],
        ];
        var result = await ApplyAsync(target, arguments, upgrade.Timeout + s_margin, upgrade.Progress, upgrade.Values, cancellationToken);
        Succeeded(
            result,
            $"installing {(upgrade.Chart.Kind == ChartSourceKind.StandIn ? "the stub chart" : upgrade.Chart.Location)} "
                + $"{upgrade.ChartVersion} as {target.Namespace}/{target.Release}"
        );
    }

    /// <summary>Runs an upgrade or a rollback, and retries it with --force-conflicts if only manual edits conflict with it.</summary>
    private async Task<HelmResult> ApplyAsync(
        HelmTarget target,
        IReadOnlyList<string> arguments,
        TimeSpan limit,
        Action<string>? progress,
        Sensitive? values,
        CancellationToken cancellationToken
    )
    {
        var result = await RunAsync(target, arguments, limit, progress, values, cancellationToken);
        if (result.ExitCode != 0 && HelmErrors.ConflictingManagers(result) is { Count: > 0 } managers && managers.All(MayOverwrite))
        {
            progress?.Invoke($"{string.Join(", ", managers)} changed fields of the release; overwriting them");
            return await RunAsync(target, [.. arguments, "--force-conflicts"], limit, progress, values, cancellationToken);
        }

        return result;
    }

    /// <summary>
    /// True for field owners that the release may overwrite: kubectl and earlier helm runs. Fields of controllers are never forced, because
    /// the controller would change them back again and again.
    /// </summary>
    private static bool MayOverwrite(string manager) =>
        manager is "helm" or "slipway" || manager == "kubectl" || manager.StartsWith("kubectl-", StringComparison.Ordinal);

    private async Task<IReadOnlyList<string>> ChartAsync(ChartSource chart, string version, CancellationToken cancellationToken) =>
        chart.Digest is null
            ? ChartArguments.For(chart, version, workFolder)
            : [await new PinnedChart(Helm, workFolder).FetchAsync(chart, version, cancellationToken)];

    public async Task<string> RenderAsync(HelmRendering rendering, CancellationToken cancellationToken)
    {
        if (ChartArguments.IsLocal(rendering.Chart))
        {
            await CheckChartAsync(rendering.Chart, rendering.ChartVersion, cancellationToken);
        }

        var chart = await ChartAsync(rendering.Chart, rendering.ChartVersion, cancellationToken);
        return Succeeded(await TemplateAsync(rendering, chart, cancellationToken), Describe(rendering)).Output;
    }

    private Task<HelmResult> TemplateAsync(HelmRendering rendering, IReadOnlyList<string> chart, CancellationToken cancellationToken) =>
        Helm.RunAsync(
            [
                "template",
                rendering.Release,
                .. chart,
                "--namespace",
                rendering.Namespace,
                "--kube-version",
                rendering.Kubernetes,
                "--values",
                "-",
            ],
            HelmSecrets.InValues(rendering.Values),
            s_query,
            null,
            rendering.Values,
            cancellationToken
        );

    private static string Describe(HelmRendering rendering) => $"rendering the chart {rendering.Chart.Location} {rendering.ChartVersion}";

    public async Task CheckChartAsync(ChartSource chart, string version, CancellationToken cancellationToken)
    {
        // The stub chart is given whichever version is requested.
        if (chart.Kind == ChartSourceKind.StandIn)
        {
            return;
        }

        var shown = Succeeded(
            await Helm.RunAsync(
                ["show", "chart", .. await ChartAsync(chart, version, cancellationToken)],
                HelmSecrets.None,
                s_query,
                null,
                cancellationToken
            ),
            $"reading the chart {chart.Location} {version}"
        );
        var found = ChartVersionLine().Match(shown.Output).Groups[1].Value.TrimStart('v');
        if (found != version.TrimStart('v'))
        {
            throw new SlipwayException(
                FailureReason.BadInput,
                $"the chart {ConfigRedactor.RedactMessage(chart.Location)} has version {found}, but cilium.version is {version}"
            )
            {
                Expected = version,
                Found = found,
                Hint = "use a chart with that version, or set cilium.version to the chart's version",
            };
        }
    }
}
