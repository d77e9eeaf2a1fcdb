using Slipway.Core.Planning;

namespace Slipway.Core.Running;

/// <summary>Executes one phase of <see cref="DayZero"/>. By default it observes, does and verifies nothing.</summary>
internal abstract class Phase
{
    /// <summary>Looks at what the phase's planner judges by.</summary>
    public virtual Task ObserveAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    /// <summary>Does what was planned. Safe to repeat: a run that was cut off anywhere in here is followed by another.</summary>
    public virtual Task ApplyAsync(IReadOnlyList<PlannedAction> actions, CancellationToken cancellationToken) => Task.CompletedTask;

    /// <summary>Conditions for starting the next phase, and their timeout.</summary>
    public virtual Verification Verify() => Verification.None;
}

public sealed record Verification(IReadOnlyList<Condition> Conditions, TimeSpan Timeout)
{
    public static Verification None { get; } = new([], TimeSpan.Zero);

    /// <summary>The next verification, checked once this one is met; null when that is all.</summary>
    public Verification? Then { get; init; }
}
