using System.ComponentModel;
using Slipway.Core.Access;
using Slipway.Core.Doctor;
using Slipway.Core.Guard;
using Slipway.Core.Refusals;
using Slipway.Core.Validators;

namespace Slipway.Core.Leaving;

/// <summary>
/// All that a command does with nodes that leave, and what follows from it for others: policies and filters list every node.
/// </summary>
/// <param name="Refusal">Why nothing of it is done; null when it can be done.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record LeavingPlan(Plan Plan, ChangeRefusal? Refusal)
{
    /// <param name="desired">The cluster that is wanted afterwards.</param>
    /// <param name="before">The cluster as its spec wants it now. Work already pending there is left to 'slipway up'.</param>
    /// <param name="goesOn">False for a command that ends when the machines are blank.</param>
    public static LeavingPlan Create(
        IReadOnlyList<Departure> departures,
        DesiredState desired,
        DesiredState before,
        ObservedState observed,
        bool goesOn
    )
    {
        var returning = departures.Where(departure => departure.Returns).Select(departure => departure.Node.Name).ToHashSet();
        var mustBeOff = departures
            .Where(departure => DeparturePlanner.MustBeOff(departure, observed))
            .Select(departure => departure.Node.Name)
            .ToList();
        var pending = Planner.Plan(before, observed).Actions.Select(action => action.TargetKey).ToHashSet();
        pending.ExceptWith(departures.SelectMany(departure => departure.ResumedTargets));
        // An unreachable machine cannot be planned for. The run waits for it before it does anything.
        var silent = departures
            .Where(departure =>
                !departure.IsDead && observed.Nodes.GetValueOrDefault(departure.Node.Name) is { Mode: NodeMode.Unreachable }
            )
            .Select(departure => departure.Node.Name)
            .Where(name => !DeparturePlanner.IsBlank(observed.Nodes[name]))
            .ToList();
        var judged = returning.Except(silent).ToHashSet();
        var predicted = Predict(departures, observed);
        // A run for some nodes changes no validator.
        var after = goesOn ? Planner.Plan(desired, predicted).Actions.Where(action => action.Phase != PhaseIds.ValidatorRestart) : [];
        // One config has all settings of a node: a node with other pending changes gets this one with them. Firewalls only gain addresses.
        var follows = after.ToLookup(action =>
            returning.Contains(action.TargetKey)
            || !pending.Contains(action.TargetKey)
            || action.Phase == PhaseIds.Firewalls
            // The file was compared with the control planes that are wanted afterwards, so it only seems to have been pending.
            || (action is { Phase: PhaseIds.Access, Target: AccessPlanner.Talosconfig } && observed.Local.TalosconfigProblem is not null)
            || (action.Phase == PhaseIds.Access && desired.Spec.Endpoint != before.Spec.Endpoint)
        );
        var late = follows[false].Select(action => action.Target).Distinct().ToList();
        return new LeavingPlan(
            new Plan(
                [
                    // Each finds the cluster as those before have left it.
                    .. departures.SelectMany((departure, index) => Leave(departure, Predict([.. departures.Take(index)], observed))),
                    .. follows[true].Select(action => ReinstallRules.AddChanges(action, desired, observed)),
                ],
                [
                    .. departures.SelectMany(departure => ContinuationWarnings(departure, observed)),
                    .. departures.SelectMany(departure => ConsoleWarnings(departure, observed)),
                    .. departures.SelectMany(departure => WipedNetwork.Warnings(departure, observed)),
                    .. departures.SelectMany(departure => EndpointWarnings(departure, desired.Spec, observed)),
                    .. mustBeOff.Select(SwitchOff),
                    .. departures.SelectMany(ValidatorWarnings),
                    .. EmptyDisks.Warnings(desired with { Scope = returning }, predicted),
                    .. departures
                        .Where(departure => !departure.IsRemoved && DeparturePlanner.HasForeignCordon(departure, observed))
                        .Select(departure => CordonWarning(departure.Node.Name, DeparturePlanner.KeepsNode(departure, observed))),
                    .. departures.SelectMany(departure => LostLabelWarnings(departure, before, observed)),
                    .. departures.SelectMany(departure => MachineWarnings(departure, desired.Spec, observed)),
                    .. silent.Select(name => $"{name} does not answer: nothing is done before it does, and it is not wiped by this plan"),
                    .. late.Count == 0
                        ? (string[])[]
                        : [$"other changes are pending for {string.Join(", ", late)}; they learn of this one with the next 'slipway up'"],
                ]
            ),
            departures
                .Select(departure => DepartureRefusals.Find(departure, before.Spec, desired.Spec, observed))
                .FirstOrDefault(refusal => refusal is not null)
                ?? (goesOn && judged.Count > 0 ? ReinstallRules.FindRefusal(desired, judged, follows[true], observed, predicted) : null)
        )
        {
            MustBeOff = mustBeOff,
        };
    }

    /// <summary>Validators whose old machine an operator must have switched off; the plan warns of them.</summary>
    public IReadOnlyList<string> MustBeOff { get; init; } = [];

    private static IEnumerable<string> ContinuationWarnings(Departure departure, ObservedState observed)
    {
        var name = departure.Node.Name;
        if (!departure.IsDead && DeparturePlanner.IsBack(departure, observed))
        {
            yield return $"an earlier run has wiped {name} and has not finished; this run continues it, and wipes nothing. To wipe "
                + $"{name} again, repeat the command when it has succeeded, or run 'slipway node reset {name}' and 'slipway up'";
        }
    }

    /// <summary>Names the labels and taints of a deleted Node that neither the spec nor Kubernetes and Talos will set again.</summary>
    private static IEnumerable<string> LostLabelWarnings(Departure departure, DesiredState before, ObservedState observed)
    {
        if (departure.IsRemoved || DeparturePlanner.DeleteNode(departure, observed).Count == 0)
        {
            yield break;
        }

        var node = DeparturePlanner.FindNode(departure, observed)!;
        var wanted = before.Configs.GetValueOrDefault(departure.Node.Name) is { } config ? NodeIntentReader.Read(config.Reveal()) : null;
        var labels = node.Labels.Where(label => !IsOfSystem(label.Key) && wanted?.Labels.ContainsKey(label.Key) != true);
        var taints = node.Taints.Where(taint => !taint.IsTransient && !IsOfSystem(taint.Key)).Except(wanted?.Taints ?? []);
        List<string> lost =
        [
            .. labels.Select(label => $"the label {label.Key}={label.Value}"),
            .. taints.Select(taint => $"the taint {taint}"),
        ];
        if (lost.Count > 0)
        {
            yield return $"{departure.Node.Name} loses {string.Join(", ", lost)} with its Node; to keep them, write them into its "
                + "labels and taints in the spec";
        }

        static bool IsOfSystem(string key) =>
            key is "node-role.kubernetes.io/control-plane" or "node.kubernetes.io/exclude-from-external-load-balancers"
            || key.Split('/') is ["kubernetes.io" or "beta.kubernetes.io" or "extensions.talos.dev", _];
    }

    /// <summary>The run would say it only after the wipe, when etcd has lost a member.</summary>
    private static IEnumerable<string> ConsoleWarnings(Departure departure, ObservedState observed)
    {
        if (departure is not { Node.Role: NodeRole.ControlPlane, IsRemoved: false } || !DeparturePlanner.Runs(departure, observed))
        {
            yield break;
        }

        var name = departure.Node.Name;
        var member = DeparturePlanner.FindMember(departure, observed);
        var etcd = observed.Cluster.Etcd?.Count(other => other != member) switch
        {
            null => "etcd has one member less",
            1 => "etcd has 1 member, which must not fail",
            2 => "etcd has 2 members, and loses its quorum if one of them fails",
            var left => $"etcd has {left} members, of which {(left - 1) / 2} may fail",
        };
        yield return $"you will need the console of {name}: the wiped machine has a new fingerprint, and is not installed before you "
            + $"confirm it with --trust-fingerprint {name}=FINGERPRINT. Until then {etcd}";
    }

    private static IEnumerable<string> EndpointWarnings(Departure departure, ClusterSpec spec, ObservedState observed)
    {
        if (
            DeparturePlanner.Runs(departure, observed)
            && NodeEndpoints.IsAddressOf(departure.Node, spec.Endpoint)
            && NodeEndpoints.FindAlternative(spec, observed) is { } other
        )
        {
            yield return $"{departure.Node.Name} is the endpoint: until it is installed again, kubectl needs "
                + $"--server {NodeEndpoints.Format(other)}";
        }
    }

    private static string SwitchOff(string node) =>
        $"first switch the old machine of {node} off: if its validator still runs, a second one would vote with the same identity";

    private static string CordonWarning(string node, bool stays) =>
        stays
            ? $"{node} stays cordoned: its Node is kept, with its labels and taints"
            : $"{node} is cordoned, and will not be when it joins again: its Node is deleted";

    /// <summary>Names every other node that has the machine or the address of the one that leaves.</summary>
    private static IEnumerable<string> MachineWarnings(Departure departure, ClusterSpec spec, ObservedState observed)
    {
        var node = departure.Node;
        var seen = observed.Nodes.GetValueOrDefault(departure.Node.Name);
        if (DeparturePlanner.HasLostAddress(departure, observed))
        {
            yield return $"the machine at {node.Address} is {seen!.Hostname}, not {node.Name}: it is left as it is";
        }
        else if (seen is { Mode: NodeMode.Configured } && DeparturePlanner.Runs(departure, observed))
        {
            var renamed = spec.Nodes.FirstOrDefault(other =>
                other.Name != node.Name && other.Address == node.Address && other.Port == node.Port
            );
            if ((renamed ?? DataLossRules.FindOwner(spec, node, seen)) is { } owner)
            {
                yield return $"the machine that runs as {node.Name} is {owner.Name} in the spec: it is wiped, and 'slipway up' "
                    + "installs it again";
            }
        }
    }

    private static IEnumerable<string> ValidatorWarnings(Departure departure) =>
        departure.Validators is null ? [$"Kubernetes did not say whether {departure.Node.Name} has a validator"]
        : departure.IsRemoved ? []
        : departure.Validators.Select(validator => validator.WarnOfStart(departure.Node));

    private static IEnumerable<PlannedAction> Leave(Departure departure, ObservedState observed) =>
        DeparturePlanner.Steps.SelectMany(step => step.Plan(departure, observed).Select(action => action with { Phase = step.Id }));

    /// <summary>The cluster once the nodes have left it, with those that return as blank machines.</summary>
    private static ObservedState Predict(IReadOnlyList<Departure> departures, ObservedState observed)
    {
        var nodes = observed.Nodes.ToDictionary();
        var cluster = observed.Cluster;
        var wiped = observed.Local.Wiped.ToHashSet();
        foreach (var departure in departures)
        {
            var member = DeparturePlanner.FindMember(departure, observed);
            var node = DeparturePlanner.FindNode(departure, observed);
            cluster = cluster with
            {
                Etcd = cluster.Etcd?.Where(other => other != member).ToList(),
                StaleMembers = [.. cluster.StaleMembers.Where(name => name != departure.Node.Name)],
                Nodes = cluster.Nodes?.Where(other => other != node).ToList(),
            };
            if (DeparturePlanner.KeepsNode(departure, observed))
            {
                var isDrained = DeparturePlanner.Drain(departure, observed).Count > 0 && !node!.HasForeignCordon;
                cluster = cluster with
                {
                    Nodes = [.. cluster.Nodes!, node! with { Ready = false, IsCordonedByUs = node.IsCordonedByUs || isDrained }],
                };
                wiped.Add(departure.Node.Name);
            }

            if (DeparturePlanner.Reset(departure, observed).Count > 0 && nodes.TryGetValue(departure.Node.Name, out var seen))
            {
                nodes[departure.Node.Name] = Wiped(seen) with { NetworkKey = WipedNetwork.PredictKey(departure, seen) };
            }
        }

        return observed with
        {
            Nodes = nodes,
            Cluster = cluster,
            Local = observed.Local with { Wiped = wiped },
        };
    }

    private static NodeObservation Wiped(NodeObservation seen) =>
        seen with
        {
            Mode = NodeMode.Maintenance,
            Failure = null,
            Stage = NodeStage.Maintenance,
            MachineType = null,
            Hostname = null,
            Config = null,
            ActiveConfig = null,
            EtcdMemberId = null,
            Fingerprint = null,
        };
}
