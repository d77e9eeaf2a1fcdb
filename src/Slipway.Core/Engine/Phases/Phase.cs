using System.ComponentModel;

namespace Slipway.Core.Running;

/// <summary>Executes one phase of <see cref="DayZero"/>. By default it observes, does and verifies nothing.</summary>
internal abstract class Phase
{
    /// <summary>Reads the phase's own objects in Kubernetes, for a run and for 'plan', 'status' and 'serve' alike.</summary>
    public virtual ObjectFacts? Objects => null;

    /// <summary>
    /// Refreshes the facts that earlier phases may have changed, and waits for them. Only a run calls it: a plan has the facts of this
    /// machine, of the nodes and of <see cref="Objects"/>, and no others.
    /// </summary>
    public virtual Task ObserveAsync(CancellationToken cancellationToken) => Objects?.AwaitAsync(cancellationToken) ?? Task.CompletedTask;

    /// <summary>Does what was planned. Safe to repeat: a run that was cut off anywhere in here is followed by another.</summary>
    public virtual Task ApplyAsync(IReadOnlyList<PlannedAction> actions, CancellationToken cancellationToken) => Task.CompletedTask;

    /// <summary>Conditions for starting the next phase, and their timeout.</summary>
    public virtual Verification Verify() => Verification.None;
}

[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record Verification(IReadOnlyList<Condition> Conditions, TimeSpan Timeout)
{
    public static Verification None { get; } = new([], TimeSpan.Zero);

    /// <summary>The next verification, checked once this one is met; null when that is all.</summary>
    public Verification? Then { get; init; }
}
