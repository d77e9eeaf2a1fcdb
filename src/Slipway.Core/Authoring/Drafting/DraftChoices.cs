namespace Slipway.Core.Spec.Drafting;

/// <summary>The settings that an operator chooses on the command line of 'init' or 'import'. Null means no choice was made.</summary>
internal sealed record DraftChoices
{
    public static DraftChoices None { get; } = new();

    public ReleaseVersion? Cilium { get; init; }

    public int? Mtu { get; init; }

    public MasqueradeProfile? Masquerade { get; init; }

    public FilterMode? Filter { get; init; }

    /// <summary>The client that workers get a profile for.</summary>
    public ValidatorClient? Client { get; init; }

    public DraftValidator? Validator { get; init; }

    public IReadOnlyList<string>? OperatorCidrs { get; init; }

    /// <summary>Applies the choices to a draft. If the draft has a validator, only the validator's nodes get the profile.</summary>
    public SpecDraft ApplyTo(SpecDraft draft)
    {
        var tuned = Validator is null
            ? [.. draft.Nodes.Where(node => node.Role == NodeRole.Worker)]
            : DraftValidator.ChooseNodes(draft.Nodes);
        var defaultFilter = Validator is null ? FilterMode.Off : FilterMode.Guard;
        return draft with
        {
            Cilium = Cilium ?? draft.Cilium,
            Masquerade = Masquerade ?? draft.Masquerade,
            Filter = Filter ?? defaultFilter,
            Validator = Validator,
            OperatorCidrs = OperatorCidrs ?? draft.OperatorCidrs,
            Nodes = [.. draft.Nodes.Select(node => node with { Client = tuned.Contains(node) ? Client : null, WantedMtu = Mtu })],
        };
    }
}
