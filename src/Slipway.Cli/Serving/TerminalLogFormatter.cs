using System.Globalization;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Logging.Console;
using Slipway.Cli.Output;
using Slipway.MachineConfig.Diagnostics;

namespace Slipway.Cli.Serving;

/// <summary>Formats log entries for a terminal: the time in UTC and the word-wrapped message.</summary>
internal sealed class TerminalLogFormatter(int width, bool color, TimeProvider time) : ConsoleFormatter(JsonLogFormatter.FormatName)
{
    private const string Indent = "    ";

    public override void Write<TState>(in LogEntry<TState> logEntry, IExternalScopeProvider? scopeProvider, TextWriter textWriter)
    {
        var (level, code) = logEntry.LogLevel switch
        {
            >= LogLevel.Error => ("error: ", "\e[31m"),
            LogLevel.Warning => ("warning: ", "\e[33m"),
            _ => ("", ""),
        };
        var now = time.GetUtcNow().ToString("MMM dd HH:mm:ss", CultureInfo.InvariantCulture);
        var message = logEntry.Formatter(logEntry.State, logEntry.Exception) + (logEntry.Exception is { } error ? $": {error}" : "");
        var entry = CommandPrinter.KeepWhole(PlainText.Escape(ConsoleLines.Flatten($"{now} {level}{message}")));
        var text = string.Join($"\n{Indent}", TextWrapping.Wrap(entry, Indent.Length, width));
        textWriter.Write(color && code.Length > 0 ? $"{code}{text}\e[0m\n" : $"{text}\n");
    }
}
