using Slipway.Cli.Input;
using Slipway.MachineConfig;
using Slipway.MachineConfig.Diagnostics;

namespace Slipway.Cli.Commands.Configs;

internal sealed class ConfigRedactCommand : SlipwayCommand
{
    private readonly FileArgument _config = new("config", "machine config, or - for standard input", [".yaml", ".yml"]);

    public ConfigRedactCommand()
        : base("redact", "Print a machine config with all secrets masked") => Arguments.Add(_config);

    public override IReadOnlyList<Example> Examples { get; } =
    [new("slipway config redact controlplane.yaml", "safe to attach to a ticket")];

    public override async Task<int> ExecuteAsync(CommandContext context, CancellationToken cancellationToken)
    {
        var name = context.Get(_config)!;
        var text = await TextFiles.ReadAsync(context, name, cancellationToken);
        var result = ConfigPatcher.Apply(name, text, []);
        if (result.HasErrors)
        {
            throw new BadInputException(result.Findings);
        }

        context.Output.Text(ConfigRedactor.Redact(text));
        return ExitCodes.Ok;
    }
}
