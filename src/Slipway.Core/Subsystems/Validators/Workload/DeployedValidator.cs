using System.ComponentModel;
using Slipway.Core.Spec.Formats;

namespace Slipway.Core.Validators;

/// <summary>The objects of a <see cref="ValidatorManifest"/> that an operator has applied.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record DeployedValidator(ManifestId StatefulSet)
{
    /// <summary>True for a voting validator of the spec, which starts with its staked identity only as the recorded holder.</summary>
    internal bool ObeysRecord { get; init; }

    internal bool Votes { get; init; }

    internal bool IsStopped { get; init; }

    /// <summary>Finds the validators that are deployed on a node.</summary>
    internal static IReadOnlyList<DeployedValidator> Find(NodeSpec node, IReadOnlyList<Manifest> statefulSets) =>
        [
            .. from set in StatefulSetView.Pick(statefulSets)
            where set.Node == node.Name
            select new DeployedValidator(set.Id)
            {
                ObeysRecord = set.Template.ObeysRecord,
                Votes = set.VoteAccount is not null,
                IsStopped = set.IsStoppedOnPurpose,
            },
        ];

    /// <summary>True if the spec, the Node's label or a StatefulSet indicates that the node has a validator.</summary>
    internal static bool MayRunOn(NodeSpec node, ClusterObservation cluster, IEnumerable<StatefulSetView> sets) =>
        node.Client != ValidatorClient.None
        || cluster.NodeFor(node)?.Labels.GetValueOrDefault(ValidatorNodes.LabelKey) == ValidatorNodes.LabelValue
        || sets.WantedOn(node).Any();

    internal static ValidatorPorts ReadPorts(string node, PodView? pod)
    {
        var options = (pod?.Options ?? []).ToLookup(option => option.Name, option => option.Value);
        var isOpen =
            options[AgaveOption.RpcAddress].Any(address => address is not (AgaveArguments.Loopback or "localhost"))
            && !options.Contains(AgaveOption.PublicRpc);
        var isChecked = !options.Contains("--private-rpc") && !options.Contains("--no-port-check");
        var rpc = Ports("--rpc-port").FirstOrDefault()?.First;
        return new(node, [.. Ports("--dynamic-port-range"), .. Ports("--gossip-port")], isOpen ? rpc : null, isChecked ? rpc : null);

        IEnumerable<PortRange> Ports(string name) =>
            options[name].Select(text => MiscFormats.TryPorts(text, out var ports) ? ports : null).OfType<PortRange>();
    }

    /// <summary>
    /// Warns that the run will start a validator again. This applies to a blank machine, a deleted Node and a Node that the run uncordons.
    /// </summary>
    internal static IEnumerable<string> Warnings(DesiredState desired, ObservedState observed) =>
        from node in desired.NodesInScope
        let mode = observed.Nodes.GetValueOrDefault(node.Name)?.Mode
        where
            mode == NodeMode.Maintenance
            || (
                mode == NodeMode.Configured
                && observed.Cluster.NodeFor(node) is null or { IsCordonedByUs: true }
                && observed.Cluster.Validators.WantedOn(node).Any()
            )
        from validator in Find(node, observed.Cluster.StatefulSets)
        select validator.WarnOfStart(node, isInstalled: mode == NodeMode.Maintenance);

    /// <param name="isInstalled">True if the run installs Talos on the machine, which may then have a new ledger disk.</param>
    internal string WarnOfStart(NodeSpec node, bool isInstalled = true)
    {
        var moment = IsStopped ? $"when you {StopMarks.StartHint(node.Name)}" : "as soon as the node is back";
        var identity = ObeysRecord
            ? ", with the staked identity only if its ledger disk records it as the holder"
            : "; if its identity votes elsewhere by then, first run: "
                + $"kubectl delete statefulset -n {StatefulSet.Namespace} {StatefulSet.Name}";
        var warning = $"the validator of {node.Name} is kept, and starts {moment}{identity}";
        if (!isInstalled || !Votes)
        {
            return warning;
        }

        var newDisk = ObeysRecord
            ? "A new ledger disk has neither that record nor a vote history: the validator then starts as a spare. If no other node "
                + "holds the staked identity, 'slipway up' gives it to this one"
            : "A new ledger disk has no vote history, and under Alpenglow a validator that has voted does not start without one: "
                + "under validators in the spec, 'slipway up' gives it the identity safely";
        return $"{warning}. {newDisk}";
    }
}
