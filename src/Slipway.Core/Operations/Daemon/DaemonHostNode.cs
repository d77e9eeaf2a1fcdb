namespace Slipway.Core.Daemon;

/// <summary>The node that a daemon runs on, which that daemon must not take down.</summary>
/// <param name="runsOn">Names and addresses of that node; empty on a machine outside the cluster.</param>
internal sealed class DaemonHostNode(ClusterSpec spec, IReadOnlyList<string> runsOn)
{
    public bool IsKnown => spec.Nodes.Any(IsOwn);

    /// <summary>Returns why the action is left to another daemon; null if this daemon may perform it.</summary>
    /// <param name="standby">The daemon that could take over; null for none.</param>
    public string? FindHold(PlannedAction action, string? standby)
    {
        // An install needs no hold, because no pod runs on a blank machine.
        if (runsOn.Count == 0 || action is not { Cost: ActionCost.Reboot or ActionCost.Upgrade, Node: { } name })
        {
            return null;
        }

        if (!IsKnown)
        {
            return $"this daemon runs on {string.Join(", ", runsOn)}, and no node of the spec has that name or address: it may be {name}";
        }

        if (!spec.Nodes.Any(node => node.Name == name && IsOwn(node)))
        {
            return null;
        }

        return standby is not null
            ? $"this daemon runs on {name}; it hands over to {standby}, which makes the change"
            : $"this daemon runs on {name}, and no other daemon is ready to take over; start one on another node, or run 'slipway up'";
    }

    private bool IsOwn(NodeSpec node) =>
        runsOn.Any(text => text == node.Name || text == node.Address || spec.NodesWith(text).Contains(node));
}
