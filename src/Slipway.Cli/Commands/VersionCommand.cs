using System.Runtime.InteropServices;
using Spectre.Console;

namespace Slipway.Cli.Commands;

internal sealed class VersionCommand() : SlipwayCommand("version", "Print Slipway's version, runtime, platform and file format")
{
    public override IReadOnlyList<Example> Examples { get; } =
    [new("slipway version", "print the version"), new("slipway version -o json", "print JSON for a script")];

    public override Task<int> ExecuteAsync(CommandContext context, CancellationToken cancellationToken)
    {
        var info = new VersionInfo(BuildInfo.Version, RuntimeInformation.FrameworkDescription, RuntimeInformation.RuntimeIdentifier);
        context.Output.Write("Version", info, console =>
        {
            console.WriteLine($"slipway {info.Version} ({info.Runtime}, {info.Platform})");

            // Scripts expect exactly one line.
            if (console.Profile.Out.IsTerminal)
            {
                console.WriteLine($"format {info.Format}");
            }
        });
        return Task.FromResult(ExitCodes.Ok);
    }

    internal sealed record VersionInfo(string Version, string Runtime, string Platform)
    {
        public int Format { get; } = BuildInfo.Format;
    }
}
