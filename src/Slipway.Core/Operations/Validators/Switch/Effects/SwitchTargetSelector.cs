using Slipway.Core.Files;
using Slipway.Core.Journal;
using Slipway.Core.Validators;
using Slipway.Core.Validators.Effects;

namespace Slipway.Core.Operating;

/// <summary>Chooses the target of a switch without --to: the target of a killed switch, or else the best spare.</summary>
internal sealed class SwitchTargetSelector(
    ValidatorSpec validator,
    PairAccess pairs,
    SwitchWaits waits,
    SwitchHistory history,
    StateFolder folder,
    TimeProvider time
)
{
    /// <summary>The file in a switch's journal folder that names the validator and the target.</summary>
    private const string TargetFile = "switch-target";

    /// <summary>Stores the target for <see cref="FindUnfinished"/>.</summary>
    public static void Remember(EffectRecorder effects, SwitchRequest request) =>
        effects.Keep(TargetFile, $"{request.Validator.Name} {request.Target}");

    public async Task<string> ChooseAsync(PairObservation pair, CancellationToken cancellationToken)
    {
        var unfinished = FindUnfinished();
        var best = Handover.ChooseTarget(pair, validator.Nodes);
        var preferred = unfinished ?? best;
        if (pair.Rival is not null)
        {
            return best;
        }

        if (pair.Voter is null && pair.On(preferred) is { IsOutOfReach: true })
        {
            return best;
        }

        if (await FindHungHolderAsync(pair, preferred, cancellationToken) is { } hung)
        {
            return hung;
        }

        if (unfinished is not null && await IsFailedFailoverTargetAsync(pair, unfinished, cancellationToken))
        {
            return best;
        }

        return preferred;
    }

    /// <summary>
    /// Returns the target of the last run if that run was a switch of this validator and was killed. Repeating the command must use the
    /// same target, or it could move the identity back.
    /// </summary>
    public string? FindUnfinished()
    {
        var lastRun = JournalReader.Runs(folder, time.GetUtcNow()).LastOrDefault(other => !JournalReader.IsFailover(other));
        if (lastRun is null)
        {
            return null;
        }

        var file = Path.Combine(lastRun, TargetFile);
        if (!File.Exists(file) || JournalReader.Read(lastRun).Finished)
        {
            return null;
        }

        if (RegularFile.ReadText(file).Split(' ') is not [var name, var node])
        {
            return null;
        }

        return name == validator.Name && validator.Nodes.Contains(node) ? node : null;
    }

    /// <summary>Checks whether an unresolved failover made this node the holder, and the node does not vote.</summary>
    private async Task<bool> IsFailedFailoverTargetAsync(PairObservation pair, string node, CancellationToken cancellationToken)
    {
        if (pair.Voter?.Node != node)
        {
            return false;
        }

        var last = await history.FindLastAsync(validator, cancellationToken);
        if (last is null || !last.IsOpenFailoverTo(node))
        {
            return false;
        }

        try
        {
            // The failover may still be running, and its first vote takes a few seconds.
            await waits.AwaitVotesAsync(pair, node, failsFast: true, cancellationToken);
            return false;
        }
        catch (SlipwayException error) when (error.Kind is SwitchFault.CannotVote)
        {
            return true;
        }
    }

    /// <summary>
    /// Returns the holder if it hangs while the spare is not ready. The switch then restarts the holder, and the first node to catch up
    /// gets the identity.
    /// </summary>
    private async Task<string?> FindHungHolderAsync(PairObservation pair, string spare, CancellationToken cancellationToken)
    {
        if (pair.Voter is not null || pair.Recorded is not { } holder || holder.Node == spare)
        {
            return null;
        }

        var respondsExceptForRpc = holder.Problem is null && holder.Identity is null;
        if (!respondsExceptForRpc || await IsReadyAsync(pair, spare, cancellationToken))
        {
            return null;
        }

        var status = await pairs.FindRpc(pair, holder.Node).IdentifyAsync(cancellationToken);
        return status.Hangs ? holder.Node : null;
    }

    private async Task<bool> IsReadyAsync(PairObservation pair, string node, CancellationToken cancellationToken) =>
        pair.On(node) is { Identity: not null } member && await pairs.IsReadyAsync(pair, member, cancellationToken);
}
