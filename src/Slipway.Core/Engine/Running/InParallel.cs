namespace Slipway.Core.Running;

/// <summary>Asks many at a time, but not all: each answer takes memory, and each node a connection.</summary>
public static class InParallel
{
    public const int AtOnce = 8;

    /// <returns>In the order of <paramref name="items"/>.</returns>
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
