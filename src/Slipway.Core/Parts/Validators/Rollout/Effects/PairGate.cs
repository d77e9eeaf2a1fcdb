using System.Collections.Concurrent;
using Slipway.Core.Reporting;

namespace Slipway.Core.Validators.Effects;

/// <summary>The gate's part for a validator with a spare: one of its two nodes goes down at a time, and not while it votes.</summary>
/// <param name="wipes">The nodes lose their disks, and with them a holder's record.</param>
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
    /// <summary>The node of each validator whose turn it is.</summary>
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

        // However many nodes may go at once: else the identity could move to a spare that is about to be drained.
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

    /// <param name="isHalted">The Solana cluster stands still. The holder then loses no votes, and comes back with the identity.</param>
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
