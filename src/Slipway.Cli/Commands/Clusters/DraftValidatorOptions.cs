using System.CommandLine;
using System.CommandLine.Parsing;
using Slipway.Cli.Input;
using Slipway.Core.Spec;
using Slipway.Core.Spec.Drafting;
using Slipway.Core.Validators;
using Slipway.MachineConfig.Diagnostics;

namespace Slipway.Cli.Commands.Clusters;

/// <summary>The options that add a validator to a new spec.</summary>
internal sealed class DraftValidatorOptions
{
    private readonly Option<string?> _image = new("--image")
    {
        Description =
            "container image of a build of Agave; adds a validator on the first two workers, with data disks, network "
            + "policies and the XDP filter",
        HelpName = "image",
    };

    private readonly Option<string?> _cluster = new("--cluster")
    {
        Description = "the validator's Solana cluster: mainnet, testnet or devnet",
        HelpName = "name",
    };

    private readonly Option<string?> _voteAccount = new("--vote-account")
    {
        Description = "the validator's vote account",
        HelpName = "address",
    };

    public IReadOnlyList<Option<string?>> Options => [_image, _cluster, _voteAccount];

    /// <returns>Null if no validator was requested.</returns>
    public DraftValidator? Read(CommandContext context, string[] arguments)
    {
        var command = context.Parsed.CommandResult.Command.Name;
        if (arguments.Length > context.Parsed.Tokens.SkipWhile(token => token.Type != TokenType.DoubleDash).Skip(1).Count())
        {
            throw TextFiles.Bad(
                command,
                $"unexpected argument '{arguments[0]}'",
                "commas between addresses, and '--' before the validator's arguments"
            );
        }

        var missing = Options.Where(option => context.Get(option) is null).Select(option => option.Name).ToList();
        if (missing.Count == Options.Count && arguments.Length == 0)
        {
            return null;
        }

        if (missing.Count > 0)
        {
            throw TextFiles.Bad(command, $"a validator also needs {string.Join(" and ", missing)}", null);
        }

        var name = context.Get(_cluster)!;
        var cluster = PublicCluster.Find(name)
            ?? throw TextFiles.Bad(_cluster.Name, $"'{name}' is not a public Solana cluster", "mainnet, testnet or devnet");
        var image = CheckedText.Image(_image.Name, context.Get(_image)!);
        var hasCommission = arguments.Any(word => word.Contains(TipOptions.Commission, StringComparison.Ordinal));
        if (ClientBuild.Choose(named: null, image).HasTips && !hasCommission)
        {
            throw TextFiles.Bad(
                _image.Name,
                "Jito requires your commission on tips",
                null,
                $"for 8 %, add '-- {TipOptions.Commission} 800'"
            );
        }

        return new(image, cluster, context.Get(_voteAccount)!, arguments);
    }

    /// <summary>
    /// Parses a draft spec and checks its Solana validator settings. The installer image that the draft names does not have to exist yet.
    /// </summary>
    public static SpecResult ReadDraft(string command, string text)
    {
        var (spec, findings) = SpecReader.ReadForInstallers(command, text);
        var ofSpec = findings.Where(finding => !finding.IsAdvice).Select(FaultScope.AsError);
        return new SpecResult(spec, [.. ofSpec, .. spec is null ? [] : SpecValidatorFindings.Check(spec, command)]);
    }

    /// <summary>Rewrites a finding to name the command-line option that caused it, because a draft with errors is not printed.</summary>
    public static Diagnostic ForCommandLine(Diagnostic finding)
    {
        var source = finding.Path.Split('.', '[') switch
        {
            ["validators", _, "image"] => "--image",
            ["validators", _, "voteAccount"] => "--vote-account",
            ["validators", _, "arguments", ..] => "the arguments after '--'",
            _ => finding.Path,
        };
        return finding with { Line = 0, Column = 0, Path = source };
    }
}
