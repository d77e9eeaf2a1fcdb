using System.Text.Json.Nodes;

namespace Slipway.Core.Cilium;

/// <summary>
/// Restarts the Cilium agents when the audit mode changes. Agents read the mode only at startup, and the chart restarts them only if
/// rollOutCiliumPods is set. Otherwise, a pod annotation that counts the mode changes triggers the rollout. The annotation is part of the
/// same helm revision as the mode, so neither an interrupted run nor a rollback can separate the two.
/// </summary>
internal static class AuditModeAnnotation
{
    private const string Section = "podAnnotations";

    private const string Key = "slipway.dev/audit-mode-changes";

    /// <summary>True if the agents restart when helm replaces the running values with these, whatever else changes.</summary>
    public static bool RestartsAgents(JsonObject running, JsonObject helmValues) =>
        RollsOutAgents(helmValues) || ReadCount(running) != ReadCount(helmValues);

    /// <summary>
    /// Returns the values to pass to helm. A release gets the annotation with its first change of mode, and keeps it: adding or removing
    /// the annotation at any other time would restart the agents for no reason.
    /// </summary>
    /// <param name="running">Null before the first install.</param>
    public static JsonObject AddIfNeeded(JsonObject? running, JsonObject wanted)
    {
        if (running is null || RollsOutAgents(wanted))
        {
            return wanted;
        }

        var changesMode = CiliumPlanner.IsAudit(running) != CiliumPlanner.IsAudit(wanted);
        var count = ReadCount(running) + (changesMode ? 1 : 0);
        if (count == 0)
        {
            return wanted;
        }

        var annotations = wanted[Section]?.DeepClone() as JsonObject ?? [];
        annotations[Key] = $"{count}";
        var values = wanted.DeepClone().AsObject();
        values[Section] = annotations;
        return values;
    }

    /// <summary>
    /// Returns a copy of the values without the annotation, which is not part of a spec. Also removes the annotations section if that
    /// leaves it empty.
    /// </summary>
    public static JsonObject Remove(JsonObject values)
    {
        var copy = values.DeepClone().AsObject();
        var annotations = copy[Section] as JsonObject;
        annotations?.Remove(Key);
        if (annotations is null or { Count: 0 })
        {
            copy.Remove(Section);
        }

        return copy;
    }

    private static int ReadCount(JsonObject values) => int.TryParse($"{(values[Section] as JsonObject)?[Key]}", out var count) ? count : 0;

    private static bool RollsOutAgents(JsonObject values) => new ValueReader(values).Flag("rollOutCiliumPods");
}
