using System.ComponentModel;

namespace Slipway.Core.Identity;

/// <summary>A machine that is not taken for the node tells nothing about the node: of that one nothing was seen.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class WrongMachines
{
    /// <summary>
    /// The same observation, in which a node is unreachable, with the reason, if another machine answers at its address, or a wiped one
    /// that nobody has confirmed.
    /// </summary>
    public static ObservedState Exclude(DesiredState desired, ObservedState observed)
    {
        var nodes = observed.Nodes.ToDictionary();
        foreach (var condition in NodeCondition.DecideAll(desired, observed).Where(condition => condition.IsMissing))
        {
            var name = condition.Node.Name;
            var machine = observed.Nodes[condition.Node.Name].Machine;
            var isWiped = condition.State == NodeState.Wiped;
            if (isWiped || (condition.State != NodeState.New && machine.Mode != NodeMode.Unreachable))
            {
                nodes[name] = new NodeObservation
                {
                    Name = name,
                    Mode = NodeMode.Unreachable,
                    Failure = new NodeFailure(isWiped ? FailureReason.UntrustedPeer : FailureReason.WrongNode, condition.Problem!),
                    Fingerprint = isWiped ? machine.Fingerprint : null,
                    Unconfirmed = machine,
                };
            }
        }

        return observed with
        {
            Nodes = nodes,
        };
    }
}
