using System.ComponentModel;

namespace Slipway.Core.Ports;

/// <summary>
/// The daemon that is the elected leader and executes a run. It may die or lose its leadership at any time, and another daemon then takes
/// over.
/// </summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public interface ILeader
{
    /// <summary>A name that is unique among all daemons.</summary>
    string Name { get; }

    /// <exception cref="Failures.SlipwayException">Unsafe: the action would take down the node that this daemon runs on.</exception>
    void ThrowIfOwnNodeGoesDown(PlannedAction action);

    /// <summary>Saves the run's directory for the next leader, and verifies that this daemon is still the leader.</summary>
    /// <exception cref="OperationCanceledException">This daemon is no longer the leader.</exception>
    Task BeforeEffectAsync(string runFolder);
}
