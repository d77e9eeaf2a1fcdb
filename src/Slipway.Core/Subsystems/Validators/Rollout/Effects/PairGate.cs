using System.Collections.Concurrent;
using Slipway.Core.Reporting;

namespace Slipway.Core.Validators.Effects;

/// <summary>
/// Ensures that only one of a validator's two nodes goes down at a time, and never while that node votes. The validator gate uses this
/// class for validators that have a spare.
/// </summary>
/// <param name="wipes">True if the nodes' disks will be wiped, which also deletes their holder records.</param>
internal sealed class PairGate(
    ClusterSpec spec,
    bool wipes,
    IdentitySwitch identities,
    HolderTrial trial,
    IFacts latest,
    RunLog log,
    RunClock clock
)
{
    /// <summary>For each validator, the node that is currently allowed to go down.</summary>
    private readonly ConcurrentDictionary<string, string> _turns = [];

    public static PairGate For(RunContext run, bool wipes) =>
        new(run.Desired.Spec, wipes, IdentitySwitch.For(run), HolderTrial.For(run), run.Facts, run.Log, run.Clock);

    public async Task<bool> IsHolderAsync(NodeSpec node, CancellationToken cancellationToken) =>
        FindPair(node) is { } validator && await identities.IsHolderAsync(validator, node.Name, cancellationToken);

    public async Task EnterAsync(NodeSpec node, CancellationToken cancellationToken)
    {
        if (FindPair(node) is not { } validator)
        {
            return;
        }

        // This applies regardless of --at-once. Otherwise, the identity could move to a spare that is about to be drained.
        await clock.RetryUntilAsync(
            clock.Options.Drain.RestartWindow.Timeout,
            _ =>
            {
                var other = _turns.GetOrAdd(validator.Name, node.Name);
                if (other != node.Name)
                {
                    log.ReportWait(node, $"waiting until {other} is back", clock.Options.Drain.RestartWindow.Timeout);
                }

                return Task.FromResult(other == node.Name ? null : other);
            },
            other => new SlipwayException(FailureReason.TimedOut, $"{node.Name} was not taken down: {other} is not back")
            {
                Node = node.Name,
            },
            cancellationToken
        );
    }

    /// <param name="isHalted">
    /// True if the Solana cluster has halted. The holder then misses no votes while it is down, so it keeps the identity unless its disk is
    /// wiped.
    /// </param>
    public Task HandOverAsync(NodeSpec node, bool isHalted, CancellationToken cancellationToken) =>
        (wipes || !isHalted) && FindPair(node) is { } validator
            ? identities.MoveAwayAsync(validator, node.Name, cancellationToken)
            : Task.CompletedTask;

    /// <inheritdoc cref="HolderTrial.RunIfDueAsync"/>
    public async Task<bool> RunTrialIfDueAsync(NodeSpec spare, CancellationToken cancellationToken) =>
        FindPair(spare) is { } validator && await trial.RunIfDueAsync(validator, spare, cancellationToken);

    public void Leave(NodeSpec node)
    {
        if (spec.ValidatorOn(node.Name) is { } validator)
        {
            _turns.TryRemove(KeyValuePair.Create(validator.Name, node.Name));
        }
    }

    private ValidatorSpec? FindPair(NodeSpec node) =>
        latest.Cluster.ApiReady && spec.ValidatorOn(node.Name) is { Nodes.Count: 2 } validator ? validator : null;
}
