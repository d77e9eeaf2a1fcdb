using Microsoft.Extensions.Logging;
using Slipway.Cli.Output;
using Slipway.MachineConfig.Diagnostics;

namespace Slipway.Cli.Serving;

/// <summary>
/// Logs each warning about the spec when it first appears, however often the daemon reloads the spec. Of an error that the daemon
/// tolerates, it logs only the location.
/// </summary>
internal sealed partial class SpecWarningLog(Redactor redactor, ILogger<SpecWarningLog> logger)
{
    private readonly ILogger _logger = logger;

    private HashSet<Diagnostic> _known = [];

    /// <param name="warnings">All warnings about the spec that was just loaded. The redactor must already know its secrets.</param>
    public void Update(IReadOnlyList<Diagnostic> warnings)
    {
        foreach (var warning in warnings.Where(warning => !_known.Contains(WithoutPosition(warning))))
        {
            var isError = warning.AsWarning().IsToleratedError;
            LogWarning(redactor.Redact($"{(isError ? DaemonSessions.WithoutText(warning) : warning)}"));
        }

        _known = [.. warnings.Select(WithoutPosition)];
    }

    /// <summary>An edit elsewhere in the file moves a warning, but does not make it new.</summary>
    private static Diagnostic WithoutPosition(Diagnostic warning) => warning with { Line = 0, Column = 0 };

    [LoggerMessage(Level = LogLevel.Warning, Message = "{Warning}")]
    private partial void LogWarning(string warning);
}
