using System.Text.Json.Nodes;
using Slipway.Core.Observing;
using Slipway.Core.Planning;
using Slipway.Core.Policies;
using Slipway.Core.Spec;
using Slipway.MachineConfig;

namespace Slipway.Core.Cilium;

public static class CiliumPlanner
{
    /// <summary>Target of the actions that change the release.</summary>
    public const string Target = $"release/{Release}";

    /// <summary>helm's name of the release, and the namespace that Talos exempts from pod security.</summary>
    public const string Release = "cilium";

    public const string ReleaseNamespace = "kube-system";

    /// <summary>Keys of cilium-config that an operator edits to end a lockout.</summary>
    private static readonly string[] s_enforcement = ["data.enable-policy", "data.policy-audit-mode", "data.enable-host-firewall"];

    /// <summary>Plans at most one action: helm's work, and the restoring of objects that were changed outside helm.</summary>
    public static IReadOnlyList<PlannedAction> Plan(DesiredState desired, ObservedState observed)
    {
        var (action, edited) = (PlanRelease(desired, observed), observed.Cluster.EditedObjects);
        if (edited.Count == 0 || UnknownParts.Gaps(desired, observed).Release is not null)
        {
            return action is null ? [] : [action];
        }

        var note = action is null ? null : "changed outside helm; the upgrade may set another value";
        action ??= PlannedAction.Update(Target, "undo changes that were made outside helm");
        return
        [
            action with
            {
                Changes = [.. action.Changes, .. edited.SelectMany(edit => edit.Changes).Select(change => change with { Note = note })],
                Consequences = [.. action.Consequences.Union(DescribeRestoring(edited, desired))],
            },
        ];
    }

    /// <summary>Plans helm's work; null when the release has the chart and the values of the spec, or is unknown.</summary>
    internal static PlannedAction? PlanRelease(DesiredState desired, ObservedState observed)
    {
        if (UnknownParts.Gaps(desired, observed).Release is not null)
        {
            return null;
        }

        if (observed.Cluster.Release is not { } live)
        {
            return PlannedAction.Create(Target, $"install Cilium {desired.Spec.Cilium.Version} with helm");
        }

        var changes = FindChanges(desired, live);
        var summary =
            live.Status != "deployed" ? $"repair the release, which is {live.Status}"
            : changes.Count > 0 ? "upgrade the release with helm"
            : null;
        return summary is null
            ? null
            : PlannedAction.Update(Target, summary) with
            {
                Changes = changes,
                Consequences = [.. ConsequencesOf(live.Values, desired)],
            };
    }

    /// <summary>Differences between the live release and the spec: the chart's version first, then its values.</summary>
    public static IReadOnlyList<ConfigChange> FindChanges(DesiredState desired, ReleaseObservation live)
    {
        var changes = ValueDiff.Between(live.Values, desired.CiliumValues).ToList();
        var chart = $"{Release}-{desired.Spec.Cilium.Version.ToString()[1..]}";
        if (live.Chart != chart)
        {
            changes.Insert(
                0,
                new ConfigChange
                {
                    Kind = ChangeKind.Changed,
                    Document = "release",
                    Path = "chart",
                    Before = live.Chart,
                    After = chart,
                }
            );
        }

        return changes;
    }

    private static IEnumerable<string> DescribeRestoring(IReadOnlyList<EditedObject> edited, DesiredState desired)
    {
        if (edited.Any(edit => edit.Id is { Kind: "DaemonSet", Name: "cilium" } or { Kind: "ConfigMap", Name: "cilium-config" }))
        {
            yield return DescribeRestart(desired);
        }

        var paths = edited.SelectMany(edit => edit.Changes).Select(change => change.Path);
        if (!IsAudit(desired.CiliumValues) && paths.Intersect(s_enforcement).Any())
        {
            yield return "policies are enforced again without a trial; to try them first, run once with policies.audit: true";
        }

        yield return "manual edits are lost; to keep one, put it into cilium.values";
    }

    private static string DescribeRestart(DesiredState desired)
    {
        // Measured: gaps of 4 to 19 s in four restarts. The agent's proxy answers for pods that have rules on names.
        var pace = desired.CiliumValues["updateStrategy"]?["rollingUpdate"]?["maxUnavailable"]?.ToString() == "1" ? ", one at a time" : "";
        return $"each node's agent restarts{pace}: connections go on, but Jupiter's pods there cannot look up names for up to 20 s";
    }

    private static IEnumerable<string> ConsequencesOf(JsonObject before, DesiredState desired)
    {
        yield return DescribeRestart(desired);

        // One value among many, and the one that can cut a validator off.
        if (EndsAudit(before, desired.CiliumValues))
        {
            yield return "policies.audit: true -> false: packets that no policy allows are now dropped, not only reported; each node tries "
                + "this for some seconds first";
            if (desired.Spec.Policies is { Enabled: true, JupiterClients.Count: 0 } policies)
            {
                yield return $"pods in namespace {policies.JupiterNamespace} answer only each other and the nodes; name further clients "
                    + "in policies.jupiter.clients";
            }
        }
        else if (EndsAudit(desired.CiliumValues, before))
        {
            yield return "policies.audit: false -> true: everything that policies closed opens again, on all nodes at once";
        }
    }

    /// <summary>Whether policies begin to drop packets with these values.</summary>
    internal static bool EndsAudit(JsonObject before, JsonObject after) => IsAudit(before) && !IsAudit(after);

    /// <summary>Whether violations of policies are counted and let through with these values.</summary>
    internal static bool IsAudit(JsonObject values) => new ValueReader(values).Flag("policyAuditMode");

    public static IEnumerable<string> Warnings(DesiredState desired, ObservedState observed)
    {
        if (
            observed.Cluster.Release is null
            && UnknownParts.Gaps(desired, observed).Release is null
            && desired.Spec.Policies.Enabled
            && !EventValues.CanLimit(desired.Spec.Cilium.Version)
            && ValidatorNodes.Find(desired.Spec).Count > 0
        )
        {
            yield return $"Cilium {desired.Spec.Cilium.Version.Line} cannot limit its events, so a small flood keeps its agent busy on a "
                + "validator's CPUs; for validators, set cilium.version to 1.17 or later";
        }

        if (
            observed.Cluster.Release is null
            && UnknownParts.Gaps(desired, observed).Release is null
            && desired.Spec.Cilium.Masquerade == MasqueradeProfile.None
            && desired.CiliumValues["enableIPv4Masquerade"]?.ToString() != "true"
            && desired.CiliumValues["enableIPv6Masquerade"]?.ToString() != "true"
        )
        {
            yield return $"pods use their own addresses outside the cluster (cilium.masquerade: none): this needs a router "
                + $"with a route to {string.Join(", ", desired.Spec.Network.PodCidrs)} and NAT for the Internet; without one, "
                + $"set cilium.masquerade: ebpf";
        }
    }
}
