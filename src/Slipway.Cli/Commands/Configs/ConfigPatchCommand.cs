using System.CommandLine;
using Slipway.Cli.Completion;
using Slipway.Cli.Input;
using Slipway.Cli.Output.Views;
using Slipway.MachineConfig;
using Slipway.MachineConfig.Diagnostics;
using Slipway.MachineConfig.Versions;

namespace Slipway.Cli.Commands.Configs;

internal sealed class ConfigPatchCommand : SlipwayCommand
{
    private readonly FileArgument _base = new("base", "machine config to patch, or - for standard input", [".yaml", ".yml"]);

    private readonly Option<string[]> _patches = new("--patch", "-p", "--config-patch")
    {
        Description = "patch to apply: a file (with or without a leading @) or inline text; repeatable, applied in order",
        HelpName = "@file|text",
        Required = true,
        CompletionSources = { FileCompletions.Source(".yaml", ".yml", ".json") },
    };

    private readonly Option<bool> _once = new("--once")
    {
        Description =
            "skip list items that the config already has (names, addresses, modules, rules …); use it when the "
            + "config may already contain the patch",
    };

    private readonly Option<ReleaseVersion?> _talos = VersionOption.TalosLine(
        "Talos version of the config; fields unknown to it are rejected (default: the newest supported)"
    );

    public ConfigPatchCommand()
        : base("patch", "Apply patches to a machine config and print the result")
    {
        Arguments.Add(_base);
        AddOptions(_patches, _once, _talos);
    }

    public override IReadOnlyList<Example> Examples { get; } =
    [
        new(
            "slipway config patch worker.yaml -p @10-sysctl.yaml -p @20-node.yaml > node.yaml",
            "apply two strategic merge patches in order"
        ),
        new("slipway config patch worker.yaml -p '{\"machine\":{\"network\":{\"hostname\":\"val-1\"}}}'", "inline patch"),
        new("slipway config patch live.yaml --once -p @sans.yaml", "apply a patch again without duplicating list items"),
    ];

    public override async Task<int> ExecuteAsync(CommandContext context, CancellationToken cancellationToken)
    {
        var name = context.Get(_base)!;
        var config = await TextFiles.ReadAsync(context, name, cancellationToken);
        var patches = new List<PatchSource>();
        foreach (var (given, index) in context.Get(_patches)!.Select((given, index) => (given, index)))
        {
            patches.Add(
                FileOf(given) is { } file
                    ? new PatchSource(file, await TextFiles.ReadAsync(context, file, cancellationToken))
                    : new PatchSource($"--patch {index + 1}", given)
            );
        }

        var result = context.Get(_once)
            ? ConfigPatcher.ApplyOnce(name, config, patches, context.Get(_talos))
            : ConfigPatcher.Apply(name, config, patches, context.Get(_talos));
        if (result.Config is null)
        {
            throw new BadInputException(result.Findings);
        }

        DiagnosticsView.Write(context.Output, result.Findings);
        context.Output.Reveal(result.Config);
        return ExitCodes.Ok;
    }

    /// <summary>
    /// Same rule as talosctl: text with a blank, a line break or a leading JSON bracket is a patch, anything else is a file name.
    /// </summary>
    private static string? FileOf(string given) =>
        given.StartsWith('@') ? given[1..]
        : given.Length > 0 && given[0] is not ('[' or '{') && !given.AsSpan().ContainsAny(" \n") ? given
        : null;
}
