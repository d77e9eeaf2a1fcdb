using System.Text.Encodings.Web;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Logging.Console;

namespace Slipway.Cli.Serving;

/// <summary>Formats log entries as lines of JSON.</summary>
/// <param name="forJournal">Starts each line with its priority, which systemd's journal reads and removes: sd-daemon(3).</param>
internal sealed class JsonLogFormatter(bool forJournal) : ConsoleFormatter(FormatName)
{
    public const string FormatName = "slipway";

    // The framework's JSON formatter is not public, so it can only be obtained from a service container.
    private static readonly ConsoleFormatter s_json = new ServiceCollection()
        .AddLogging(logging => logging.AddJsonConsole(Configure))
        .BuildServiceProvider()
        .GetServices<ConsoleFormatter>()
        .Single(formatter => formatter.Name == ConsoleFormatterNames.Json);

    public override void Write<TState>(in LogEntry<TState> logEntry, IExternalScopeProvider? scopeProvider, TextWriter textWriter)
    {
        if (forJournal)
        {
            textWriter.Write(
                logEntry.LogLevel switch
                {
                    >= LogLevel.Error => "<3>",
                    LogLevel.Warning => "<4>",
                    _ => "<6>",
                }
            );
        }

        s_json.Write(logEntry, scopeProvider, textWriter);
    }

    private static void Configure(JsonConsoleFormatterOptions json)
    {
        json.TimestampFormat = "O";
        json.UseUtcTimestamp = true;
        // The default encoder escapes the apostrophes around commands for HTML safety.
        json.JsonWriterOptions = new() { Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping };
    }
}
