using System.CommandLine;
using Slipway.Cli.Composition;
using Slipway.Cli.Input;
using Slipway.Cli.Output.Views;
using Slipway.Core.Spec;
using Slipway.Core.Validators;
using Slipway.MachineConfig.Diagnostics;

namespace Slipway.Cli.Commands.Validators;

/// <summary>Prints the command line that starts the validator client on a node of the spec.</summary>
internal sealed class ValidatorArgumentsCommand : SlipwayCommand
{
    private readonly Argument<string[]> _names = new("name")
    {
        Description = "validators or their nodes (default: all)",
        Arity = ArgumentArity.ZeroOrMore,
    };

    public ValidatorArgumentsCommand()
        : base("arguments", "Print the complete command line that starts a validator on each of its nodes. Does not contact the cluster") =>
        Arguments.Add(_names);

    public override IReadOnlyList<Example> Examples { get; } =
    [
        new("slipway validator arguments worker2", "show Slipway's arguments and yours, with the variables expanded"),
        new("slipway validator arguments main -o json", "print JSON for both nodes of a validator"),
    ];

    public override async Task<int> ExecuteAsync(CommandContext context, CancellationToken cancellationToken)
    {
        var input = await SpecInput.ReadAsync(context, cancellationToken);
        var read = SpecReader.ReadForValidation(input.File, input.Text);
        var (spec, file, _) = LoadedSpec.LoadWithNetworks(context, input with { Read = read });
        var names = context.Get(_names) ?? [];
        var nodes = ChosenNodes.Select(spec, spec.Nodes, [.. ValidatorNames.ToNodes(spec, names, _names.Name)], _names.Name);
        var chosen = (
            from node in nodes
            from validator in spec.Validators
            where validator.Nodes.Contains(node.Name)
            select (node, validator)
        ).ToList();
        if (chosen.Count == 0 || (names.Length > 0 && chosen.Count < nodes.Count))
        {
            var idle = nodes.Except(chosen.Select(one => one.node)).Select(node => node.Name).Take(20);
            throw TextFiles.Bad(file, $"no validator runs on {string.Join(", ", idle)}", "a node that is named under validators");
        }

        DiagnosticsView.WriteOrThrow(
            context.Output,
            [.. chosen.SelectMany(one => SpecValidatorFindings.Check(spec, one.validator, file)).Distinct()]
        );
        List<NodeLine> lines =
        [
            .. chosen.Select(one => new NodeLine(
                one.validator.Name,
                one.node.Name,
                FinalPod.Build(spec, one.node, one.validator).CommandLine
            )),
        ];
        context.Output.Text("ValidatorArguments", new CommandLines(lines), () => string.Join('\n', lines.Select(Format)));
        context.Output.Note($"the pod expands @NAME@ and $(NAME) when it starts");
        return ExitCodes.Ok;
    }

    private static string Format(NodeLine line)
    {
        var starts = AgaveOption.Parse(line.Arguments).Select(option => option.Position).ToHashSet();
        var words = line.Arguments.Select((word, index) => (starts.Contains(index) ? " \\\n  " : " ") + ShellText.Quote(word));
        return $"# {line.Validator} on {line.Node}\nagave-validator{string.Concat(words)}\n";
    }

    internal sealed record CommandLines(IReadOnlyList<NodeLine> Nodes);

    internal sealed record NodeLine(string Validator, string Node, IReadOnlyList<string> Arguments);
}
