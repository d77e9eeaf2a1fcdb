using System.CommandLine;
using Slipway.Cli.Input;
using Slipway.Cli.Output.Views;
using Slipway.MachineConfig;
using Slipway.MachineConfig.Diagnostics;
using Slipway.MachineConfig.Versions;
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
        var (name, talos) = (context.Get(_config)!, context.Get(_talos)!);
        var findings = ConfigValidator.Validate(name, await TextFiles.ReadAsync(context, name, cancellationToken), talos);
        if (findings.Any(finding => finding.Severity == Severity.Error))
        {
            throw new BadInputException(findings);
        }

        DiagnosticsView.Write(context.Output, findings);
        context.Output.Write("ConfigValidation", new Validation(name, talos, true, findings), console =>
            console.WriteLine($"{name}: valid for Talos {talos} (checked offline)")
        );
        return ExitCodes.Ok;
    }

    private sealed record Validation(string File, ReleaseVersion Talos, bool Valid, IReadOnlyList<Diagnostic> Findings);
}
