using Slipway.Core.Failures;

namespace Slipway.Core.Probes.Effects;

/// <summary>The file slipway-probe on this machine. Publishing slipway puts it beside slipway.</summary>
public static class ProbeProgram
{
    private const string Name = "slipway-probe";

    /// <summary>Names the file where it lies elsewhere.</summary>
    private const string Variable = "SLIPWAY_PROBE";

    /// <exception cref="SlipwayException">It is not there.</exception>
    public static async Task<byte[]> ReadAsync(CancellationToken cancellationToken)
    {
        var file = Environment.GetEnvironmentVariable(Variable) is { Length: > 0 } given
            ? given
            : Path.Combine(AppContext.BaseDirectory, Name);
        try
        {
            return await File.ReadAllBytesAsync(file, cancellationToken);
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            throw new SlipwayException(FailureReason.LocalState, $"slipway-probe, which runs in pods, cannot be read from {file}", error)
            {
                Found = error.Message,
                Hint = $"install clang and lld and publish slipway again, or set {Variable} to the file",
            };
        }
    }
}
