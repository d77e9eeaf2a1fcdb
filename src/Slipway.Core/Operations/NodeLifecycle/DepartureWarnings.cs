using Slipway.Core.Doctor;
using Slipway.Core.Guard;

namespace Slipway.Core.Leaving;

/// <summary>Creates the warnings for the plan of a departure. <see cref="LeavingPlan"/> determines their order.</summary>
internal static class DepartureWarnings
{
    public static IEnumerable<string> ResumedRun(DepartureState state)
    {
        var name = state.Node.Name;
        if (!state.Departure.IsDead && state.HasRejoined)
        {
            yield return $"an earlier run has wiped {name} and has not finished; this run continues it, and wipes nothing. To wipe "
                + $"{name} again, repeat the command when it has succeeded, or run 'slipway node reset {name}' and 'slipway up'";
        }
    }

    /// <summary>
    /// Warns about the labels and taints that are lost with a deleted Node, because neither the spec, Kubernetes nor Talos will set them
    /// again.
    /// </summary>
    public static IEnumerable<string> LostLabels(DepartureState state, DesiredState before)
    {
        if (state.Departure.IsRemoved || state.NodeToDelete is not { } node)
        {
            yield break;
        }

        var wanted = before.Configs.GetValueOrDefault(state.Node.Name) is { } config ? NodeIntentReader.Read(config.Reveal()) : null;
        var labels = node.Labels.Where(label => !IsSystemKey(label.Key) && wanted?.Labels.ContainsKey(label.Key) != true);
        var taints = node.Taints.Where(taint => !taint.IsTransient && !IsSystemKey(taint.Key)).Except(wanted?.Taints ?? []);
        List<string> lost =
        [
            .. labels.Select(label => $"the label {label.Key}={label.Value}"),
            .. taints.Select(taint => $"the taint {taint}"),
        ];
        if (lost.Count > 0)
        {
            yield return $"{state.Node.Name} loses {string.Join(", ", lost)} with its Node; to keep them, write them into its "
                + "labels and taints in the spec";
        }

        static bool IsSystemKey(string key) =>
            key is "node-role.kubernetes.io/control-plane" or "node.kubernetes.io/exclude-from-external-load-balancers"
            || key.Split('/') is ["kubernetes.io" or "beta.kubernetes.io" or "extensions.talos.dev", _];
    }

    /// <summary>
    /// Warns before the wipe that the operator will have to confirm the control plane's new fingerprint. Otherwise the operator would learn
    /// this only after etcd has lost a member.
    /// </summary>
    public static IEnumerable<string> ConsoleNeeded(DepartureState state)
    {
        if (state.Departure is not { Node.Role: NodeRole.ControlPlane, IsRemoved: false } || !state.NeedsWipe)
        {
            yield break;
        }

        var name = state.Node.Name;
        var member = state.EtcdMember;
        var etcd = state.Cluster.Etcd?.Count(other => other != member) switch
        {
            null => "etcd has one member less",
            1 => "etcd has 1 member, which must not fail",
            2 => "etcd has 2 members, and loses its quorum if one of them fails",
            var left => $"etcd has {left} members, of which {(left - 1) / 2} may fail",
        };
        yield return $"you will need the console of {name}: the wiped machine has a new fingerprint, and is not installed before you "
            + $"confirm it with --trust-fingerprint {name}=FINGERPRINT. Until then {etcd}";
    }

    public static IEnumerable<string> EndpointDown(DepartureState state, ClusterSpec spec)
    {
        if (
            state.NeedsWipe
            && NodeEndpoints.IsAddressOf(state.Node, spec.Endpoint)
            && NodeEndpoints.FindAlternative(spec, state.Observed) is { } other
        )
        {
            yield return $"{state.Node.Name} is the endpoint: until it is installed again, kubectl needs "
                + $"--server {NodeEndpoints.Format(other)}";
        }
    }

    public static string SwitchOff(string node) =>
        $"first switch the old machine of {node} off: if its validator still runs, a second one would vote with the same identity";

    /// <summary>Warns if the address or the machine of the leaving node also belongs to another node.</summary>
    public static IEnumerable<string> SharedMachine(DepartureState state, ClusterSpec spec)
    {
        var node = state.Node;
        var seen = state.Machine;
        if (state.HasLostAddress)
        {
            yield return $"the machine at {node.Address} is {seen!.Hostname}, not {node.Name}: it is left as it is";
        }
        else if (seen is { Mode: NodeMode.Configured } && state.NeedsWipe)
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

    public static IEnumerable<string> ForeignCordon(DepartureState state)
    {
        if (state.Departure.IsRemoved || state.RegisteredNode is not { HasForeignCordon: true })
        {
            yield break;
        }

        yield return state.KeepsRegisteredNode
            ? $"{state.Node.Name} stays cordoned: its Node is kept, with its labels and taints"
            : $"{state.Node.Name} is cordoned, and will not be when it joins again: its Node is deleted";
    }

    public static IEnumerable<string> RemainingValidators(Departure departure)
    {
        if (departure.Validators is null)
        {
            return [$"Kubernetes did not say whether {departure.Node.Name} has a validator"];
        }

        return departure.IsRemoved ? [] : departure.Validators.Select(validator => validator.WarnOfStart(departure.Node));
    }

    public static IEnumerable<string> Unreachable(DepartureState state)
    {
        if (state.IsUnexpectedlyUnreachable)
        {
            yield return $"{state.Node.Name} does not respond: the run changes nothing until it does, and this plan does not wipe it";
        }
    }

    public static IEnumerable<string> DeferredChanges(IReadOnlyList<string> targets)
    {
        if (targets.Count > 0)
        {
            yield return $"other changes are pending for {string.Join(", ", targets)}; they learn of this one with the next 'slipway up'";
        }
    }
}
