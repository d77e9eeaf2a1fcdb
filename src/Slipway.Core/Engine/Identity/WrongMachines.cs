using System.ComponentModel;
using Slipway.Core.Failures;
using Slipway.Core.Observing;
using Slipway.Core.Planning;

namespace Slipway.Core.Identity;

/// <summary>A machine that is not the one which the spec names tells nothing about the node: of that one nothing was seen.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class WrongMachines
{
    /// <summary>The same observation, in which nodes whose address another machine answers at are unreachable, with the reason.</summary>
    public static ObservedState Exclude(DesiredState desired, ObservedState observed)
    {
        var nodes = observed.Nodes.ToDictionary();
        foreach (var node in desired.Spec.Nodes)
        {
            if (nodes.TryGetValue(node.Name, out var seen) && NodeIdentityCheck.Mismatches(node, seen) is [var mismatch, ..])
            {
                nodes[node.Name] = new NodeObservation
                {
                    Name = node.Name,
                    Mode = NodeMode.Unreachable,
                    Failure = new NodeFailure(
                        FailureReason.WrongNode,
                        $"another machine answers at {node.Address}: expected {mismatch.Mark} {mismatch.Expected}, found {mismatch.Found}"
                    ),
                };
            }
        }

        return observed with
        {
            Nodes = nodes,
        };
    }
}
