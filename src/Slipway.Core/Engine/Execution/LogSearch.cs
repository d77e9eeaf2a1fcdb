namespace Slipway.Core.Running;

/// <summary>
/// Searches a node's log for the cause of a failure. If the log cannot be read in time, the search returns what it has found instead of
/// throwing.
/// </summary>
internal static class LogSearch
{
    private const int LastLines = 5000;

    private static readonly TimeSpan s_deadline = TimeSpan.FromSeconds(10);

    /// <param name="service">Null for the kernel.</param>
    /// <param name="find">Extracts the cause from a line; returns null if the line has none.</param>
    /// <returns>The causes, oldest first.</returns>
    public static async Task<List<string>> FindAsync(
        ITalosNode node,
        string? service,
        Func<string, string?> find,
        CancellationToken cancellationToken
    )
    {
        using var deadline = new CancellationTokenSource(s_deadline, TimeProvider.System);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken, deadline.Token);
        List<string> causes = [];
        try
        {
            await foreach (var cause in node.LogAsync(service, LastLines, follow: false, either.Token).Select(find).OfType<string>())
            {
                causes.Add(cause);
            }
        }
        catch (Exception error) when (error is SlipwayException or OperationCanceledException)
        {
            cancellationToken.ThrowIfCancellationRequested();
        }

        return causes;
    }
}
