using System.Globalization;
using System.Text.Json.Nodes;

namespace Slipway.Core.Probes;

/// <summary>Identifies the Kubernetes objects that belong to Slipway's network probes.</summary>
internal static class ProbeMarks
{
    public const string Label = "slipway.dev/probe";

    /// <summary>Prefix of the names of pods, Services and namespaces.</summary>
    public const string Prefix = "slipway-probe-";

    /// <summary>The maximum lifetime of a probe pod. The node then terminates the pod, even if Slipway did not delete it.</summary>
    public const int LongestSeconds = 600;

    /// <summary>
    /// True if the object has both the probe label and the name prefix. If the label sufficed, a user could add it to make Slipway delete
    /// an object that the user is not allowed to delete.
    /// </summary>
    public static bool IsOfProbes(JsonObject live) =>
        live["metadata"]?["labels"]?[Label] is not null && Name(live)?.StartsWith(Prefix, StringComparison.Ordinal) == true;

    /// <summary>
    /// True if the object has exceeded the maximum lifetime. The creation time of the just-created object <paramref name="now"/> serves as
    /// the current time, so both times come from the API server and clock skew does not matter.
    /// </summary>
    public static bool IsOver(JsonObject live, JsonObject now) => CreatedAt(now) is { } present && IsOver(live, present);

    /// <summary>
    /// True for an expired probe object that is not being deleted yet. It uses the local clock, for callers that create no object and so
    /// cannot learn the API server's time. If the local clock is minutes ahead, a running probe may be aborted and must be repeated.
    /// </summary>
    public static bool IsLeftOver(JsonObject live, DateTimeOffset now) => IsOfProbes(live) && !IsEnding(live) && IsOver(live, now);

    public static bool IsEnding(JsonObject live) => live["metadata"]?["deletionTimestamp"] is not null;

    /// <summary>Orders objects by creation time and then by name, which breaks the tie between runs that start simultaneously.</summary>
    public static bool IsBefore(JsonObject live, JsonObject other) =>
        (CreatedAt(live), Name(live)).CompareTo((CreatedAt(other), Name(other))) < 0;

    private static bool IsOver(JsonObject live, DateTimeOffset now) =>
        CreatedAt(live) is { } created && now - created > TimeSpan.FromSeconds(LongestSeconds);

    public static string? Name(JsonObject live) => (string?)live["metadata"]?["name"];

    private static DateTimeOffset? CreatedAt(JsonObject live) =>
        DateTimeOffset.TryParse((string?)live["metadata"]?["creationTimestamp"], CultureInfo.InvariantCulture, out var time) ? time : null;
}
