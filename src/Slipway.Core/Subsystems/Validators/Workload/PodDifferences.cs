using System.Text.Json.Nodes;

namespace Slipway.Core.Validators;

/// <summary>Compares the fields of two pod templates that <see cref="ValidatorSettings"/> does not map to keys of the spec.</summary>
internal static class PodDifferences
{
    private const string Root = FlatPod.Root;

    private const string Limits = $"{Root}.containers.{ValidatorObjects.Container}.resources.limits.";

    /// <summary>Default values, which the API server adds or omits (Kubernetes: pkg/apis/core/v1/defaults.go).</summary>
    private static readonly HashSet<string> s_defaults = Split(
        "imagePullPolicy=IfNotPresent terminationMessagePath=/dev/termination-log terminationMessagePolicy=File restartPolicy=Always "
            + "schedulerName=default-scheduler defaultMode=420 protocol=TCP scheme=HTTP apiVersion=v1 timeoutSeconds=1 periodSeconds=10 "
            + "successThreshold=1 failureThreshold=3 initialDelaySeconds=0 readOnly=false divisor=0 type="
    );

    /// <returns>At least one change: the caller knows from their checksums that the templates differ.</returns>
    public static IReadOnlyList<ConfigChange> Find(JsonNode? live, JsonNode wanted)
    {
        var before = new FlatPod(live);
        var after = new FlatPod(wanted);
        List<ConfigChange> changes =
        [
            .. from path in after.Fields.Keys.Union(before.Fields.Keys)
            let old = before.Fields.GetValueOrDefault(path)
            let next = after.Fields.GetValueOrDefault(path)
            where Differs(path, old, next)
            select ValidatorSettings.Change(Rename(path), old?.Shown, next?.Shown),
        ];
        var hasOtherScripts = !before.Scripts.SequenceEqual(after.Scripts);
        if (hasOtherScripts || changes.Count == 0)
        {
            var note = hasOtherScripts ? "other scripts of Slipway's" : "only an order, a default or a removed label differs";
            changes.Add(ValidatorSettings.Change(Root, null, null) with { Kind = ChangeKind.Changed, Note = note });
        }

        return changes;
    }

    private static bool Differs(string path, FlatPod.Field? old, FlatPod.Field? next) =>
        (old, next) switch
        {
            // An update does not remove labels and annotations that the new template omits.
            (_, null) when path.StartsWith($"{Root}.metadata.", StringComparison.Ordinal) => false,
            (null, _) or (_, null) => !s_defaults.Contains($"{path.Split('.')[^1]}={(old ?? next)!.Text}"),
            // The API server stores 2048Mi as 2Gi.
            _ when path.Contains(".resources.", StringComparison.Ordinal) || path.EndsWith(".sizeLimit", StringComparison.Ordinal) =>
                PodResources.Parse(old.Text) != PodResources.Parse(next.Text),
            _ => old.Text != next.Text,
        };

    private static string Rename(string path) =>
        path == Limits + PodResources.Cpu ? "cpus" : path.Replace(Limits, "", StringComparison.Ordinal);

    private static HashSet<string> Split(string words) => [.. words.Split(' ')];
}
