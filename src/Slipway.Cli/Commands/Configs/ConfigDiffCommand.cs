using Slipway.Cli.Input;
using Slipway.Cli.Output.Views;
using Slipway.MachineConfig;
using Slipway.MachineConfig.Diagnostics;
using Spectre.Console;

namespace Slipway.Cli.Commands.Configs;

internal sealed class ConfigDiffCommand : SlipwayCommand
{
    private readonly FileArgument _before = new("before", "machine config, or - for standard input", [".yaml", ".yml"]);

    private readonly FileArgument _after = new("after", "machine config to compare with", [".yaml", ".yml"]);

    public ConfigDiffCommand()
        : base("diff", "Compare two machine configs by their meaning to Talos; secrets are masked")
    {
        Arguments.Add(_before);
        Arguments.Add(_after);
    }

    public override IReadOnlyList<Example> Examples { get; } =
    [new("slipway config diff old.yaml new.yaml", "exit code 0 when equal, 2 when different")];

    public override async Task<int> ExecuteAsync(CommandContext context, CancellationToken cancellationToken)
    {
        var before = await ReadAsync(context, context.Get(_before)!, cancellationToken);
        var after = await ReadAsync(context, context.Get(_after)!, cancellationToken);
        var changes = ConfigDiff.Between(before, after);
        context.Output.Write("ConfigDiff", new Differences(changes), console =>
        {
            ChangesView.Write(console, changes);
            if (changes.Count == 0)
            {
                console.WriteLine("No differences.");
            }
        });
        return changes.Count == 0 ? ExitCodes.Ok : ExitCodes.ChangesPending;
    }

    /// <summary>Parses the config once, so that errors name this file.</summary>
    private static async Task<string> ReadAsync(CommandContext context, string name, CancellationToken cancellationToken)
    {
        var text = await TextFiles.ReadAsync(context, name, cancellationToken);
        var result = ConfigPatcher.Apply(name, text, []);
        return result.HasErrors ? throw new BadInputException(result.Findings) : text;
    }

    private sealed record Differences(IReadOnlyList<ConfigChange> Changes);
}
