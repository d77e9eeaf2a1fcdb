using Slipway.Core.Access;
using Slipway.Core.Failures;
using Slipway.Core.Files;
using Slipway.Core.Ports;
using Slipway.Core.Spec;

namespace Slipway.Kubernetes.Helm;

/// <summary>Validates a chart and its values before a run changes anything.</summary>
public sealed partial class HelmCli
{
    async Task<IReadOnlyDictionary<string, string>> IHelm.TryChartAsync(
        HelmRendering rendering,
        KubernetesAccess? cluster,
        CancellationToken cancellationToken
    )
    {
        var source = rendering.Chart;
        var version = rendering.ChartVersion;
        // The stub chart accepts any values.
        if (source.Kind == ChartSourceKind.StandIn)
        {
            return new Dictionary<string, string>();
        }

        if (ChartArguments.IsLocal(source))
        {
            await CheckChartAsync(source, version, cancellationToken);
            return await TryAsync(rendering, (await ChartAsync(source, version, cancellationToken))[0], cluster, cancellationToken);
        }

        var folder = Path.Combine(workFolder, "charts", Guid.NewGuid().ToString("N"));
        PrivateFiles.EnsureFolder(folder);
        try
        {
            var archive = await new PinnedChart(Helm, workFolder).FetchAsync(source, version, folder, cancellationToken);
            return await TryAsync(rendering, archive, cluster, cancellationToken);
        }
        finally
        {
            Directory.Delete(folder, recursive: true);
        }
    }

    private async Task<IReadOnlyDictionary<string, string>> TryAsync(
        HelmRendering rendering,
        string chart,
        KubernetesAccess? cluster,
        CancellationToken cancellationToken
    )
    {
        var result = await TemplateAsync(rendering, [chart], cancellationToken);
        if (result.ExitCode != 0 && cluster is not null)
        {
            // Offline rendering may have failed for lack of something that the cluster has, such as Prometheus' CRDs.
            result = await RunAsync(
                new HelmTarget(rendering.Release, rendering.Namespace, cluster),
                ["upgrade", rendering.Release, chart, "--install", "--dry-run=server", "--values", "-"],
                s_query,
                null,
                rendering.Values,
                cancellationToken
            );
        }

        // Ignore a release that a killed helm left pending. helm refuses a dry run on it, and only the real run can repair it.
        if (result.ExitCode != 0 && HelmErrors.From(result, Describe(rendering)) is { Reason: not FailureReason.NotYet } error)
        {
            throw error;
        }

        return ChartFiles.Read(chart);
    }
}
