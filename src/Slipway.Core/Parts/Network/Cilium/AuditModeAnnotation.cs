using System.Text.Json.Nodes;

namespace Slipway.Core.Cilium;

/// <summary>
/// Restarts the Cilium agents when the audit mode changes. Agents read the mode only when they start, and the chart restarts them only
/// with rollOutCiliumPods. Without that value, a pod annotation that holds the mode changes the pod template instead. The annotation is
/// part of the same helm revision as the mode, so neither an interrupted run nor a rollback can separate the two.
/// </summary>
internal static class AuditModeAnnotation
{
    private const string Section = "podAnnotations";

    private const string Key = "slipway.dev/policy-audit-mode";

    /// <summary>True if a change between these values restarts the agents, whatever else it changes.</summary>
    public static bool RestartsAgents(JsonObject running, JsonObject wanted) => RollsOutAgents(wanted) || ChangesMode(running, wanted);

    /// <summary>
    /// Returns the values to pass to helm. A release gets the annotation with its first change of mode, and keeps it: adding or removing
    /// the annotation at any other time would restart the agents for no reason.
    /// </summary>
    public static JsonObject AddIfNeeded(JsonObject running, JsonObject wanted)
    {
        var isNeeded = ChangesMode(running, wanted) || (running[Section] as JsonObject)?[Key] is not null;
        if (!isNeeded || RollsOutAgents(wanted))
        {
            return wanted;
        }

        var annotations = wanted[Section]?.DeepClone() as JsonObject ?? [];
        annotations[Key] = CiliumPlanner.IsAudit(wanted) ? "true" : "false";
        var values = wanted.DeepClone().AsObject();
        values[Section] = annotations;
        return values;
    }

    /// <summary>Returns the values without the annotation, which is not part of a spec, and without an empty section.</summary>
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

    private static bool ChangesMode(JsonObject running, JsonObject wanted) =>
        CiliumPlanner.IsAudit(running) != CiliumPlanner.IsAudit(wanted);

    private static bool RollsOutAgents(JsonObject values) => new ValueReader(values).Flag("rollOutCiliumPods");
}
