using Slipway.Cli.Commands;
using Slipway.Core.Ports;
using Slipway.Core.Reporting;

namespace Slipway.Cli.Reporting;

/// <summary>Creates the reporter for --progress. Dispose it before printing anything else.</summary>
internal static class Reporters
{
    public static IReporter For(CommandContext context)
    {
        var output = context.Output;
        var capabilities = output.Screen.Profile.Capabilities;
        return context.Settings.Progress switch
        {
            ProgressMode.None => new NoReporter(),
            ProgressMode.Json => new JsonReporter(output.Stream),
            ProgressMode.Auto when capabilities is { Ansi: true, Interactive: true } => new LiveReporter(
                output.Screen,
                context.Environment.Time
            ),
            _ => new PlainReporter(output.Notes),
        };
    }
}

/// <summary>For --progress none: reports nothing.</summary>
internal sealed class NoReporter : IReporter
{
    public void Report(RunEvent runEvent) { }
}
