using System.Collections.Concurrent;
using Slipway.Core.Etcd;
using Slipway.Core.Guard;
using Slipway.Core.Identity;
using Slipway.Core.Leaving;
using Slipway.Core.Refusals;

namespace Slipway.Core.Diagnosis;

/// <summary>
/// Predicts whether a suggested command would be refused, by running its planner and checks on the observed cluster state. It assumes that
/// the operator passes the right fingerprints and that a replacement machine is suitable.
/// </summary>
/// <param name="observed">The observed state of all machines, including those that a plan excludes as unrecognized.</param>
/// <param name="plan">The plan of 'up'.</param>
/// <param name="obstacles">Further reasons why 'up' would stop.</param>
internal sealed class CommandRefusals(DesiredState desired, ObservedState observed, Plan plan, IReadOnlyList<Advice> obstacles)
{
    /// <summary>
    /// The maximum number of commands to check, because each one except a plain 'up' plans the whole cluster again. The worst findings are
    /// checked first.
    /// </summary>
    private const int MaxCommands = 8;

    private readonly ConcurrentDictionary<AdvisedCommand, IReadOnlyList<ChangeRefusal>> _found = [];

    private ClusterSpec Spec => desired.Spec;

    /// <summary>True if the step suggests a command that this class can check.</summary>
    public static bool CanCheck(NextStep? step) => step?.Options.Any(option => IsKnown(option.Command)) == true;

    public IReadOnlyList<ChangeRefusal> Find(AdvisedCommand command)
    {
        var isAffordable = command == AdvisedCommand.Up || _found.Count < MaxCommands || _found.ContainsKey(command);
        return IsKnown(command) && isAffordable ? _found.GetOrAdd(command, _ => [.. Plan(command)]) : [];
    }

    private static bool IsKnown(AdvisedCommand? command) =>
        command?.Arguments.Split(' ') is ["up" or "reprovision", ..] or ["node", "replace" or "remove", ..] or ["etcd", "restore", ..];

    private IEnumerable<ChangeRefusal> Plan(AdvisedCommand command)
    {
        var words = command.Arguments.Split(' ');
        return words switch
        {
            ["up", ..] when words.Contains("--bootstrap-etcd") => FindForNewCluster(),
            ["up", ..] => FindForUp(command),
            ["etcd", "restore", ..] => FindForRestore(command),
            ["reprovision", var name, ..] when FindNode(name) is { } node => AsList(FindForReturn(Departure.ForReinstall(node), observed)),
            ["node", "replace", var name, "--with", "ADDRESS", ..] when FindNode(name) is { } node => AsList(
                FindForReplacement(node, null)
            ),
            ["node", "replace", _, "--with", ..] => [],
            ["node", "replace", var name, ..] when FindNode(name) is { } node => AsList(
                FindForReplacement(node, observed.Nodes[name].Machine)
            ),
            ["node", "remove", var name, "--dead", ..] when FindNode(name) is { } node => AsList(FindForDeadRemoval(node)),
            ["node", "remove", var name, ..] when Leftovers.FindNode(observed.Cluster, name) is { } leftover => AsList(
                ControlPlaneRules.MemberListUnavailable(new(Departure.ForRemoval(leftover), observed))
            ),
            _ => [],
        };

        static IEnumerable<ChangeRefusal> AsList(ChangeRefusal? refusal) => refusal is null ? [] : [refusal];
    }

    private IEnumerable<ChangeRefusal> FindForUp(AdvisedCommand command)
    {
        var scoped = command.IsFullUp ? desired : desired with { Scope = command.NamedNodes.ToHashSet() };
        scoped = scoped.WithoutWorkersOutOfScope();
        var stopping = NodeCondition.DecideAll(scoped, observed).Where(condition => StopsUp(scoped, condition, command));
        var refusals = stopping.Select(condition => Refuse(condition.Advice!));
        if (command.IsFullUp && command.TrustedNodes.Count == 0)
        {
            return refusals.Concat(plan.Refusals).Concat(obstacles.Select(Refuse));
        }

        // A plan excludes a wiped machine until its fingerprint is confirmed, so add back the machines that this command confirms.
        var trusted = WrongMachines.Exclude(scoped, observed);
        var nodes = trusted.Nodes.ToDictionary();
        foreach (var name in command.TrustedNodes.Where(nodes.ContainsKey))
        {
            nodes[name] = nodes[name].Machine;
        }

        return refusals.Concat(ChangeRefusals.Find(scoped, trusted with { Nodes = nodes }));
    }

    private bool StopsUp(DesiredState scoped, NodeCondition condition, AdvisedCommand command)
    {
        var node = condition.Node;
        var isLeftOut = observed.Nodes[node.Name].IsBlank && !scoped.Concerns(node.Name);
        if (!condition.IsMissing || isLeftOut || command.TrustedNodes.Contains(node.Name))
        {
            return false;
        }

        // 'up' reboots no node until every node that an earlier run took down is back.
        var stopsReboots =
            observed.Cluster.NodeFor(node) is { IsCordonedByUs: true }
            && command.IsFullUp
            && plan.Actions.Any(action => action.Cost is ActionCost.Reboot or ActionCost.Upgrade);

        // For a new node that gets keys, 'up' only asks for the fingerprint.
        var asksForFingerprint = condition.State == NodeState.New && node.MaintenanceFingerprint is null && Spec.GetsKeys(node);
        var isAwaited = condition.State == NodeState.Unknown;
        return stopsReboots || !(isAwaited || asksForFingerprint || SkippedNodes.IsSkipped(scoped, condition));
    }

    private IEnumerable<ChangeRefusal> FindForRestore(AdvisedCommand command)
    {
        var others = desired.ActiveNodes.Where(node => !command.DeadNodes.Contains(node.Name)).Select(FindOtherRunningMachine);
        var installs = FindForMachines(desired.ActiveNodes.Where(node => command.TrustedNodes.Contains(node.Name)));
        return others.Append(NodeBinding.FindRefusalForRestore(Spec, observed)).OfType<ChangeRefusal>().Concat(installs);
    }

    /// <summary>
    /// Returns a refusal if a restore would find a different machine at the node's address. A restore checks the identity of every running
    /// machine. It also checks the hostname of each control plane, because it wipes their etcd data.
    /// </summary>
    private ChangeRefusal? FindOtherRunningMachine(NodeSpec node)
    {
        if (observed.Nodes.GetValueOrDefault(node.Name)?.Machine is not { Mode: NodeMode.Configured } machine)
        {
            return null;
        }

        if (NodeIdentityCheck.Mismatches(node, machine).Count > 0)
        {
            return Refuse(NodeCondition.Decide(desired, node, observed).Advice!);
        }

        return node.Role == NodeRole.ControlPlane ? DataLossRules.FindOtherMachine(Spec, node, machine) : null;
    }

    /// <summary>Checks a start from blank machines, which discards the record of the previous cluster.</summary>
    private IEnumerable<ChangeRefusal> FindForNewCluster()
    {
        var machines = observed.Nodes.ToDictionary(node => node.Key, node => node.Value.Machine);
        var fresh = observed with { Nodes = machines, Local = observed.Local with { Bootstrap = null } };
        return FindForMachines(desired.ActiveNodes).Concat(EndpointRefusals.FindUnraised(desired, fresh));
    }

    /// <summary>Checks blank machines that a restore or a new cluster would install. The rules about joining etcd do not apply.</summary>
    private IEnumerable<ChangeRefusal> FindForMachines(IEnumerable<NodeSpec> nodes)
    {
        var machines = nodes.Select(node => observed.Nodes[node.Name].Machine).Where(machine => machine.IsBlank);
        var blank = observed with { Nodes = machines.ToDictionary(machine => machine.Name) };
        var firewalls = FirewallRefusals.Find(desired, observed).Where(refusal => refusal.Nodes.Any(blank.Nodes.ContainsKey));
        return [.. DataLossRules.FindForInstalls(Spec, blank), .. DataDiskRefusals.Find(desired, blank), .. firewalls];
    }

    /// <param name="machine">
    /// The blank machine at the node's address; null if the operator has not chosen a replacement machine yet.
    /// </param>
    private ChangeRefusal? FindForReplacement(NodeSpec node, NodeObservation? machine)
    {
        var conflict = machine is null
            ? NodeBinding.FindRefusalForDead(Spec, node, observed.Cluster)
            : NameRules.FindKnownMachine(Spec, machine, node.Address, except: node);
        if (conflict is not null)
        {
            return conflict;
        }

        // The command writes the new machine's identity and disks into the spec, so they are left out here.
        var successor = node with { Identity = new(), MaintenanceFingerprint = null };
        var blank = new NodeObservation
        {
            Name = node.Name,
            Mode = NodeMode.Maintenance,
            Talos = machine?.Talos,
        };
        var nodes = new Dictionary<string, NodeObservation>(observed.Nodes) { [node.Name] = blank };
        return FindForReturn(Departure.ForReplacement(successor), observed with { Nodes = nodes });
    }

    private ChangeRefusal? FindForReturn(Departure departure, ObservedState facts)
    {
        var name = departure.Node.Name;
        if (departure.IsDead && !facts.Cluster.HasEtcdMembers)
        {
            // Without etcd, a replacement either builds a new cluster, or only edits the spec and names the next step.
            var others = desired.ActiveNodes.Where(node => node.Name != name);
            return EtcdBootstrap.IsPending(Spec, facts) ? FindForMachines(others).FirstOrDefault() : null;
        }

        var nodes = new Dictionary<string, NodeObservation>(facts.Nodes) { [name] = facts.Nodes[name].Machine };
        var wanted = desired.WithNode(departure.Node with { MaintenanceFingerprint = nodes[name].Fingerprint });
        return LeavingPlan.Create([departure], wanted, desired, facts with { Nodes = nodes }, goesOn: true).Refusal;
    }

    private ChangeRefusal? FindForDeadRemoval(NodeSpec node)
    {
        var remaining = Spec with { Nodes = [.. Spec.Nodes.Where(other => other != node)] };
        if (NodeEndpoints.IsAddressOf(node, Spec.Endpoint) && remaining.ControlPlanes.FirstOrDefault() is { } other)
        {
            // 'node remove' moves the cluster endpoint to another control plane, so the prediction must do the same.
            remaining = remaining with { Endpoint = new(NodeEndpoints.Format(other)) };
        }

        return DepartureRefusals.Find(Departure.ForDeadRemoval(node), Spec, remaining, observed);
    }

    private NodeSpec? FindNode(string name) =>
        observed.Nodes.ContainsKey(name) ? Spec.Nodes.FirstOrDefault(node => node.Name == name) : null;

    private static ChangeRefusal Refuse(Advice advice) => new([], advice.Cause, expected: "", found: "", advice.Step);
}
