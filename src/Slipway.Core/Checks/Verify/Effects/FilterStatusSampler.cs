using Slipway.Core.Evidence.Answers;
using Slipway.Core.Filter;
using Slipway.Core.Timing;

namespace Slipway.Core.Evidence.Effects;

/// <summary>
/// Samples the filters' status files twice, to show whether their counters increase. Agents write the file every few seconds, so callers
/// should do other work between the samples.
/// </summary>
internal sealed class FilterStatusSampler(ITalosFleet fleet, TimeProvider time)
{
    private const string Command = $"talosctl read {FilterExtension.StatusFile}";

    /// <summary>An agent that misses this many writes is considered stopped.</summary>
    private const int MaxMissedWrites = 3;

    private Moment _began = new(time);
    private IReadOnlyList<(NodeSpec Node, Answer<IReadOnlyList<FilterStatus>> First)> _begun = [];

    /// <summary>Takes the first sample of each node.</summary>
    public async Task BeginAsync(IReadOnlyList<NodeSpec> nodes, CancellationToken cancellationToken)
    {
        _begun = await InParallel.SelectAsync(nodes, async (node, token) => (node, await ReadAsync(node, token)), cancellationToken);
        _began = new(time);
    }

    /// <summary>Waits for a newer status of each node, and returns the samples by node name.</summary>
    public async Task<IReadOnlyDictionary<string, Answer<IReadOnlyList<FilterStatus>>>> EndAsync(CancellationToken cancellationToken)
    {
        var both = await InParallel.SelectAsync(_begun, (pair, token) => EndAsync(pair.Node, pair.First, token), cancellationToken);
        return _begun.Zip(both).ToDictionary(pair => pair.First.Node.Name, pair => pair.Second, StringComparer.Ordinal);
    }

    private async Task<Answer<IReadOnlyList<FilterStatus>>> EndAsync(
        NodeSpec node,
        Answer<IReadOnlyList<FilterStatus>> begun,
        CancellationToken cancellationToken
    )
    {
        if (begun.Value is not [var first])
        {
            return begun;
        }

        var period = TimeSpan.FromSeconds(Math.Clamp(first.EverySeconds, 1, 30));
        await foreach (var _ in time.AttemptsAsync((period * MaxMissedWrites) - _began.Age, period, cancellationToken))
        {
            if ((await ReadAsync(node, cancellationToken)).Value is [var next] && next.WrittenAt > first.WrittenAt)
            {
                return begun with { Value = [first, next] };
            }
        }

        return begun;
    }

    private async Task<Answer<IReadOnlyList<FilterStatus>>> ReadAsync(NodeSpec node, CancellationToken cancellationToken)
    {
        try
        {
            var files = await fleet.Node(node).ReadFilesAsync([FilterExtension.StatusFile], cancellationToken);
            var file = files[FilterExtension.StatusFile];
            if (file.Text is not { } text)
            {
                return new(Command, null, file.Problem ?? "the filter's agent has written nothing: it does not run");
            }

            return Answer.Read<IReadOnlyList<FilterStatus>>(Command, text, json => FilterStatus.Read(json) is { } status ? [status] : null);
        }
        catch (SlipwayException error)
        {
            return new(Command, null, error.Message);
        }
    }
}
