using System.Runtime.InteropServices;

namespace Slipway.Cli.Commands;

internal sealed class VersionCommand() : SlipwayCommand("version", "Print Slipway's version, runtime and platform")
{
    public override IReadOnlyList<Example> Examples { get; } =
    [new("slipway version", "print the version on one line"), new("slipway version -o json", "print JSON for a script")];

    public override Task<int> ExecuteAsync(CommandContext context, CancellationToken cancellationToken)
    {
        var info = new VersionInfo(BuildInfo.Version, RuntimeInformation.FrameworkDescription, RuntimeInformation.RuntimeIdentifier);
        context.Output.Write("Version", info, $"slipway {info.Version} ({info.Runtime}, {info.Platform})");
        return Task.FromResult(ExitCodes.Ok);
    }

    internal sealed record VersionInfo(string Version, string Runtime, string Platform);
}
