using System.CommandLine;
using System.Globalization;
using Slipway.Cli.Input;
using Slipway.Core.Spec;
using Slipway.Core.Spec.Drafting;

namespace Slipway.Cli.Commands.Clusters;

/// <summary>The options that 'init' and 'import' share: the choices that cannot be read from the machines.</summary>
internal sealed class DraftOptions
{
    private readonly Option<FilterMode?> _filter = Choice.Optional<FilterMode>(
        "--filter",
        "run the XDP filter on the workers in this mode; guard drops floods, and needs no validator (default: guard for init or with a "
            + "validator, otherwise off)"
    );

    private readonly Option<ValidatorClient?> _profile = Choice.Optional<ValidatorClient>(
        "--profile",
        "tune the workers for this validator client, and reserve CPUs for it if they have enough "
            + "(default: agave with the filter or a validator)"
    );

    private readonly Option<int?> _mtu = ValueOption.Parsed<int?>(
        "--mtu",
        "9000",
        "MTU between the nodes; all NICs and switches must support it (default: the smallest current MTU of the machines)",
        word =>
            int.TryParse(word, CultureInfo.InvariantCulture, out var mtu) && mtu is >= NetworkSpec.MinMtu and <= NetworkSpec.MaxMtu
                ? mtu
                : null,
        word => $"--mtu: '{word}' is not a number from {NetworkSpec.MinMtu} to {NetworkSpec.MaxMtu}"
    );

    private readonly Option<MasqueradeProfile?> _masquerade = Choice.Optional<MasqueradeProfile>(
        "--masquerade",
        "masquerading mode for pod egress; with none, your router needs routes to the pod CIDRs (default: ebpf "
            + "for a new Cilium installation)"
    );

    private readonly DraftValidatorOptions _validator = new();

    public Option<string[]> Operators { get; } =
        new("--operator-cidrs")
        {
            Description =
                "networks from which you administer the cluster; if NAT hides this computer from the machines, pass the address that they "
                + "see (default: this computer's network, if there is no NAT)",
            HelpName = "cidr,…",
        };

    public Argument<string[]> ValidatorArguments { get; } =
        new("arguments") { Description = "additional arguments for the validator, after '--'", Arity = ArgumentArity.ZeroOrMore };

    /// <summary>All options except <see cref="Operators"/>.</summary>
    public IReadOnlyList<Option> Options => [.. MachineOptions, .. _validator.Options];

    /// <summary>The options for the machines, without those that add a validator.</summary>
    public IReadOnlyList<Option> MachineOptions => [_filter, _profile, _mtu, _masquerade];

    public bool HasValidator(CommandContext context) => _validator.Options.Any(option => context.Get(option) is not null);

    /// <summary>Reads all choices except the Cilium version, which 'init' chooses together with the other versions.</summary>
    public DraftChoices Read(CommandContext context, string[] validatorArguments)
    {
        var validator = _validator.Read(context, validatorArguments);
        var operators = ReadOperators(context);
        return new DraftChoices
        {
            Mtu = context.Get(_mtu),
            Masquerade = context.Get(_masquerade),
            Filter = context.Get(_filter),
            Client = ReadClient(context, hasValidator: validator is not null),
            Validator = validator,
            OperatorCidrs = operators.Count > 0 ? operators : null,
        };
    }

    /// <summary>Like <see cref="Read"/>, but the workers get the tuning and the XDP filter unless an option says otherwise.</summary>
    public DraftChoices ReadForNewCluster(CommandContext context)
    {
        var choices = Read(context, context.Get(ValidatorArguments) ?? []);
        return choices.Filter is null && context.Get(_profile) != ValidatorClient.None
            ? choices with
            {
                Filter = FilterMode.Guard,
                Client = choices.Client ?? ValidatorClient.Agave,
                IsTuningOptional = choices.Client is null,
            }
            : choices;
    }

    /// <returns>The validator client to tune the workers for, or null if the spec only suggests profiles.</returns>
    private ValidatorClient? ReadClient(CommandContext context, bool hasValidator)
    {
        var filter = context.Get(_filter) ?? FilterMode.Off;
        var needsProfile = hasValidator || filter != FilterMode.Off;
        return context.Get(_profile) switch
        {
            ValidatorClient.None when needsProfile => throw TextFiles.Bad(
                _profile.Name,
                "the XDP filter and a validator require a client profile",
                "one such as agave"
            ),
            null when needsProfile => ValidatorClient.Agave,
            ValidatorClient.None => null,
            var named => named,
        };
    }

    private List<string> ReadOperators(CommandContext context) =>
        [
            .. AddressLists
                .Split(Operators.Name, context.Get(Operators) ?? [])
                .Select(text =>
                    DraftOperators.Parse(text)
                    ?? throw TextFiles.Bad(Operators.Name, $"'{text}' is not a network", "one such as 198.51.100.0/24, or an address")
                )
                .Distinct(),
        ];
}
