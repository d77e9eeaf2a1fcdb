namespace Slipway.Xdp.Loading;

/// <summary>Extracts the useful part of the verifier's log: its end.</summary>
internal static class VerifierLog
{
    private const int Lines = 10;

    /// <summary>Returns the last non-empty lines, without the statistics that follow the error.</summary>
    public static IReadOnlyList<string> Tail(string log)
    {
        ArgumentNullException.ThrowIfNull(log);
        return
        [
            .. log.Split('\n', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries)
                .Where(line =>
                    !line.StartsWith("processed ", StringComparison.Ordinal)
                    && !line.StartsWith("verification time", StringComparison.Ordinal)
                )
                .TakeLast(Lines),
        ];
    }
}
