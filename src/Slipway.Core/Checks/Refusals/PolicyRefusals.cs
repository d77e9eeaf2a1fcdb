using System.Text.Json.Nodes;
using Slipway.Core.Cilium;
using Slipway.Core.Policies.Simulation;

namespace Slipway.Core.Refusals;

/// <summary>Refuses network policies that would cut off a running cluster once Cilium enforces them.</summary>
internal static class PolicyRefusals
{
    /// <summary>The maximum number of items in a message; further items would only repeat the point.</summary>
    private const int Named = 3;

    public static IEnumerable<ChangeRefusal> Find(DesiredState desired, ObservedState observed) =>
        WantsEnforcement(desired)
            ? (
                (ChangeRefusal?[])[CutControl(desired, observed), ClosedJupiter(desired, observed), TooFewPorts(desired, observed)]
            ).OfType<ChangeRefusal>()
            : [];

    /// <summary>Warns about such policies in audit mode, while they can still be fixed without an outage.</summary>
    public static IEnumerable<string> Warnings(DesiredState desired, ObservedState observed) =>
        desired.Spec.Policies.Enabled && CiliumPlanner.IsAudit(desired.CiliumValues) && CutControl(desired, observed) is { } refusal
            ? [$"before you set policies.audit: false: {refusal.Message}"]
            : [];

    /// <param name="values">The values of Cilium's chart.</param>
    public static bool Enforces(JsonObject values) =>
        new ValueReader(values).Flag("hostFirewall/enabled") && !CiliumPlanner.IsAudit(values);

    private static bool WantsEnforcement(DesiredState desired) =>
        desired.Spec.Policies.Enabled && !CiliumPlanner.IsAudit(desired.CiliumValues);

    /// <summary>
    /// Refuses to start enforcing a gossip port range that is too small. A cluster that already enforces it gets only a warning, because
    /// refusing its runs would fix nothing.
    /// </summary>
    private static ChangeRefusal? TooFewPorts(DesiredState desired, ObservedState observed)
    {
        var ports = desired.Spec.Policies.Gossip;
        var begins = observed.Cluster.DeployedRelease is { } live
            ? !Enforces(live.Values)
            : UnknownParts.Gaps(desired, observed).Release is null;
        return
            begins && !desired.Spec.Policies.Audit && ports.Count < PolicySpec.MinGossipPorts && ValidatorNodes.Find(desired.Spec).Count > 0
            ? new ChangeRefusal(
                [],
                $"enforced policies would cut validators off: policies.gossip opens only the ports {ports.Text}",
                $"at least {PolicySpec.MinGossipPorts} ports",
                $"{ports.Count}",
                "set policies.gossip to the validators' --dynamic-port-range and gossip port, such as 8000-8030"
            )
            : null;
    }

    /// <summary>
    /// Refuses if other policies in the cluster would block control traffic. A deny rule in any policy overrides everything that Slipway's
    /// policies allow.
    /// </summary>
    private static ChangeRefusal? CutControl(DesiredState desired, ObservedState observed)
    {
        var others = observed.Cluster.OtherPolicies;
        var mode = PolicyMode.Read(desired.Spec, desired.CiliumValues);
        var cut =
            others.Count == 0
                ? []
                : ControlTraffic.FindCut(
                    LiveLabels.AddTo(desired.Spec, observed.Cluster),
                    new PolicySimulation([.. desired.Policies, .. others], mode: mode)
                );
        return cut.Count == 0
            ? null
            : new ChangeRefusal(
                [],
                $"policies in the cluster would cut off {ShortList.Sentences(cut, Named)}",
                "policies that leave control traffic open",
                "Cilium policies that Slipway did not create",
                "change the named policies, or keep policies.audit: true; 'slipway policy simulate --live' shows who reaches what"
            );
    }

    /// <summary>
    /// Refuses to restrict ingress to Jupiter's pods until the spec lists their clients. Earlier Slipway releases left that ingress open,
    /// and existing clients depend on it.
    /// </summary>
    private static ChangeRefusal? ClosedJupiter(DesiredState desired, ObservedState observed)
    {
        var policies = desired.Spec.Policies;
        var closes = desired.Policies.FirstOrDefault(manifest =>
            manifest.Id.Namespace == policies.JupiterNamespace
            && observed.Cluster.Objects.GetValueOrDefault(manifest.Id)?["spec"] is JsonObject live
            && !live.ContainsKey("ingress")
        );
        return
            closes is null
            || policies.JupiterClients.Count > 0
            || observed.Cluster.DeployedRelease is not { } release
            || CiliumPlanner.IsAudit(release.Values)
            ? null
            : new ChangeRefusal(
                [],
                $"anyone can reach the pods in namespace {policies.JupiterNamespace} now; afterwards, "
                    + "only the nodes and that namespace could",
                "policies.jupiter.clients with the namespaces and networks that use these pods",
                "no policies.jupiter.clients",
                "list the clients, such as [ingress-nginx] or [0.0.0.0/0]; if no one else uses the pods, write "
                    + $"[{policies.JupiterNamespace}]"
            );
    }
}
