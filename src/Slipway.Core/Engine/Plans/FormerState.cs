using System.ComponentModel;
using System.Text.Json.Nodes;

namespace Slipway.Core.Rollbacks;

/// <summary>The state before a run's changes. Unchanged items are omitted.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record FormerState
{
    /// <summary>Machine configs by node.</summary>
    public IReadOnlyDictionary<string, Sensitive> Configs { get; init; } = new Dictionary<string, Sensitive>();

    /// <summary>
    /// The UUIDs of the machines that had these configs; an empty string if a machine reported none. Runs of older releases did not record
    /// them.
    /// </summary>
    internal IReadOnlyDictionary<string, string> Machines { get; init; } = new Dictionary<string, string>();

    public FormerRelease? Release { get; init; }

    /// <summary>All policies that Slipway had applied; null when the run changed none.</summary>
    public IReadOnlyList<Manifest>? Policies { get; init; }

    /// <summary>The StatefulSets of the spec's validators; null when the run changed none.</summary>
    internal IReadOnlyList<Manifest>? Validators { get; init; }

    /// <summary>The previous Talos version of each upgraded node.</summary>
    public IReadOnlyDictionary<string, ReleaseVersion> Talos { get; init; } = new Dictionary<string, ReleaseVersion>();

    /// <summary>
    /// The previous image of each upgraded node, in the format of <see cref="DescribeBoot"/>. Older releases did not record it.
    /// </summary>
    internal IReadOnlyDictionary<string, string> Boots { get; init; } = new Dictionary<string, string>();

    /// <summary>The files that were not read, because they are encrypted.</summary>
    internal IReadOnlyList<string> Unopened { get; init; } = [];

    /// <summary>True if there is nothing to roll back.</summary>
    public bool IsEmpty => Configs.Count + Talos.Count + Unopened.Count == 0 && Release is null && Policies is null && Validators is null;

    /// <summary>Describes the booted image in enough detail to distinguish two images of the same Talos version.</summary>
    internal static string DescribeBoot(NodeObservation seen) =>
        string.Join(
            '\n',
            [
                $"{seen.Talos}",
                seen.Boot?.Entry,
                seen.Boot?.SchematicId,
                seen.Boot?.Cmdline,
                .. (seen.Boot?.Extensions ?? []).Select(extension => $"{extension.Name} {extension.Version}"),
            ]
        );
}

/// <summary>A revision of the Cilium release.</summary>
/// <param name="Chart">Name and version, such as <c>cilium-1.16.19</c>.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record FormerRelease(int Revision, string Chart, JsonObject Values)
{
    /// <summary>Null when the chart has no version that Slipway can read.</summary>
    public ReleaseVersion? Version =>
        ReleaseVersion.TryParse(Chart[(Chart.IndexOf('-', StringComparison.Ordinal) + 1)..], out var version) ? version : null;
}
