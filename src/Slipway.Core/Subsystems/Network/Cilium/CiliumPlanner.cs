using System.ComponentModel;
using System.Text.Json.Nodes;

namespace Slipway.Core.Cilium;

[EditorBrowsable(EditorBrowsableState.Never)]
public static class CiliumPlanner
{
    /// <summary>Target of the actions that change the release.</summary>
    public const string Target = ClusterGaps.ReleaseTarget;

    /// <summary>The command that restarts all agents, so that they read their settings again.</summary>
    public const string RestartAgents = "kubectl -n kube-system rollout restart ds/cilium";

    /// <summary>The name of the helm release. Its namespace, kube-system, is exempt from Pod Security admission on Talos.</summary>
    public const string Release = "cilium";

    public const string ReleaseNamespace = "kube-system";

    public static IReadOnlyList<PlannedAction> Plan(DesiredState desired, ObservedState observed) =>
        Plan(desired, observed, GetHelmValues(desired, observed.Cluster));

    /// <summary>Returns the values that an install or upgrade passes to helm.</summary>
    internal static JsonObject GetHelmValues(DesiredState desired, ClusterObservation cluster) =>
        AuditModeAnnotation.AddIfNeeded(cluster.Release?.Values, desired.CiliumValues);

    /// <param name="helmValues">The values that the release will have. A rollback restores those of a previous revision.</param>
    internal static IReadOnlyList<PlannedAction> Plan(DesiredState desired, ObservedState observed, JsonObject helmValues)
    {
        var isUnknown = UnknownParts.Gaps(desired, observed).Release is not null;
        if (isUnknown && !UnknownParts.IsApiToCome(desired, observed))
        {
            return [];
        }

        var outages = PodNetworkChange.Find(observed.Cluster, desired.CiliumValues).Select(outage => $"outage: {outage}").ToList();
        if (observed.Cluster.Release is not { } live)
        {
            return [PlanInstall(desired.Spec.Cilium, outages, mayExist: isUnknown)];
        }

        if (live.Owner is { } owner)
        {
            return OwnerRules.PlanModeChange(desired, live, owner);
        }

        if (!NeedsHelm(desired, observed.Cluster))
        {
            return PlanStalled(observed.Cluster);
        }

        // After an interrupted upgrade, some agents may still run the last deployed revision.
        var restartsAgents =
            desired.Spec.Cilium.Defaults != CiliumDefaults.Chart
            || AuditModeAnnotation.RestartsAgents(live.Values, helmValues)
            || (live.LastDeployed is { } deployed && AuditModeAnnotation.RestartsAgents(deployed.Values, helmValues));
        return [PlanUpdate(desired, observed.Cluster, live, outages, restartsAgents)];
    }

    private static PlannedAction PlanInstall(CiliumSpec cilium, List<string> outages, bool mayExist)
    {
        List<string> consequences = [.. outages];
        if (cilium.Owner != CiliumOwner.Slipway)
        {
            consequences.Add($"Slipway then leaves it to its owner, for whose repository '{OwnerRules.PrintValues}' prints the values");
        }

        var condition = mayExist ? ", unless it is there when the API answers" : "";
        var install = PlannedAction.Create(Target, $"install Cilium {cilium.Version} with helm{condition}").On(TargetKind.Release);
        return install with { Consequences = consequences };
    }

    private static PlannedAction PlanUpdate(
        DesiredState desired,
        ClusterObservation cluster,
        ReleaseObservation live,
        List<string> outages,
        bool restartsAgents
    )
    {
        var changes = FindChanges(desired, live);
        var drift = cluster.ReleaseDrift;
        var upgrades = live.Status != "deployed" || changes.Count > 0;
        var due = HubbleCertificates.FindDue(desired, cluster);
        var downgrade = Downgrade.Find("Cilium", "cilium.version", live.Version, desired.Spec.Cilium.Version);
        var verb = downgrade is null ? "upgrade" : "downgrade";
        var summary =
            cluster.IsHelmRunning ? $"look at the release again when helm has ended: it is {live.Status}"
            : live.Status != "deployed" ? $"repair the release, which is {live.Status}"
            : upgrades ? $"{verb} the release with helm"
            : drift.Deleted.Count > 0 ? "create deleted objects again with helm"
            : HubbleCertificates.DescribeRenewal(due);

        List<string> consequences = [.. outages];
        if (upgrades)
        {
            consequences.Add(DescribeRestart(desired, restartsAgents, keepsConnections: outages.Count == 0));
            consequences.AddRange(DescribeModeChange(live.Values, desired));
            if (ListDown(cluster) is { Length: > 0 } down)
            {
                consequences.Add($"the change does not wait for nodes that are down ({down}): each gets its new agent when it is back");
            }
        }

        consequences.AddRange(DescribeLostEdits(live, drift));
        var risks = ReleaseRisks.Assess(changes, ListDeleted(drift), isEnforced: !IsAudit(live.Values));
        var update = PlannedAction.Update(Target, summary).With(risks) with
        {
            TargetKind = TargetKind.Release,
            Intent = new(ActionVerb.UpgradeRelease, live.Status == "deployed" ? [] : ["unfinished revision"]),
            Consequences = consequences,
        };
        return update.As(downgrade);
    }

    /// <summary>Returns advice if the cluster has no Cilium agents; null if it has them or that is unknown.</summary>
    internal static Advice? FindMissing(ClusterObservation cluster)
    {
        const string Cause = "the cluster has no CNI";
        var step = NextStep.Run(AdvisedCommand.Up);
        return cluster switch
        {
            { ApiReady: false } or { Gaps.Release: not null } => null,
            { Release: null, HasReadyAgents: false, OtherNetworking: [] } => new($"{Cause}: Cilium is not installed", step),
            { Release: { LacksAgents: true, Owner: { } owner } } => new($"{Cause}: Cilium has no agents", $"let {owner.Name} install them"),
            _ when cluster.ReleaseDrift.Deleted.Any(id => id is { Kind: "DaemonSet", Name: Release }) => new(
                $"{Cause}: Cilium's DaemonSet was deleted",
                step
            ),
            _ => null,
        };
    }

    /// <summary>
    /// True if helm must run. Manual edits alone do not trigger helm, because an edit may come from a controller, or may be an operator's
    /// fix for a lockout.
    /// </summary>
    internal static bool NeedsHelm(DesiredState desired, ClusterObservation cluster) =>
        cluster.Release switch
        {
            { Owner: not null } => false,
            { Status: "deployed" } live => FindChanges(desired, live).Count > 0
                || cluster.ReleaseDrift.Deleted.Count > 0
                || HubbleCertificates.FindDue(desired, cluster).Count > 0,
            _ => true,
        };

    private static IReadOnlyList<PlannedAction> PlanStalled(ClusterObservation cluster) =>
        cluster.StalledNodes.Count == 0
            ? []
            :
            [
                PlannedAction.Update(Target, $"restart outdated agents on {ShortList.Names(cluster.StalledNodes, 5)}, one at a time") with
                {
                    TargetKind = TargetKind.Release,
                    Intent = new(ActionVerb.RestartAgents, cluster.StalledNodes),
                    Risks = Risks.Restart,
                    Consequences = [$"Kubernetes does not, because it waits for nodes that are down ({ListDown(cluster)})"],
                },
            ];

    private static string ListDown(ClusterObservation cluster) =>
        cluster.DeployedRelease is null ? "" : ShortList.Names(cluster.LostNodes, 5);

    public static IEnumerable<ConfigChange> ListDeleted(ReleaseDrift drift) =>
        drift.Deleted.Select(id => new ConfigChange
        {
            Kind = ChangeKind.Added,
            Document = $"{id}",
            Path = "",
        });

    /// <summary>Differences between the live release and the spec: the chart's version first, then its values.</summary>
    public static IReadOnlyList<ConfigChange> FindChanges(DesiredState desired, ReleaseObservation live)
    {
        var chart = $"{Release}-{desired.Spec.Cilium.Version.ToString()[1..]}";
        if (
            live.Chart == chart
            && !FindValueChanges(live.Values, desired.CiliumValues).Any()
            && !RequestsDeferredValue(desired.Spec, live.Values)
        )
        {
            return [];
        }

        var changes = Compare(live.Values, desired.CiliumValues).ToList();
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

    /// <summary>
    /// Returns the value changes that justify restarting the agents. Disabling trace events and setting Hubble's DNS domain are not enough
    /// on their own: installations by earlier Slipway releases lack both values, and get them with the next other change.
    /// </summary>
    internal static IEnumerable<ConfigChange> FindValueChanges(JsonObject running, JsonObject wanted) =>
        Compare(HubbleDomain.AddIfMissing(running, wanted), wanted)
            .Where(change => change.Path != "bpf.events.trace" || !EventValues.StillTraces(running, wanted));

    /// <summary>
    /// True if <c>cilium.values</c> explicitly sets a value that <see cref="FindValueChanges"/> would defer, and the release does not have
    /// it yet.
    /// </summary>
    private static bool RequestsDeferredValue(ClusterSpec spec, JsonObject running)
    {
        var user = new ValueReader(UserValues.Read(spec.Cilium, "cilium.values", []).Values);
        var release = new ValueReader(running);
        string[] deferred = [EventValues.Traces, HubbleDomain.ValuePath];
        return deferred.Any(path => user.Node(path) is not null && release.Node(path) is null);
    }

    /// <summary>Compares values, treating an explicit chart default as equal to an unset value.</summary>
    private static IEnumerable<ConfigChange> Compare(JsonObject running, JsonObject wanted)
    {
        var before = AuditModeAnnotation.Remove(running);
        var after = AuditModeAnnotation.Remove(wanted);
        return ValueDiff.Between(ChartDefaults.Complete(before, after), ChartDefaults.Complete(after, before));
    }

    private static IEnumerable<string> DescribeLostEdits(ReleaseObservation live, ReleaseDrift drift)
    {
        foreach (var edited in drift.Edits.Select(edit => edit.Document).Distinct())
        {
            yield return $"helm overwrites kubectl's edits of {edited} in fields that the chart sets, and may fail on those of other tools";
        }

        if (drift.Edits.Any(edit => edit.ObjectName == "cilium-config"))
        {
            yield return $"agents keep an overwritten setting until they restart: {RestartAgents}";
        }

        if (drift.Gap is not null || live.LastDeployed is not null)
        {
            yield return "helm may overwrite manual edits, which could not be checked";
        }

        if (drift.TouchesEnforcement)
        {
            yield return "an edit that switched policies off may end without a trial; to keep them off, set policies.audit: true";
        }
    }

    private static string DescribeRestart(DesiredState desired, bool restartsAgents, bool keepsConnections)
    {
        if (!restartsAgents)
        {
            return $"without rollOutCiliumPods, agents may keep their old settings until they restart: {RestartAgents}";
        }

        // Measured: DNS outages of 4 to 19 s in four restarts. Pods with DNS-based policy rules resolve names through the agent's proxy.
        var order = desired.CiliumValues["updateStrategy"]?["rollingUpdate"]?["maxUnavailable"]?.ToString() == "1" ? ", one at a time" : "";
        return $"each node's agent restarts{order}"
            + (keepsConnections ? ": connections stay open, but Jupiter pods on that node lose DNS for up to 20 s" : "");
    }

    private static IEnumerable<string> DescribeModeChange(JsonObject before, DesiredState desired)
    {
        // Describe this change explicitly, because it can block a validator's traffic.
        if (EndsAudit(before, desired.CiliumValues))
        {
            yield return "policies.audit: true -> false: packets that no policy allows are now dropped, not only reported; each node first "
                + "tests enforcement for a few seconds";
            if (desired.Spec.Policies is { Enabled: true, JupiterClients.Count: 0 } policies)
            {
                yield return $"pods in namespace {policies.JupiterNamespace} accept connections only from each other and the nodes; list "
                    + "further clients in policies.jupiter.clients";
            }
        }
        else if (EndsAudit(desired.CiliumValues, before))
        {
            yield return "policies.audit: false -> true: all traffic that network policies blocked is allowed again, on all nodes at once";
        }
    }

    /// <summary>True if the release was read, and differs from the spec at most in its audit mode.</summary>
    internal static bool DiffersOnlyInAuditMode(DesiredState desired, ClusterObservation cluster) =>
        cluster.Release is { } live
        && (live.Owner is not null || FindChanges(desired, live).All(change => change.Path == "policyAuditMode"));

    /// <summary>True if the change of values turns audit mode off, so that network policies start to drop packets.</summary>
    internal static bool EndsAudit(JsonObject before, JsonObject after) => IsAudit(before) && !IsAudit(after);

    /// <summary>True if the values enable audit mode, in which policy violations are reported but not dropped.</summary>
    internal static bool IsAudit(JsonObject values) => new ValueReader(values).Flag("policyAuditMode");

    public static IEnumerable<string> Warnings(DesiredState desired, ObservedState observed)
    {
        var valuesAfterRun =
            observed.Cluster.Release is { Owner: null } release && !NeedsHelm(desired, observed.Cluster)
                ? release.Values
                : desired.CiliumValues;
        if (HubbleDomain.FindMismatch(desired.Spec, valuesAfterRun) is { } mismatch)
        {
            yield return mismatch;
        }

        if (
            observed.Cluster.Release is { Owner: null } live
            && EventValues.StillTraces(live.Values, desired.CiliumValues)
            && FindChanges(desired, live).Count == 0
        )
        {
            yield return "Cilium still traces packets, which crowds out the verdicts that 'slipway flows' shows; traces go off with the "
                + $"next change of Cilium, or now with {EventValues.TracesKey}: false";
        }

        var isFirstInstall = observed.Cluster.Release is null && UnknownParts.Gaps(desired, observed).Release is null;
        if (!isFirstInstall)
        {
            yield break;
        }

        if (
            desired.Spec.Policies.Enabled
            && !EventValues.CanLimit(desired.Spec.Cilium.Version)
            && ValidatorNodes.Find(desired.Spec).Count > 0
        )
        {
            yield return $"Cilium {desired.Spec.Cilium.Version.Line} has no rate limit for its events, so a small flood keeps its agent "
                + "busy on a validator's CPUs; for validators, set cilium.version to 1.17 or later";
        }

        if (
            desired.Spec.Cilium.Masquerade == MasqueradeProfile.None
            && desired.CiliumValues["enableIPv4Masquerade"]?.ToString() != "true"
            && desired.CiliumValues["enableIPv6Masquerade"]?.ToString() != "true"
        )
        {
            yield return "pods use their own addresses outside the cluster (cilium.masquerade: none): this needs a router with a route to "
                + $"{string.Join(", ", desired.Spec.Network.PodCidrs)} and NAT for the Internet. Without such a router, set "
                + "cilium.masquerade to ebpf (masquerades in eBPF, adds no iptables rules) or iptables (adds iptables NAT rules, and "
                + "turns off eBPF host routing)";
        }
    }
}
