namespace Slipway.Core.Running;

/// <summary>What the daemon has to know of an operator's run, so that it does not undo it.</summary>
/// <param name="Command">Such as <c>rollback</c>.</param>
internal sealed record OperatorWork(string Command)
{
    /// <summary>True when the run takes the cluster to the operator's spec, which may be newer than the daemon's.</summary>
    public bool AppliesSpec { get; init; }

    /// <summary>True when the cluster differs from every spec afterwards, on purpose.</summary>
    public bool LeavesSpec { get; init; }

    /// <summary>The commands whose work it undoes, so that they no longer hold the daemon.</summary>
    public IReadOnlyList<string> Undoes { get; init; } = [];
}
