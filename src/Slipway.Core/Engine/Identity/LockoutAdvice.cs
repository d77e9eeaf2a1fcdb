namespace Slipway.Core.Observing;

/// <summary>
/// Adds advice for an operator who may be locked out. A cluster that drops the operator's packets looks the same as one whose machines are
/// all off.
/// </summary>
internal static class LockoutAdvice
{
    /// <summary>
    /// If neither the Kubernetes API nor any node responds, prepends advice to check this computer's network access to
    /// <paramref name="step"/>, the suggested fix for an unreachable node. Otherwise returns the step unchanged.
    /// </summary>
    public static NextStep AddChecks(NextStep step, ClusterSpec spec, ObservedState observed)
    {
        if (observed.Cluster.ApiReady || !observed.Nodes.Values.All(node => node.IsSilent))
        {
            return step;
        }

        const string Check = "no node responds, so first check this computer's network, VPN and proxy";
        var filtersIngress = spec.Policies is { Enabled: true, Audit: false } or { HostFirewall: true };
        if (!filtersIngress || spec.Network.OperatorCidrs.Count == 0)
        {
            return step.After(Check);
        }

        return step.After(
            $"{Check}, and that its address is still in network.operatorCIDRs ({string.Join(", ", spec.Network.OperatorCidrs)}): "
                + "see docs/how-to/regain-access.md"
        );
    }
}
