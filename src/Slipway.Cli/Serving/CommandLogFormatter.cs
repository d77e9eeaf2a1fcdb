using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Logging.Console;
using Slipway.Cli.Output;

namespace Slipway.Cli.Serving;

/// <summary>
/// Adds this cluster's options to the suggested commands in a log entry's message and fields, then passes the entry to another formatter.
/// </summary>
internal sealed class CommandLogFormatter(ConsoleFormatter inner, CommandPrinter commands) : ConsoleFormatter(inner.Name)
{
    public override void Write<TState>(in LogEntry<TState> logEntry, IExternalScopeProvider? scopeProvider, TextWriter textWriter)
    {
        var message = commands.Complete(logEntry.Formatter(logEntry.State, logEntry.Exception));
        var state = new State(message);
        foreach (var (name, value) in logEntry.State as IEnumerable<KeyValuePair<string, object?>> ?? [])
        {
            state.Add(new(name, value is string text ? commands.Complete(text) : value));
        }

        var entry = new LogEntry<State>(logEntry.LogLevel, logEntry.Category, logEntry.EventId, state, logEntry.Exception, (_, _) =>
            message
        );
        inner.Write(entry, scopeProvider, textWriter);
    }

    /// <summary>A log entry's state with its fields and its message text, because the JSON formatter reads both.</summary>
    private sealed class State(string message) : List<KeyValuePair<string, object?>>
    {
        public override string ToString() => message;
    }
}
