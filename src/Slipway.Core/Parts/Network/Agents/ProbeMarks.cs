using System.Globalization;
using System.Text.Json.Nodes;

namespace Slipway.Core.Probes;

/// <summary>Recognizes the objects of probes among those of a cluster.</summary>
internal static class ProbeMarks
{
    public const string Label = "slipway.dev/probe";

    /// <summary>Prefix of the names of pods, Services and namespaces.</summary>
    public const string Prefix = "slipway-probe-";

    /// <summary>After that the node ends a pod that nobody removed.</summary>
    public const int LongestSeconds = 600;

    /// <summary>Matches label and name: anyone could set the label alone to make us delete an object that they may not.</summary>
    public static bool IsOfProbes(JsonObject live) =>
        live["metadata"]?["labels"]?[Label] is not null && Name(live)?.StartsWith(Prefix, StringComparison.Ordinal) == true;

    /// <summary>Whether the nodes have ended what was created then. All times are the API server's, so no clock has to agree.</summary>
    public static bool IsOver(JsonObject live, JsonObject now) => CreatedAt(now) is { } present && IsOver(live, present);

    /// <summary>
    /// The same for somebody who creates nothing, and so does not learn the API server's time. A clock that is minutes ahead may end a
    /// measurement, which can be repeated.
    /// </summary>
    public static bool IsLeftOver(JsonObject live, DateTimeOffset now) => IsOfProbes(live) && !IsEnding(live) && IsOver(live, now);

    public static bool IsEnding(JsonObject live) => live["metadata"]?["deletionTimestamp"] is not null;

    /// <summary>Of two runs that start at once, one is the first.</summary>
    public static bool IsBefore(JsonObject live, JsonObject other) =>
        (CreatedAt(live), Name(live)).CompareTo((CreatedAt(other), Name(other))) < 0;

    private static bool IsOver(JsonObject live, DateTimeOffset now) =>
        CreatedAt(live) is { } created && now - created > TimeSpan.FromSeconds(LongestSeconds);

    public static string? Name(JsonObject live) => (string?)live["metadata"]?["name"];

    private static DateTimeOffset? CreatedAt(JsonObject live) =>
        DateTimeOffset.TryParse((string?)live["metadata"]?["creationTimestamp"], CultureInfo.InvariantCulture, out var time) ? time : null;
}
