using System.ComponentModel;

namespace Slipway.Core.Ports;

/// <summary>The daemon that makes a run. It may die or lose its leadership at any time, and another daemon then goes on.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public interface ILeader
{
    /// <summary>Differs from that of every other daemon.</summary>
    string Name { get; }

    /// <exception cref="Failures.SlipwayException">Unsafe: the action would take down the node that this daemon runs on.</exception>
    void ThrowIfOwnNodeGoesDown(PlannedAction action);

    /// <summary>Returns when the run's folder is saved for the next leader, and this daemon still leads.</summary>
    /// <exception cref="OperationCanceledException">It no longer leads.</exception>
    Task BeforeEffectAsync(string runFolder);
}
