using System.CommandLine;
using Slipway.Cli.Composition;
using Slipway.Cli.Input;
using Slipway.Core.Planning;
using Slipway.Core.Spec;
using Slipway.MachineConfig.Diagnostics;

namespace Slipway.Cli.Commands.Clusters;

/// <summary>
/// The option that names validators' keypair files. Its errors never quote the value, because a user may paste a key there.
/// </summary>
internal sealed class IdentityOption : Option<string[]>
{
    public IdentityOption()
        : base("--identity")
    {
        Description =
            "file with a validator's identity keypair, or - for standard input; repeatable. The file can be encrypted with SOPS. 'slipway "
            + "up' stores the keypair in the validator's Secret, unless that Secret already exists";
        HelpName = "[validator=]file";
    }

    /// <summary>Returns a copy of the session with the given keypairs added to its desired state.</summary>
    /// <exception cref="BadInputException">A file is not a valid identity keypair for its validator.</exception>
    public async Task<ClusterSession> AddKeysAsync(CommandContext context, ClusterSession session, CancellationToken cancellationToken)
    {
        var keys = new Dictionary<string, Keypair>();
        foreach (var (validator, file) in Split(context, session.Spec))
        {
            if (session.Desired.Scope is not null)
            {
                throw TextFiles.Bad(Name, "a run with --node does not change validators", null, "leave out --node");
            }

            var key = await ReadAsync(context, validator, file, cancellationToken);
            context.Output.Redactor.Register(key.Json);
            if (keys.ContainsValue(key) || !keys.TryAdd(validator.Name, key))
            {
                throw TextFiles.Bad(Name, $"{validator.Name} or its key is given twice", "each validator once, with a key of its own");
            }
        }

        return session with
        {
            Desired = session.Desired with { Keypairs = keys },
        };
    }

    /// <summary>
    /// Lists every path that the option's values may refer to. Without the spec, the text before '=' could be a validator name or part of
    /// the path.
    /// </summary>
    public IEnumerable<string> ListPaths(CommandContext context) =>
        from value in context.Get(this) ?? []
        from path in new[] { value, value.Split('=', 2)[^1] }
        where path.Length > 0 && !IsStandardInput(path)
        select context.FullPath(path);

    private static bool IsStandardInput(string file) => file is TextFiles.StandardInput or "/dev/stdin";

    private IEnumerable<(ValidatorSpec Validator, string File)> Split(CommandContext context, ClusterSpec spec) =>
        (context.Get(this) ?? []).Select(value => Split(value, spec.Validators));

    private (ValidatorSpec Validator, string File) Split(string value, IReadOnlyList<ValidatorSpec> validators)
    {
        if (value.Split('=', 2) is [var name, var file] && validators.FirstOrDefault(validator => validator.Name == name) is { } named)
        {
            return (named, file);
        }

        var forms = string.Join(" or ", validators.Select(validator => $"{validator.Name}=FILE"));
        return validators switch
        {
            [] => throw TextFiles.Bad(Name, "the spec has no validator", "an entry under 'validators'"),
            [var only] => (only, value),
            _ => throw TextFiles.Bad(Name, "the spec has several validators", forms),
        };
    }

    private async Task<Keypair> ReadAsync(CommandContext context, ValidatorSpec validator, string file, CancellationToken cancellationToken)
    {
        if (!IsStandardInput(file) && !File.Exists(context.FullPath(file)))
        {
            throw TextFiles.Bad(Name, $"the file for {validator.Name} was not found", $"the path of a keypair, or {validator.Name}=PATH");
        }

        var text = await Sops.ReadAsync(context, IsStandardInput(file) ? TextFiles.StandardInput : file, cancellationToken);
        return Keypairs.Parse(text) switch
        {
            null when Keypairs.HasForm(text) => throw Bad("is damaged: its public key does not match its private key", "an intact copy"),
            null => throw Bad("is not a keypair", "a JSON list of 64 numbers, as solana-keygen writes it"),
            var key when key.PublicKey == validator.VoteAccount => throw Bad(
                "is the keypair of its voteAccount",
                "the identity here, and the vote account's address in the spec"
            ),
            var key => key,
        };

        BadInputException Bad(string problem, string expected) => TextFiles.Bad(Name, $"the file for {validator.Name} {problem}", expected);
    }
}
