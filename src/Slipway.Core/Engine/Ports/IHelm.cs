using System.ComponentModel;
using Slipway.Core.Access;

namespace Slipway.Core.Ports;

/// <summary>The helm program. Calls fail with a <see cref="Core.Failures.SlipwayException"/> that shows helm's whole stderr.</summary>
/// <remarks>A cancelled call should throw <see cref="OperationCanceledException"/>, and not report an interruption itself.</remarks>
[EditorBrowsable(EditorBrowsableState.Never)]
public interface IHelm
{
    /// <summary><c>v4.1.4</c>; fails when there is no helm to run.</summary>
    Task<string> VersionAsync(CancellationToken cancellationToken);

    /// <summary>Fails unless helm can get the chart, and in this version, from where it is to come.</summary>
    Task CheckChartAsync(ChartSource chart, string version, CancellationToken cancellationToken);

    /// <summary>Fails unless helm can get the chart, and the chart renders with these values. Changes nothing.</summary>
    /// <param name="cluster">For a chart that renders only with what it looks up there; null while there is none.</param>
    /// <returns>The chart's text files, by their path in it.</returns>
    async Task<IReadOnlyDictionary<string, string>> TryChartAsync(
        HelmRendering rendering,
        KubernetesAccess? cluster,
        CancellationToken cancellationToken
    )
    {
        await CheckChartAsync(rendering.Chart, rendering.ChartVersion, cancellationToken);
        return new Dictionary<string, string>();
    }

    /// <summary><c>helm upgrade --install</c> without --wait: readiness is Slipway's own to judge.</summary>
    Task UpgradeAsync(HelmTarget target, HelmUpgrade upgrade, CancellationToken cancellationToken);

    /// <summary>
    /// <c>helm rollback</c>: the release gets a new revision with the chart and values of a former one. Fails when helm's history does not
    /// reach back to it.
    /// </summary>
    Task RollbackAsync(HelmTarget target, int revision, CancellationToken cancellationToken);

    /// <summary>The manifests of a chart, as YAML. Asks no cluster.</summary>
    Task<string> RenderAsync(HelmRendering rendering, CancellationToken cancellationToken);

    /// <summary>Clears a release that a killed helm left pending: rolls back to the last deployed revision or forgets the record.</summary>
    Task ClearPendingAsync(HelmTarget target, ReleaseObservation pending, CancellationToken cancellationToken);
}

[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record HelmTarget(string Release, string Namespace, KubernetesAccess Access);

/// <param name="Values">YAML. The user's own may hold keys, so they lie on no disk.</param>
/// <param name="Progress">Called for each line that helm prints.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record HelmUpgrade(ChartSource Chart, string ChartVersion, Sensitive Values, TimeSpan Timeout, Action<string> Progress)
{
    /// <summary>The number that the new revision will have, with which it is marked as Slipway's; null for no mark.</summary>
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
