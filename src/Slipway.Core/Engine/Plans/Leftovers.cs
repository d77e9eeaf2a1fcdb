using System.ComponentModel;

namespace Slipway.Core.Observing;

/// <summary>Finds nodes and etcd members that were removed from the spec. They may hold data, so Slipway keeps them.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class Leftovers
{
    /// <summary>Returns one message per leftover node or member, with the commands that remove it.</summary>
    public static IEnumerable<string> Find(ClusterSpec spec, ClusterObservation seen) =>
        Describe(spec, seen).Select(found => found.ToString());

    internal static IEnumerable<Leftover> Describe(ClusterSpec spec, ClusterObservation seen)
    {
        var members = Members(spec, seen).ToList();
        var talosNodes = (seen.Nodes ?? []).Where(node => !node.RunsOtherSystem);
        var nodes = talosNodes.Except(spec.Nodes.Select(seen.NodeFor)).OfType<KubernetesNode>().ToList();
        // A Node whose name is in the spec is not a leftover; the spec merely has the wrong address for it.
        foreach (var node in nodes.ExceptBy(spec.Nodes.Select(node => node.Name), node => node.Name))
        {
            var address = node.InternalAddresses is [var first, ..] ? first : null;
            var isMember = members.RemoveAll(member => member.Hostname == node.Name) > 0;
            var cause =
                $"{node.Name}{(address is null ? "" : $" ({address})")} is a node of the cluster"
                + $"{(isMember ? " and an etcd member" : "")}, but not in the spec";
            yield return new(node.Name, cause, AddOrRemove(node.Name, SuggestRemoval(node)));
        }

        foreach (var member in members)
        {
            var name = member.Hostname.Length > 0 ? member.Hostname : member.Id;
            yield return new(name, $"{name} is an etcd member, but not in the spec", AddOrRemove(name, SuggestRemoval(spec, member)));
        }
    }

    /// <summary>Returns the step for an etcd member that the spec lacks, which blocks work on control planes; null if none.</summary>
    internal static NextStep? FindMemberStep(ClusterSpec spec, ClusterObservation seen) => FindStep(spec, seen, seen.Etcd ?? []);

    /// <summary>Like <see cref="FindMemberStep"/>, but only for a member whose Node is not Ready.</summary>
    internal static NextStep? FindDeadMemberStep(ClusterSpec spec, ClusterObservation seen)
    {
        if (seen.Nodes is null)
        {
            return null;
        }

        var ready = seen.Nodes.Where(node => node.Ready).Select(node => node.Name);
        return FindStep(spec, seen, [.. (seen.Etcd ?? []).ExceptBy(ready, member => member.Hostname)]);
    }

    /// <summary>
    /// True if the member keeps the node from joining etcd: it has the node's address but another name, and the node has no etcd data.
    /// Talos replaces only a member of the same name, and etcd accepts no second member at one address (Talos: services/etcd.go,
    /// addMember).
    /// </summary>
    private static bool BlocksJoin(EtcdMember member, NodeSpec node, ClusterObservation seen) =>
        member.IsOn(node)
        && member.Hostname.Length > 0
        && !member.Hostname.Equals(node.Name, StringComparison.OrdinalIgnoreCase)
        && seen.EtcdNodes?.Any(answer => answer.Node == node.Name && answer.HasData == false) == true;

    private static NextStep? FindStep(ClusterSpec spec, ClusterObservation seen, IReadOnlyList<EtcdMember> members)
    {
        var leftover = Describe(spec, seen).FirstOrDefault(found => members.Any(member => member.Hostname == found.Name));
        return leftover?.Step.After(leftover.Cause);
    }

    private static NextStep AddOrRemove(string name, NextStep remove) =>
        NextStep.Do(new ManualStep.EditSpec(null, "nodes", name), "add it to the spec").Or(remove, ", or ");

    private static NextStep SuggestRemoval(KubernetesNode node)
    {
        var remove = new NextStep("remove it with", AdvisedCommand.RemoveNode(node.Name));
        if (node.IsLost)
        {
            return remove.Or(new("if its machine is gone for good, run", AdvisedCommand.RemoveDeadNode(node.Name, switchedOff: false)));
        }

        // With an outdated spec, a node that a colleague has just added looks like a leftover.
        var state = node.Ready ? "is Ready" : "runs";
        return remove.Explain($" (it {state}, and that command wipes its machine: first check that the spec is the current one)");
    }

    internal static NextStep SuggestRemoval(ClusterSpec spec, EtcdMember member) =>
        member.Hostname.Length > 0
            ? new("remove it with", AdvisedCommand.RemoveNode(ShellText.Quote(member.Hostname)))
            : new($"remove it with 'talosctl -n {spec.ControlPlanes.First().Address} etcd remove-member {member.Id}'");

    /// <summary>
    /// Reconstructs a node that is no longer in the spec: its address from Kubernetes or etcd, and its role from its etcd membership.
    /// Returns null if the cluster has no address for that name.
    /// </summary>
    public static NodeSpec? FindNode(ClusterObservation seen, string name)
    {
        var node = seen.Nodes?.FirstOrDefault(node => node.Name == name);
        var member = seen.Etcd?.FirstOrDefault(member => member.Hostname == name);
        var address = node is { InternalAddresses: [var first, ..] } ? first : member?.PeerAddresses.FirstOrDefault();
        if (address is null)
        {
            return null;
        }

        return new NodeSpec
        {
            Name = name,
            Address = address,
            Role = member is null ? NodeRole.Worker : NodeRole.ControlPlane,
            Install = new InstallSpec(),
        };
    }

    /// <summary>Members of etcd on machines that the spec does not have.</summary>
    public static IEnumerable<EtcdMember> Members(ClusterSpec spec, ClusterObservation seen) =>
        (seen.Etcd ?? []).Where(member => !spec.ControlPlanes.Any(node => member.IsOn(node) && !BlocksJoin(member, node, seen)));
}

/// <summary>A node or an etcd member that the spec does not have.</summary>
internal sealed record Leftover(string Name, string Cause, NextStep Step)
{
    public override string ToString() => $"{Cause}: {Step}";
}
