using System.CommandLine;
using System.Globalization;
using Slipway.Cli.Input;
using Slipway.Core.Spec;
using Slipway.Core.Spec.Drafting;

namespace Slipway.Cli.Commands.Clusters;

/// <summary>The options of 'init' for the filter and the network, which no machine can answer.</summary>
internal sealed class InitChoices
{
    private readonly Option<FilterMode?> _filter = Choice.Optional<FilterMode>(
        "--filter",
        "put the packet filter on the workers, in this mode; guard and enforce need a validator (default: off, or guard with --image)"
    );

    private readonly Option<ValidatorClient?> _profile = Choice.Optional<ValidatorClient>(
        "--profile",
        "tune the workers for this client, and divide their CPUs if they have enough (default: agave with --filter or --image)"
    );

    private readonly Option<int?> _mtu = ValueOption.Parsed<int?>(
        "--mtu",
        "9000",
        "MTU between the nodes; all NICs and switches must support it (default: the smallest that the machines have now)",
        word =>
            int.TryParse(word, CultureInfo.InvariantCulture, out var mtu) && mtu is >= NetworkSpec.LeastMtu and <= NetworkSpec.MostMtu
                ? mtu
                : null,
        word => $"--mtu: '{word}' is not a number from {NetworkSpec.LeastMtu} to {NetworkSpec.MostMtu}"
    );

    private readonly Option<MasqueradeProfile?> _masquerade = Choice.Optional<MasqueradeProfile>(
        "--masquerade",
        "source NAT for pod traffic that leaves the cluster; with none, your router needs a route to the pods (default: ebpf)"
    );

    public IReadOnlyList<Option> Options => [_filter, _profile, _mtu, _masquerade];

    /// <returns>The client that workers get a profile for; null when profiles are only proposed.</returns>
    public ValidatorClient? ReadClient(CommandContext context, bool hasValidator)
    {
        var filter = context.Get(_filter) ?? FilterMode.Off;
        if (!hasValidator && filter is FilterMode.Guard or FilterMode.Enforce)
        {
            throw TextFiles.Bad(
                _filter.Name,
                $"{Choice.Format(filter)} needs a validator, from which the filter learns who has stake",
                null,
                "begin with '--filter observe', or add a validator with --image, --cluster and --vote-account"
            );
        }

        var needsProfile = hasValidator || filter != FilterMode.Off;
        return context.Get(_profile) switch
        {
            ValidatorClient.None when needsProfile => throw TextFiles.Bad(
                _profile.Name,
                "filter and validator need a client's profile",
                "one such as agave"
            ),
            null when needsProfile => ValidatorClient.Agave,
            ValidatorClient.None => null,
            var named => named,
        };
    }

    /// <summary>Writes the choices into a draft. With a validator, only its own nodes get the profile.</summary>
    public SpecDraft Apply(CommandContext context, SpecDraft draft, ValidatorClient? client)
    {
        var tuned = draft.Validator is null
            ? [.. draft.Nodes.Where(node => node.Role == NodeRole.Worker)]
            : DraftValidator.ChooseNodes(draft.Nodes);
        return draft with
        {
            Filter = context.Get(_filter) ?? (draft.Validator is null ? FilterMode.Off : FilterMode.Guard),
            Masquerade = context.Get(_masquerade) ?? draft.Masquerade,
            Nodes =
            [
                .. draft.Nodes.Select(node => node with { Client = tuned.Contains(node) ? client : null, WantedMtu = context.Get(_mtu) }),
            ],
        };
    }
}
