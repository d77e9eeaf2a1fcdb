namespace Slipway.Core.Rollouts;

/// <summary>
/// One kind of change that a <see cref="Rollout"/> applies to nodes, such as an image upgrade, a config change or a reboot.
/// </summary>
internal interface INodeChanger
{
    /// <summary>
    /// True if the node is a canary: it is changed alone, before the other nodes of its role, because the change may fail.
    /// </summary>
    bool GoesAhead(NodeSpec node, PlannedAction action) => false;

    /// <param name="before">A fresh observation of the node.</param>
    /// <returns>Null when the node does not need the change any more.</returns>
    Task<NodeChange?> BeginAsync(NodeSpec node, PlannedAction action, NodeObservation before, CancellationToken cancellationToken);
}

/// <summary>The steps that change one node, in order. The rollout inserts its own steps, such as the drain, between them.</summary>
internal sealed record NodeChange
{
    /// <summary>Runs before the drain. Steps that are slow or may fail belong here, so that no pods are evicted in vain.</summary>
    public Func<CancellationToken, Task<Takedown>>? Prepare { get; init; }

    /// <summary>Writes the change for the next boot of the drained node.</summary>
    public Func<CancellationToken, Task>? Stage { get; init; }

    /// <summary>Applies the change. Returns when the change is active or the node has started to shut down.</summary>
    public required Func<CancellationToken, Task> Act { get; init; }

    /// <summary>The expected state of the node after its reboot, worded for an error message.</summary>
    public required string Expected { get; init; }

    /// <summary>
    /// True if only <see cref="Check"/> validates the boot. Otherwise the node must come back with all its kernel arguments and extensions.
    /// </summary>
    public bool BootsAnotherSystem { get; init; }

    /// <summary>The advice for a node that does not come back; null for the default advice.</summary>
    public NextStep? IfLost { get; init; }

    /// <summary>Throws if the node has booted without something that the change requires.</summary>
    public Func<NodeObservation, CancellationToken, Task>? Check { get; init; }

    /// <summary>Waits until the changed node is back in service.</summary>
    public Func<CancellationToken, Task>? AwaitServing { get; init; }
}

/// <summary>How a node is drained before its reboot.</summary>
internal enum Takedown
{
    Drain,

    /// <summary>
    /// Talos drains the node itself, as it does for an upgrade up to 1.12. It uncordons only a node that it has cordoned.
    /// </summary>
    DrainsItself,

    /// <summary>The node is already going down, because of a request whose response was lost or another operator's run.</summary>
    UnderWay,
}

/// <summary>
/// Decides when validators may stop. Each rollout has its own gate, which tracks the validators that it has allowed to stop.
/// </summary>
internal interface IValidatorGate
{
    /// <summary>Returns the node's rank, which determines its position in the rollout.</summary>
    Task<ValidatorRank> RankAsync(NodeSpec node, CancellationToken cancellationToken);

    /// <summary>Refuses a node whose validator could not start again after a drain.</summary>
    Task CheckReturnAsync(NodeSpec node, CancellationToken cancellationToken);

    /// <summary>
    /// Waits until the other validators are up and this node's validator is idle. Returns immediately if the node runs no validator.
    /// </summary>
    Task AwaitTurnAsync(NodeSpec node, CancellationToken cancellationToken);

    /// <summary>Blocks identity switches while a validator is being stopped, until the result is disposed.</summary>
    /// <exception cref="SlipwayException">Unsafe: the node has become the identity holder since the gate allowed it to stop.</exception>
    Task<IAsyncDisposable?> BlockSwitchesAsync(NodeSpec node, CancellationToken cancellationToken);

    /// <summary>Waits until a validator that the gate allowed to stop has caught up again, unless it was already down before.</summary>
    Task AwaitCaughtUpAsync(NodeSpec node, CancellationToken cancellationToken);

    /// <summary>
    /// Waits, at the end of a rollout, for the validators that were already down before it. They are awaited last so that they do not delay
    /// the others.
    /// </summary>
    Task AwaitLateAsync(CancellationToken cancellationToken);
}

/// <summary>The order in which a rollout takes validators down.</summary>
internal enum ValidatorRank
{
    /// <summary>A validator that is not running goes first, because it may need this change and others may be waiting for it.</summary>
    Stopped,

    Ordinary,

    /// <summary>
    /// The node with the staked identity goes after its spare, so that the change has been tested and the identity moves only once.
    /// </summary>
    Holder,

    /// <summary>
    /// The validator or the other validator of its pair is down or behind, so it may be long before this validator can be stopped.
    /// </summary>
    Delayed,

    DelayedHolder,
}
