using System.ComponentModel;

namespace Slipway.Core.Running;

/// <summary>Executes one phase of <see cref="UpPhases"/>. The default implementations observe, apply and verify nothing.</summary>
internal abstract class Phase
{
    /// <summary>The reader of the phase's Kubernetes objects. It is used by runs and by 'plan', 'status' and 'serve'.</summary>
    public virtual ObjectFacts? Objects => null;

    /// <summary>
    /// Refreshes the facts that earlier phases may have changed, waiting until they can be read. Only a run calls this method. A plan uses
    /// only the local facts, the node facts and <see cref="Objects"/>.
    /// </summary>
    public virtual Task ObserveAsync(CancellationToken cancellationToken) => Objects?.AwaitAsync(cancellationToken) ?? Task.CompletedTask;

    /// <summary>
    /// Applies the planned actions. Must be safe to repeat, because a run can be interrupted at any point and started again.
    /// </summary>
    public virtual Task ApplyAsync(IReadOnlyList<PlannedAction> actions, CancellationToken cancellationToken) => Task.CompletedTask;

    /// <summary>Conditions for starting the next phase, and their timeout.</summary>
    public virtual Verification Verify() => Verification.None;
}

[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record Verification(IReadOnlyList<Condition> Conditions, TimeSpan Timeout)
{
    public static Verification None { get; } = new([], TimeSpan.Zero);

    /// <summary>The verification that runs after this one has passed; null if this is the last.</summary>
    public Verification? Then { get; init; }
}
