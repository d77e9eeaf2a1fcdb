namespace Slipway.Core.Running;

/// <summary>Describes an operator's run to the daemon, so that the daemon does not undo it.</summary>
/// <param name="Command">The command's name, such as <c>rollback</c>.</param>
internal sealed record OperatorRunInfo(string Command)
{
    /// <summary>True if the run applies the operator's spec, which may be newer than the daemon's.</summary>
    public bool AppliesSpec { get; init; }

    /// <summary>True if the run deliberately leaves the cluster in a state that no spec describes.</summary>
    public bool LeavesSpec { get; init; }

    /// <summary>The commands that this run undoes. The holds that those commands put on the daemon are cleared.</summary>
    public IReadOnlyList<string> Undoes { get; init; } = [];
}
