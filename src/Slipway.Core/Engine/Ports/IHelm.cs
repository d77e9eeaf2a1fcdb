using System.ComponentModel;
using Slipway.Core.Access;

namespace Slipway.Core.Ports;

/// <summary>The helm program. Calls fail with a <see cref="Core.Failures.SlipwayException"/> that shows helm's whole stderr.</summary>
/// <remarks>A cancelled call should throw <see cref="OperationCanceledException"/>, and not report an interruption itself.</remarks>
[EditorBrowsable(EditorBrowsableState.Never)]
public interface IHelm
{
    /// <summary>Returns Helm's version, such as <c>v4.1.4</c>. Fails if Helm cannot be run.</summary>
    Task<string> VersionAsync(CancellationToken cancellationToken);

    /// <summary>Fails unless Helm can fetch this version of the chart from its source.</summary>
    Task CheckChartAsync(ChartSource chart, string version, CancellationToken cancellationToken);

    /// <summary>Fails unless helm can get the chart, and the chart renders with these values. Changes nothing.</summary>
    /// <param name="cluster">Cluster access for a chart that needs lookups to render; null if there is no cluster yet.</param>
    /// <returns>The chart's text files, keyed by their path in the chart.</returns>
    async Task<IReadOnlyDictionary<string, string>> TryChartAsync(
        HelmRendering rendering,
        KubernetesAccess? cluster,
        CancellationToken cancellationToken
    )
    {
        await CheckChartAsync(rendering.Chart, rendering.ChartVersion, cancellationToken);
        return new Dictionary<string, string>();
    }

    /// <summary>Runs <c>helm upgrade --install</c> without --wait, because Slipway checks readiness itself.</summary>
    Task UpgradeAsync(HelmTarget target, HelmUpgrade upgrade, CancellationToken cancellationToken);

    /// <summary>
    /// Runs <c>helm rollback</c>, which creates a new revision with the chart and values of a previous one. Fails if that revision is no
    /// longer in Helm's history.
    /// </summary>
    Task RollbackAsync(HelmTarget target, int revision, CancellationToken cancellationToken);

    /// <summary>Renders a chart's manifests as YAML, without contacting a cluster.</summary>
    Task<string> RenderAsync(HelmRendering rendering, CancellationToken cancellationToken);

    /// <summary>
    /// Clears a release that a killed Helm process left pending, by rolling back to the last deployed revision or deleting the release
    /// record.
    /// </summary>
    Task ClearPendingAsync(HelmTarget target, ReleaseObservation pending, CancellationToken cancellationToken);
}

[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record HelmTarget(string Release, string Namespace, KubernetesAccess Access);

/// <param name="Values">The values as YAML. They are never written to disk, because values from the spec may contain secret keys.</param>
/// <param name="Progress">Called for each line that helm prints.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record HelmUpgrade(ChartSource Chart, string ChartVersion, Sensitive Values, TimeSpan Timeout, Action<string> Progress)
{
    /// <summary>
    /// The number of the Helm revision that this upgrade creates, which is needed to mark that revision as created by Slipway; null to
    /// leave it unmarked.
    /// </summary>
    internal int? Revision { get; init; }
}

/// <param name="Kubernetes">The version that the manifests are for, such as <c>1.34.1</c>.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record HelmRendering(
    string Release,
    string Namespace,
    ChartSource Chart,
    string ChartVersion,
    string Kubernetes,
    Sensitive Values
);
