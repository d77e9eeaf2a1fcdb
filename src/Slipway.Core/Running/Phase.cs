using Slipway.Core.Planning;

namespace Slipway.Core.Running;

/// <summary>What carries out one phase of <see cref="DayZero"/>. By default it observes, does and verifies nothing.</summary>
internal abstract class Phase
{
    /// <summary>Looks at what the phase's planner judges by.</summary>
    public virtual Task ObserveAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    /// <summary>Does what was planned. Safe to repeat: a run that was cut off anywhere in here is followed by another.</summary>
    public virtual Task ApplyAsync(IReadOnlyList<PlannedAction> actions, CancellationToken cancellationToken) => Task.CompletedTask;

    /// <summary>What must be true before the next phase starts, and how long that may take.</summary>
    public virtual Verification Verify() => Verification.None;
}

public sealed record Verification(IReadOnlyList<Condition> Conditions, TimeSpan Timeout)
{
    public static Verification None { get; } = new([], TimeSpan.Zero);

    /// <summary>What is looked at once all of this is met; null when that is all.</summary>
    public Verification? Then { get; init; }
}
