using System.Text.Json.Nodes;
using Slipway.Core.Refusals;
using Slipway.MachineConfig.Yaml;

namespace Slipway.Core.Cilium;

/// <summary>
/// Rules for a Cilium installation that another tool manages. Slipway never runs helm on it, and only checks the values that it depends on.
/// </summary>
internal static class OwnerRules
{
    public const string PrintValues = "slipway cilium values --show-secrets";

    private const int MaxListed = 5;

    /// <summary>
    /// The helm value that enables Hubble. Slipway needs Hubble, because it reads the flows when it tests policies and in the final checks
    /// of a run.
    /// </summary>
    private const string Hubble = "hubble/enabled";

    /// <summary>The values that determine which ports Talos' firewall opens between nodes.</summary>
    private static readonly string[] s_tunnel = ["routingMode", "tunnelProtocol", "tunnelPort"];

    /// <summary>The values that affect the machine configs: kube-proxy, host DNS, and the NIC's XDP slot.</summary>
    private static readonly string[] s_machines =
    [
        "kubeProxyReplacement",
        "enableIPv4Masquerade",
        "bpf/masquerade",
        "loadBalancer/acceleration",
    ];

    private static readonly string[] s_policies = ["hostFirewall/enabled", "policyAuditMode"];

    /// <summary>Returns the values that Slipway depends on and that differ in the running Cilium.</summary>
    public static IReadOnlyList<ConfigChange> FindUnmet(ClusterSpec spec, JsonObject wanted, ReleaseObservation live) =>
        Compare(
            [
                .. TunnelPaths(wanted),
                .. s_machines,
                .. spec.Policies.Enabled ? s_policies : [],
                .. ChartDefaults.IsOn(wanted, Hubble) ? [Hubble] : (string[])[],
            ],
            live.Values,
            wanted
        );

    /// <summary>
    /// Plans the step that precedes a change of policies.audit: testing enforcement, or stopping it. The tool that manages Cilium changes
    /// the helm value afterwards.
    /// </summary>
    public static IReadOnlyList<PlannedAction> PlanModeChange(DesiredState desired, ReleaseObservation live, ReleaseOwner owner)
    {
        var audit = CiliumPlanner.IsAudit(desired.CiliumValues);
        if (!desired.Spec.Policies.Enabled || audit == CiliumPlanner.IsAudit(live.Values))
        {
            return [];
        }

        var summary = audit ? "stop enforcing policies until the agents restart" : "test enforced policies on each node for some seconds";
        return
        [
            PlannedAction.Execute(CiliumPlanner.Target, summary).On(TargetKind.Release) with
            {
                Consequences =
                [
                    .. audit ? ["all traffic that network policies blocked is allowed again, on all nodes at once"] : (string[])[],
                    $"the mode changes for good only when you then set policyAuditMode: {(audit ? "true" : "false")} in {owner.Name}",
                ],
            },
        ];
    }

    /// <summary>Describes how Cilium differs from the spec and who can fix that; null if nothing needs to change.</summary>
    /// <param name="isPrepared">True if the run has just tested or stopped enforcement in preparation for an audit mode change.</param>
    public static string? FindProblem(DesiredState desired, ClusterObservation cluster, bool isPrepared = false)
    {
        if (cluster.Release is not { Owner: { } owner } live)
        {
            return null;
        }

        if (desired.Spec.Cilium.Owner == CiliumOwner.Slipway)
        {
            var paths = CiliumPlanner.FindChanges(desired, live).Select(change => change.Path).ToList();
            return paths.Count == 0
                ? null
                : $"Cilium differs from the spec in {ShortList.Names(paths, MaxListed)}, but {DescribeMark(owner)}";
        }

        return FindUnmet(desired.Spec, desired.CiliumValues, live) is { Count: > 0 } unmet
            ? $"{Describe(owner, unmet)}; change the spec, or {DescribeOrder(desired, live, owner, isPrepared)}"
            : null;
    }

    /// <summary>
    /// Describes the steps to take, in order. Slipway must test the policies, with Talos' firewall in place, before the tool that manages
    /// Cilium enforces them.
    /// </summary>
    public static string DescribeOrder(DesiredState desired, ReleaseObservation live, ReleaseOwner owner, bool isPrepared)
    {
        var startsEnforcing = desired.Spec.Policies.Enabled && CiliumPlanner.EndsAudit(live.Values, desired.CiliumValues);
        if (!startsEnforcing)
        {
            return $"set these values in {owner.Name}, then run 'slipway up'";
        }

        return isPrepared
            ? $"now that the policies are tested, set these values in {owner.Name}"
            : $"run 'slipway up' first, which tests the policies, and only then set these values in {owner.Name}";
    }

    public static IEnumerable<string> Warnings(DesiredState desired, ObservedState observed)
    {
        if (observed.Cluster.Release is not { Owner: { } owner } live)
        {
            yield break;
        }

        var cilium = desired.Spec.Cilium;
        if (cilium.Owner == CiliumOwner.Slipway)
        {
            yield return DescribeMark(owner);
        }
        else if (live.Version is { } runs && runs.Line != cilium.Version.Line)
        {
            yield return $"{owner.Name} runs Cilium {runs}, but the spec is for {cilium.Version}: set cilium.version: {runs}";
        }
    }

    public static IEnumerable<ChangeRefusal> FindRefusals(DesiredState desired, ClusterObservation cluster)
    {
        if (cluster.Release is not { Owner: { } owner } live || !desired.Concerns(CiliumPlanner.Target) || desired.AllowsPodNetworkOutage)
        {
            return [];
        }

        var differences = Compare(TunnelPaths(desired.CiliumValues), live.Values, desired.CiliumValues);
        if (differences is not [var first, ..])
        {
            return [];
        }

        return
        [
            new ChangeRefusal(
                [],
                $"{Describe(owner, differences)}: the nodes' firewalls follow the spec, so pods on different nodes may lose contact",
                $"{first.Path} {first.Before}",
                $"{first.Path} {first.After}",
                "keep the running routing with network.tunnel and cilium.values, or accept the outage with --allow-pod-network-outage"
            ),
        ];
    }

    private static string DescribeMark(ReleaseOwner owner) =>
        $"{owner.Name} manages Cilium, so Slipway leaves it alone: set cilium.owner: {owner.Key}. If {owner.Name} no longer does, run "
        + $"'kubectl -n kube-system {(owner.IsAnnotation ? "annotate" : "label")} daemonset cilium {owner.Mark}-'";

    private static string Describe(ReleaseOwner owner, IReadOnlyList<ConfigChange> unmet) =>
        $"{owner.Name} runs Cilium with "
        + string.Join(", ", unmet.Select(change => $"{change.Path}: {change.Before} (the spec needs {change.After})"));

    private static string[] TunnelPaths(JsonObject wanted) =>
        ChartDefaults.InForce(wanted, "routingMode") == "tunnel" ? s_tunnel : s_tunnel[..1];

    private static List<ConfigChange> Compare(IEnumerable<string> paths, JsonObject running, JsonObject wanted) =>
        [
            .. from path in paths
            let before = ChartDefaults.InForce(running, path)
            let after = ChartDefaults.InForce(wanted, path)
            where before != after
            select new ConfigChange
            {
                Kind = ChangeKind.Changed,
                Document = ValueDiff.Document,
                Path = path.Replace('/', '.'),
                Before = Excerpt.Clean(before, 40),
                After = after,
            },
        ];
}
