using System.ComponentModel;

namespace Slipway.Core.Identity;

/// <summary>Hides the observations of machines that are not the expected node, because they say nothing about that node.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class WrongMachines
{
    /// <summary>
    /// Returns a copy in which a node is marked unreachable, with the reason, if another machine or an unconfirmed wiped machine responds
    /// at its address.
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
