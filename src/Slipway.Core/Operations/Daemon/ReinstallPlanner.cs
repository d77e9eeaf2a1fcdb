using Slipway.Core.Guard;
using Slipway.Core.Leaving;
using Slipway.Core.Validators;
using Slipway.MachineConfig.Yaml;

namespace Slipway.Core.Daemon;

/// <summary>What the daemon may do with the machine in maintenance mode at a node's address.</summary>
internal abstract record Reinstall(string Node)
{
    /// <summary>The daemon does not install the machine, even with an approval.</summary>
    public sealed record Refused(string Node, string Reason) : Reinstall(Node);

    /// <summary>
    /// Too little of the cluster could be observed to plan the reinstall. An earlier approval request stays open, and its plan is computed
    /// again before it runs.
    /// </summary>
    public sealed record Unseen(string Node, string Reason) : Reinstall(Node);

    /// <param name="Wanted">
    /// The desired state. It pins the machine's fingerprint and identity, so that the run cannot install another machine.
    /// </param>
    public sealed record Prepared(ReinstallRequest Request, Departure Departure, DesiredState Wanted, Plan Plan) : Reinstall(Request.Node)
    {
        public required bool NeedsApproval { get; init; }
    }
}

/// <summary>Plans 'slipway reprovision' for a machine that is blank already, and decides whether an operator must approve it.</summary>
internal static class ReinstallPlanner
{
    /// <param name="observed">Must contain the machine as observed without the fingerprint that the spec pins.</param>
    public static Reinstall Plan(DesiredState desired, NodeSpec node, ObservedState observed, DaemonRecord record, DateTimeOffset now)
    {
        if (observed.Nodes.GetValueOrDefault(node.Name) is not { Mode: NodeMode.Maintenance, Fingerprint: { } fingerprint } seen)
        {
            return new Reinstall.Refused(node.Name, "the machine no longer responds in maintenance mode");
        }

        var registered = observed.Cluster.Nodes?.FirstOrDefault(known => known.Name == node.Name);
        var uuid = registered is null ? record.Uuids.GetValueOrDefault(node.Name) : NameRules.FindUuid(registered.SystemUuid);
        var marks = node.Identity.IsEmpty ? new NodeIdentity { Uuid = uuid } : node.Identity;
        var pinned = node with { Identity = marks, MaintenanceFingerprint = fingerprint };
        if (FindRefusal(desired, pinned, registered, observed) is { } reason)
        {
            return new Reinstall.Refused(node.Name, reason);
        }

        var wanted = desired.WithNode(pinned);
        var departure = new Departure(pinned) { Returns = true, Validators = DeployedValidator.Find(node, observed.Cluster.StatefulSets) };
        var (plan, refusal) = LeavingPlan.Create([departure], wanted, wanted, observed, goesOn: true);
        if (refusal is not null)
        {
            return new Reinstall.Refused(node.Name, $"{refusal}; {refusal.Hint}");
        }

        if (plan.Actions.Any(action => action.Phase == PhaseIds.Installers))
        {
            return new Reinstall.Refused(node.Name, $"the daemon builds no installer: run 'slipway reprovision {node.Name}'");
        }

        var approvalReason = FindNodeRisk(desired.Spec.Daemon, node, seen, registered)
            ?? FindPlanRisk(node, plan)
            ?? FindValidatorRisk(node, observed)
            ?? FindSpecRisk(desired, node, record);
        var request = new ReinstallRequest
        {
            Node = node.Name,
            Address = node.Address,
            Machine = Excerpt.Clean($"UUID {seen.Uuid ?? "unknown"}, serial number {seen.Serial ?? "unknown"}", 200),
            Reason = approvalReason ?? "",
            Plan = DescribePlan(plan),
            FingerprintHash = ReinstallRequest.Hash(fingerprint),
            Digest = Digest(desired, node, seen, plan),
            Since = now,
        };
        return new Reinstall.Prepared(request, departure, wanted, plan) { NeedsApproval = approvalReason is not null };
    }

    private static string? FindRefusal(DesiredState desired, NodeSpec node, KubernetesNode? registered, ObservedState observed)
    {
        var byHand = $"'slipway reprovision {node.Name}'";
        var cluster = observed.Cluster;
        if (cluster.Nodes is null || cluster.Etcd is not { Count: > 0 } members)
        {
            return "Kubernetes or etcd does not respond, so it is unknown what this node was";
        }

        if (node.Identity.IsEmpty)
        {
            return $"neither the spec nor Kubernetes knows its machine's hardware identity: set its identity in the spec, or run {byHand}";
        }

        if (NodeCondition.Decide(desired, node, observed) is { State: NodeState.Stranger or NodeState.Moved } other)
        {
            return $"{other.Problem}; {other.Fix}";
        }

        var wasControlPlane = members.Any(member => member.IsOn(node)) || registered?.IsControlPlane == true;
        if (node.Role == NodeRole.Worker && wasControlPlane)
        {
            return $"it was a control plane, and the spec gives it another role: run {byHand}";
        }

        var wasWorker = registered is not null && !wasControlPlane;
        if (node.Role == NodeRole.ControlPlane && wasWorker)
        {
            return $"it was a worker, and the spec gives it another role: run {byHand}";
        }

        return null;
    }

    /// <returns>Why an operator must approve; null for a worker that was wiped by accident and may be reinstalled automatically.</returns>
    private static string? FindNodeRisk(DaemonSpec daemon, NodeSpec node, NodeObservation seen, KubernetesNode? registered)
    {
        if (node.Role == NodeRole.ControlPlane)
        {
            return "a control plane's config holds all keys of the cluster";
        }

        if (registered is null)
        {
            return "it is no node of the cluster: it is new, or it was reset or removed on purpose";
        }

        if (daemon.ReinstallWorkers != WorkerReinstall.Automatic)
        {
            return "any machine can claim this hardware identity, and would join as this node";
        }

        // Ignore a cordon that Talos set. Talos cordons a node during every graceful reset, so that cordon does not mean that an operator
        // wants the node out of service.
        if (registered is { IsCordoned: true, IsCordonedByTalos: false })
        {
            return "it was cordoned, so it may have been taken out on purpose";
        }

        if (registered.Ready)
        {
            return "Kubernetes says that the node is Ready, so its machine may still run";
        }

        if (NameRules.FindUuid(registered.SystemUuid) is { } uuid && !uuid.Equals(seen.Uuid, StringComparison.OrdinalIgnoreCase))
        {
            return "the node ran on another machine before";
        }

        return null;
    }

    /// <returns>Why an operator must approve; null if the plan only restores what the node had.</returns>
    internal static string? FindPlanRisk(NodeSpec node, Plan plan)
    {
        if (plan.Actions.SelectMany(action => action.Disks ?? []).FirstOrDefault(MayLoseData) is { } disk)
        {
            return $"{disk.Device} would be {disk.Lost}";
        }

        if (plan.Actions.FirstOrDefault(action => action.Downgrade is not null)?.Downgrade is { } downgrade)
        {
            return $"the plan downgrades {downgrade.Product} from {downgrade.Runs} to {downgrade.Wanted}";
        }

        if (plan.Actions.FirstOrDefault(action => action.Node != node.Name) is { } other)
        {
            return $"the plan also changes {other.Target}";
        }

        return null;
    }

    private static string? FindValidatorRisk(NodeSpec node, ObservedState observed) =>
        observed.Cluster.Validators.WantedOn(node).Any() ? "its validator would start again" : null;

    private static string? FindSpecRisk(DesiredState desired, NodeSpec node, DaemonRecord record)
    {
        var isChanged = record.FindApplied(node.Name) is { } applied && applied != SpecChecksum.ForNode(desired, node);
        return isChanged ? "it would get a new spec, which was not applied to it before" : null;
    }

    /// <summary>
    /// True if the plan may destroy data on the disk. A data disk that looks empty may hold data, so only an install disk with nothing but
    /// Talos is safe to overwrite.
    /// </summary>
    private static bool MayLoseData(PlannedDisk disk) => disk.Lost is not null && (!disk.GetsTalos || disk.Holds != "");

    /// <summary>Returns the lines that an operator approves. Data losses come last, where they are hardest to overlook.</summary>
    private static List<string> DescribePlan(Plan plan)
    {
        var withKeptDisks = plan.Actions.Select(action => action with { Disks = action.Disks?.Where(disk => disk.Lost is null).ToList() });
        return
        [
            .. withKeptDisks.SelectMany(Describe),
            .. plan.Warnings.Select(warning => ReinstallRequest.WarningLabel + warning),
            .. plan.Actions.SelectMany(DescribeLosses),
        ];
    }

    private static IEnumerable<string> Describe(PlannedAction action) =>
        [
            $"{action.Target}: {action.Summary}",
            .. action.Phase == DeparturePlanner.EtcdId ? action.Consequences.Select(consequence => $"  {consequence}") : [],
            .. (action.Disks ?? []).Select(disk => $"  {DescribeDisk(disk)}"),
        ];

    private static IEnumerable<string> DescribeLosses(PlannedAction action) =>
        (action.Disks ?? [])
            .Where(disk => disk.Lost is not null)
            .Select(DescribeDisk)
            .Append(action.Loss)
            .OfType<string>()
            .Select(loss => $"destroys data on {action.Target}: {loss}");

    private static string DescribeDisk(PlannedDisk disk) => $"{disk.Device}, serial {disk.Serial ?? "unknown"}: {DescribeOutcome(disk)}";

    private static string DescribeOutcome(PlannedDisk disk) =>
        disk switch
        {
            { Lost: { } lost } => lost,
            { GetsTalos: true } => "holds Talos already, and gets the config",
            { Volume: { } volume } => $"kept, for the volume {volume}",
            _ => "kept",
        };

    private static string Digest(DesiredState desired, NodeSpec node, NodeObservation seen, Plan plan) =>
        ReinstallRequest.Hash(
            string.Join(
                '\n',
                [
                    $"{node.Name} {node.Address} {seen.Fingerprint} {seen.Uuid} {seen.Serial}",
                    .. seen.Macs.Order(StringComparer.Ordinal),
                    .. plan.Actions.SelectMany(Describe),
                    .. plan
                        .Actions.SelectMany(action => action.Changes)
                        .Select(change => $"{change.Document} {change.Path} {change.After}"),
                    desired.Configs[node.Name].Reveal(),
                ]
            )
        );
}
