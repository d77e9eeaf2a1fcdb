using Slipway.Core.Planning;
using Slipway.Core.Running;
using Slipway.Core.Spec;

namespace Slipway.Core.Draining.Effects;

/// <summary>How many nodes go down at the same time.</summary>
internal static class MaxUnavailable
{
    private const int Validators = 1;

    private const int Others = 4;

    /// <summary>Takes workers down a few at a time: validators one by one, after all others have shown that it works.</summary>
    /// <param name="work">Returns when the node is back.</param>
    public static async Task ForWorkersAsync(
        IEnumerable<PlannedAction> actions,
        DesiredState desired,
        RunOptions options,
        Func<PlannedAction, CancellationToken, ValueTask> work,
        CancellationToken cancellationToken
    )
    {
        var validators = desired.Spec.Workers.Where(node => node.Client != ValidatorClient.None).Select(node => node.Name).ToHashSet();
        var groups = actions.ToLookup(action => validators.Contains(action.Target));
        await Parallel.ForEachAsync(groups[false], AtMost(options.AtOnce ?? Others, desired, cancellationToken), work);
        await Parallel.ForEachAsync(groups[true], AtMost(options.AtOnce ?? Validators, desired, cancellationToken), work);
    }

    /// <summary>
    /// At most half of the workers, with those that do not answer: what is drained from one must have somewhere to go, or its budget
    /// holds up the next for ever.
    /// </summary>
    private static ParallelOptions AtMost(int nodes, DesiredState desired, CancellationToken cancellationToken)
    {
        var silent = desired.LeftOut.Count(node => desired.Concerns(node.Name));
        return new ParallelOptions
        {
            MaxDegreeOfParallelism = Math.Clamp(
                ((desired.Spec.Workers.Count() + desired.LeftOut.Count(node => node.Role == NodeRole.Worker)) / 2) - silent,
                1,
                nodes
            ),
            CancellationToken = cancellationToken,
        };
    }
}
