using System.ComponentModel;

namespace Slipway.Core.Running;

/// <summary>Runs the same task on several nodes concurrently, and reports every node on which it fails.</summary>
internal static class NodeTasks
{
    /// <exception cref="SlipwayException">The failure of the node that comes first in the spec; its message names the others.</exception>
    public static async Task WhenAllAsync(IReadOnlyList<NodeSpec> nodes, Func<NodeSpec, Task> work)
    {
        var tasks = nodes.Select(work).ToList();
        try
        {
            await Task.WhenAll(tasks);
        }
        catch (SlipwayException) when (tasks.Count(task => task.IsFaulted) > 1)
        {
            throw FirstFailure(nodes, tasks);
        }
    }

    private static Exception FirstFailure(IReadOnlyList<NodeSpec> nodes, List<Task> tasks)
    {
        var failed = nodes.Zip(tasks).Where(pair => pair.Second.IsFaulted).ToList();
        if (failed[0].Second.Exception!.InnerException is not SlipwayException first)
        {
            return failed[0].Second.Exception!.InnerException!;
        }

        var others = failed.Skip(1).Select(pair => pair.First.Name).ToList();
        var named = ShortList.Names(others, 5);
        return new SlipwayException(first.Reason, $"{first.Message}; the same phase failed on {named}", first)
        {
            Node = first.Node,
            Expected = first.Expected,
            DisplayText = first.DisplayText,
            Found = first.Found,
            Step = first.Step,
        };
    }
}

/// <summary>Runs requests with limited concurrency, because each response uses memory and each node needs a connection.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class InParallel
{
    public const int AtOnce = 8;

    /// <returns>The results, in the order of <paramref name="items"/>.</returns>
    public static async Task<TResult[]> SelectAsync<T, TResult>(
        IReadOnlyList<T> items,
        Func<T, CancellationToken, Task<TResult>> work,
        CancellationToken cancellationToken,
        int atOnce = AtOnce
    )
    {
        var results = new TResult[items.Count];
        var parallel = new ParallelOptions { MaxDegreeOfParallelism = atOnce, CancellationToken = cancellationToken };
        await Parallel.ForAsync(0, items.Count, parallel, async (index, token) => results[index] = await work(items[index], token));
        return results;
    }
}
