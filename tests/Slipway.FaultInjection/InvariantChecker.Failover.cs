namespace Slipway.FaultInjection;

internal sealed partial class InvariantChecker
{
    /// <summary>The calls come from a daemon that watches the votes, so no person has asked for them.</summary>
    public bool JudgesFailovers { get; init; }

    /// <summary>A failover never takes the identity from a holder that votes and keeps up.</summary>
    public void JudgeDisplacement(string deed, string node)
    {
        if (!JudgesFailovers)
        {
            return;
        }

        site.Settle();
        if (site.Pair!.Voter?.Node == node)
        {
            story.Fault($"the daemon {deed} {node}, which votes and keeps up");
        }
    }
}
