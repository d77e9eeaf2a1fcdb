using System.Net;
using Slipway.Core.Evidence.Answers;
using Slipway.Core.Flows;

namespace Slipway.Core.Evidence;

/// <summary>Picks Cilium's verdict on one TCP connection out of a node's flows.</summary>
internal static class ConnectionVerdict
{
    public static Answer<Flow> NotFound(string command) =>
        new(command, null, "Hubble shows no verdict on this connection") { IsNotFound = true };

    /// <param name="before">
    /// Flows from before the attempt, which are ignored. An earlier pod may have had the same address, and clock skew makes timestamps
    /// unreliable.
    /// </param>
    public static Answer<Flow> Find(Answer<FlowLog> before, Answer<FlowLog> after, IPAddress source, IPEndPoint target)
    {
        if (before.Value is null || after.Value is null)
        {
            return new(after.Command, null, $"Hubble did not respond: {before.Problem ?? after.Problem}");
        }

        var old = before.Value.Flows.Select(flow => (flow.Time, flow.SourcePort)).ToHashSet();
        var verdict = after.Value.Flows.LastOrDefault(flow =>
            !old.Contains((flow.Time, flow.SourcePort))
            && (flow.Source.Address, flow.Destination.Address, flow.Protocol, flow.DestinationPort)
                == ($"{source}", $"{target.Address}", "TCP", target.Port)
            // A forwarded egress flow only shows that the packet left its pod, not that the target node accepted it.
            && (flow.Ingress || flow.Verdict != FlowVerdict.Forwarded)
        );
        return verdict is null ? NotFound(after.Command) : new(after.Command, verdict);
    }
}
