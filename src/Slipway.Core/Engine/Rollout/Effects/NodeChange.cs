namespace Slipway.Core.Rollouts;

/// <summary>One kind of change that a <see cref="Rollout"/> brings to nodes: an image, a config, a plain reboot.</summary>
internal interface INodeChanger
{
    /// <summary>True for a node that takes the change alone, before the others of its role: the change may fail there.</summary>
    bool GoesAhead(NodeSpec node, PlannedAction action) => false;

    /// <param name="before">The node, seen a moment ago.</param>
    /// <returns>Null when the node does not need the change any more.</returns>
    Task<NodeChange?> BeginAsync(NodeSpec node, PlannedAction action, NodeObservation before, CancellationToken cancellationToken);
}

/// <summary>The steps that change one node, in their order. The rollout puts its own between them.</summary>
internal sealed record NodeChange
{
    /// <summary>Runs while the node still serves. Slow steps and those that may fail belong here: no pod is moved for them.</summary>
    public Func<CancellationToken, Task<Takedown>>? Prepare { get; init; }

    /// <summary>Writes the change for the next boot of the drained node.</summary>
    public Func<CancellationToken, Task>? Stage { get; init; }

    /// <summary>Returns when the change is in force, or the node is on its way down.</summary>
    public required Func<CancellationToken, Task> Act { get; init; }

    /// <summary>The node after its reboot, as it reads in an error.</summary>
    public required string Expected { get; init; }

    /// <summary>True where <see cref="Check"/> alone judges the boot. Otherwise the node must come back with all that it had.</summary>
    public bool BootsAnotherSystem { get; init; }

    /// <summary>The advice for a node that does not come back; null for the usual one.</summary>
    public NextStep? IfLost { get; init; }

    /// <summary>Throws when the node has booted without something that was wanted.</summary>
    public Func<NodeObservation, CancellationToken, Task>? Check { get; init; }

    /// <summary>Returns when the node serves with the change.</summary>
    public Func<CancellationToken, Task>? AwaitServing { get; init; }
}

/// <summary>How a node gets to its reboot.</summary>
internal enum Takedown
{
    Drain,

    /// <summary>Talos up to 1.12 drains a node for its upgrade. It uncordons only what it has cordoned itself.</summary>
    DrainsItself,

    /// <summary>A request whose answer was lost, or another operator's run, has sent it down already.</summary>
    UnderWay,
}

/// <summary>Decides when validators may stop. One gate serves one rollout, and knows whom it has let through.</summary>
internal interface IValidatorGate
{
    /// <summary>This method finds the node's place in the order of a rollout.</summary>
    Task<ValidatorRank> RankAsync(NodeSpec node, CancellationToken cancellationToken);

    /// <summary>Refuses a node whose validator could not start again after a drain.</summary>
    Task CheckReturnAsync(NodeSpec node, CancellationToken cancellationToken);

    /// <summary>Returns when the other validators are up and this node's is idle; at once where none runs.</summary>
    Task AwaitTurnAsync(NodeSpec node, CancellationToken cancellationToken);

    /// <summary>This method keeps switches away until its result is disposed, while a validator is told to stop.</summary>
    /// <exception cref="SlipwayException">Unsafe: the node has become the holder since it was let through.</exception>
    Task<IAsyncDisposable?> BlockSwitchesAsync(NodeSpec node, CancellationToken cancellationToken);

    /// <summary>Returns when a validator that was let through has caught up again, unless it was down before.</summary>
    Task AwaitCaughtUpAsync(NodeSpec node, CancellationToken cancellationToken);

    /// <summary>This wait ends a rollout. It is for the validators that were down before, and so must not hold up the others.</summary>
    Task AwaitLateAsync(CancellationToken cancellationToken);
}

/// <summary>Validators go down in this order.</summary>
internal enum ValidatorRank
{
    /// <summary>It may need this very change, and others may wait for it.</summary>
    Stopped,

    Ordinary,

    /// <summary>Its spare has shown by then that the change works, and the identity moves only once.</summary>
    Holder,

    /// <summary>It or its partner is down or behind, so its wait may be long.</summary>
    Delayed,

    DelayedHolder,
}
