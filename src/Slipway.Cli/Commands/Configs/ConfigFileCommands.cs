using System.CommandLine;
using Slipway.Cli.Completion;
using Slipway.Cli.Input;
using Slipway.Cli.Output.Views;
using Slipway.MachineConfig;
using Slipway.MachineConfig.Diagnostics;
using Slipway.MachineConfig.Versions;
using Slipway.MachineConfig.Yaml;
using Spectre.Console;

namespace Slipway.Cli.Commands.Configs;

internal sealed class ConfigValidateCommand : SlipwayCommand
{
    private readonly FileArgument _config = new("config", "machine config, or - for standard input", [".yaml", ".yml"]);

    private readonly Option<ReleaseVersion?> _talos = VersionOption.TalosLine("Talos version to validate for");

    public ConfigValidateCommand()
        : base("validate", "Check a machine config for errors that a Talos node would reject")
    {
        _talos.Required = true;
        Arguments.Add(_config);
        Options.Add(_talos);
    }

    public override IReadOnlyList<Example> Examples { get; } =
    [
        new(
            "slipway config validate controlplane.yaml --talos-version v1.14.0",
            "before an upgrade: find fields that the new version rejects"
        ),
    ];

    public override async Task<int> ExecuteAsync(CommandContext context, CancellationToken cancellationToken)
    {
        var name = context.Get(_config)!;
        var talos = context.Get(_talos)!;
        var text = await MachineConfigFiles.ReadAsync(context, name, cancellationToken);
        var findings = TypedText.AddOddCharacters(name, text, ConfigValidator.Validate(name, text, talos));
        DiagnosticsView.WriteOrThrow(context.Output, findings);
        context.Output.Write("ConfigValidation", new Validation(name, talos, true, findings), console =>
            console.WriteLine($"{name}: valid for Talos {talos} (checked offline)")
        );
        return ExitCodes.Ok;
    }

    internal sealed record Validation(string File, ReleaseVersion Talos, bool Valid, IReadOnlyList<Diagnostic> Findings);
}

internal sealed class ConfigDiffCommand : SlipwayCommand
{
    private readonly FileArgument _before = new("before", "machine config, or - for standard input", [".yaml", ".yml"]);

    private readonly FileArgument _after = new("after", "machine config to compare with", [".yaml", ".yml"]);

    public ConfigDiffCommand()
        : base("diff", "Compare two machine configs as Talos interprets them. Secrets are masked")
    {
        Arguments.Add(_before);
        Arguments.Add(_after);
    }

    public override IReadOnlyList<Example> Examples { get; } =
    [new("slipway config diff old.yaml new.yaml", "exits with code 0 if the configs are equivalent, or 2 if they differ")];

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

    /// <summary>Reads the config and checks that it parses, so that errors name this file.</summary>
    internal static async Task<string> ReadAsync(CommandContext context, string name, CancellationToken cancellationToken)
    {
        var text = await MachineConfigFiles.ReadAsync(context, name, cancellationToken);
        var result = ConfigPatcher.Apply(name, text, []);
        return result.HasErrors ? throw new BadInputException(result.Findings) : text;
    }

    internal sealed record Differences(IReadOnlyList<ConfigChange> Changes);
}

internal sealed class ConfigRedactCommand : SlipwayCommand
{
    private readonly FileArgument _config = new("config", "machine config, or - for standard input", [".yaml", ".yml"]);

    public ConfigRedactCommand()
        : base("redact", "Print a machine config with all secrets masked") => Arguments.Add(_config);

    public override IReadOnlyList<Example> Examples { get; } =
    [new("slipway config redact controlplane.yaml", "print a copy that is safe to attach to a ticket")];

    public override async Task<int> ExecuteAsync(CommandContext context, CancellationToken cancellationToken)
    {
        var text = await ConfigDiffCommand.ReadAsync(context, context.Get(_config)!, cancellationToken);
        context.Output.Text(ConfigRedactor.Redact(text));
        return ExitCodes.Ok;
    }
}

internal sealed class ConfigPatchCommand : SlipwayCommand
{
    private readonly FileArgument _base = new("base", "machine config to patch, or - for standard input", [".yaml", ".yml"]);

    private readonly Option<string[]> _patches = new("--patch", "-p", "--config-patch")
    {
        Description = "config patch to apply: a file (with or without a leading @) or inline text; repeatable, applied in order",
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
        : base("patch", "Apply config patches to a machine config, and print the result")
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
        new("slipway config patch worker.yaml -p '{\"machine\":{\"network\":{\"hostname\":\"worker1\"}}}'", "apply an inline config patch"),
        new("slipway config patch live.yaml --once -p @sans.yaml", "apply a patch again without duplicating list items"),
    ];

    public override async Task<int> ExecuteAsync(CommandContext context, CancellationToken cancellationToken)
    {
        var name = context.Get(_base)!;
        var config = await MachineConfigFiles.ReadAsync(context, name, cancellationToken);
        var patches = new List<PatchSource>();
        foreach (var (given, index) in context.Get(_patches)!.Select((given, index) => (given, index)))
        {
            patches.Add(
                FileOf(given) is { } file
                    ? new PatchSource(file, await Sops.ReadAsync(context, file, cancellationToken))
                    : new PatchSource($"--patch {index + 1}", given)
            );
        }

        var result = context.Get(_once)
            ? ConfigPatcher.ApplyOnce(name, config, patches, context.Get(_talos))
            : ConfigPatcher.Apply(name, config, patches, context.Get(_talos));
        var findings = patches
            .Prepend(new PatchSource(name, config))
            .Aggregate(result.Findings, (all, file) => TypedText.AddOddCharacters(file.Name, file.Text, all));
        if (result.Config is null)
        {
            throw new BadInputException(findings);
        }

        DiagnosticsView.Write(context.Output, findings);
        context.Output.Reveal(result.Config);
        return ExitCodes.Ok;
    }

    /// <summary>
    /// Returns the file name, or null for an inline patch. As in talosctl, text is inline if it has a space, a line break or a leading JSON
    /// bracket.
    /// </summary>
    private static string? FileOf(string given) =>
        given.StartsWith('@') ? given[1..]
        : given.Length > 0 && given[0] is not ('[' or '{') && !given.AsSpan().ContainsAny(" \n") ? given
        : null;
}
