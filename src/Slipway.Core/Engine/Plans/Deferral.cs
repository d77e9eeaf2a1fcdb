namespace Slipway.Core.Planning;

/// <summary>A deferral names the nodes whose changes wait for a later run, because etcd can spare no member now.</summary>
/// <param name="Reason">The run does all its other work, and then fails for this reason.</param>
internal sealed record Deferral(IReadOnlyList<string> Nodes, FailureReason Reason, string Cause, NextStep Step)
{
    /// <summary>True for an action that waits. A deferred node still gets what leaves its system and its settings as they are.</summary>
    public bool Holds(string phase, string target) =>
        Nodes.Contains(target) && phase is not (PhaseIds.Registration or PhaseIds.Uncordon or PhaseIds.ValidatorRestart);

    public override string ToString() => $"the changes of {ShortList.Names([.. Nodes], 5)} have to wait, because {Cause}";
}
