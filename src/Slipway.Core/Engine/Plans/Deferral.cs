namespace Slipway.Core.Planning;

/// <summary>Lists the nodes whose changes are deferred to a later run, because etcd cannot currently tolerate losing a member.</summary>
/// <param name="Reason">The run does all its other work, and then fails for this reason.</param>
internal sealed record Deferral(IReadOnlyList<string> Nodes, FailureReason Reason, string Cause, NextStep Step)
{
    /// <summary>
    /// True if the phase's action on the target is deferred. Registering a node, uncordoning it and restarting its validator are never
    /// deferred.
    /// </summary>
    public bool Holds(string phase, string target) =>
        Nodes.Contains(target) && phase is not (PhaseIds.Registration or PhaseIds.Uncordon or PhaseIds.ValidatorRestart);

    public override string ToString() => $"the changes of {ShortList.Names([.. Nodes], 5)} have to wait, because {Cause}";
}
