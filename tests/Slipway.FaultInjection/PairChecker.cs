using Slipway.FaultInjection.Simulation;

namespace Slipway.FaultInjection;

/// <summary>
/// Judges what Slipway does to a pair by invariants 6 and 7, from the clients as they really are. The simulated ledgers judge
/// invariant 5: they report two holders, and a start from a stale vote history.
/// </summary>
internal sealed class PairChecker(ScenarioLog story)
{
    /// <summary>A real client panicked when it got the identity two slots before it was leader.</summary>
    private const int PanicSlots = 4;

    /// <summary>This leaves time for a client to start again, and is far less than a pod's grace period.</summary>
    private static readonly TimeSpan s_rescue = TimeSpan.FromMinutes(3);

    /// <summary>Invariant 6: a client that works is stopped only for a pod that can start.</summary>
    public void JudgeStop(PairClient client, string? obstacle)
    {
        story.Detail($"its pod is deleted: {client.Machine}");
        if (client is { KeepsUp: true, Trouble: Trouble.None } && obstacle is not null)
        {
            story.Fault($"invariant 6: the validator of {client.Machine} is stopped for a pod that cannot start: {obstacle}");
        }
    }

    /// <summary>Invariant 6: a holder that works gets its own image back if its pod is recreated.</summary>
    /// <param name="next">Null if the change of its StatefulSet leaves the image alone.</param>
    public void JudgeTemplate(PairClient holder, string? running, string? next)
    {
        if (next is not null && next != running)
        {
            story.Fault($"invariant 6: the StatefulSet of {holder.Machine} gets {next} while that node votes with {running}");
        }
    }

    /// <summary>Invariant 6: a holder that works lets go only for a client that keeps up, and between its leader slots.</summary>
    public void JudgeRelease(PairClient holder, long slot, PairClient? successor)
    {
        if (successor?.KeepsUp != true)
        {
            story.Fault($"invariant 6: {holder.Machine} lets go of the identity, and the other node has not caught up");
        }

        if (Chain.LeadsWithin(slot, 2 * PanicSlots))
        {
            story.Fault($"{holder.Machine} lets go of the identity at its leader slots");
        }
    }

    public void JudgeTake(PairClient client, long slot, bool lacksBlock)
    {
        if (Chain.LeadsWithin(slot, PanicSlots))
        {
            story.Fault($"{client.Machine} takes the identity at its leader slots, and panics");
        }
        else if (lacksBlock)
        {
            story.Fault($"{client.Machine} takes the identity without its last block, and stands for ever");
        }
    }

    /// <summary>Invariant 7: after one command, and soon, a holder votes and keeps up.</summary>
    public void JudgeWayOut(string operation, PairClient? voter, TimeSpan took)
    {
        if (voter is null)
        {
            story.Fault($"invariant 7: no holder works after '{operation}'");
        }
        else if (took > s_rescue)
        {
            story.Fault($"invariant 7: '{operation}' takes {took.TotalSeconds:0} s");
        }
        else
        {
            story.Successes.Add(operation);
        }
    }
}
