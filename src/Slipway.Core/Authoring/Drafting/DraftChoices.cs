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

    /// <summary>True if <see cref="Client"/> and <see cref="Filter"/> are defaults, which apply only where they can work.</summary>
    public bool IsTuningOptional { get; init; }

    public DraftValidator? Validator { get; init; }

    public IReadOnlyList<string>? OperatorCidrs { get; init; }

    /// <summary>Applies the choices to a draft. If the draft has a validator, only the validator's nodes get the profile.</summary>
    public SpecDraft ApplyTo(SpecDraft draft)
    {
        var tuned = Validator is null
            ? [.. ListWorkers(draft).Where(node => !IsTuningOptional || FindObstacle(draft, node) is null)]
            : DraftValidator.ChooseNodes(draft.Nodes);
        var defaultFilter = Validator is null ? FilterMode.Off : FilterMode.Guard;
        return draft with
        {
            Cilium = Cilium ?? draft.Cilium,
            Masquerade = Masquerade ?? draft.Masquerade,
            Filter = IsTuningOptional && tuned.Count == 0 ? FilterMode.Off : Filter ?? defaultFilter,
            Validator = Validator,
            OperatorCidrs = OperatorCidrs ?? draft.OperatorCidrs,
            Nodes = [.. draft.Nodes.Select(node => node with { Client = tuned.Contains(node) ? Client : null, WantedMtu = Mtu })],
        };
    }

    /// <summary>Explains which workers do not get the optional tuning and filter; null if nothing was left out.</summary>
    public string? ExplainOmissions(SpecDraft draft)
    {
        if (!IsTuningOptional)
        {
            return null;
        }

        var reasons = draft
            .Nodes.Zip(DraftNodes.ChooseNames(draft.Nodes), (node, name) => (Node: node, Name: name))
            .Where(pair => pair.Node is { Role: NodeRole.Worker, Client: null })
            .GroupBy(pair => FindObstacle(draft, pair.Node), pair => pair.Name)
            .Select(names => $"no profile and no XDP filter for {ShortList.Names([.. names], 3)}, because {names.Key}")
            .ToList();
        if (reasons.Count > 0)
        {
            return string.Join("; ", reasons);
        }

        return ListWorkers(draft).Any() ? null : "no profile and no XDP filter, because there is no worker";
    }

    private static IEnumerable<DraftNode> ListWorkers(SpecDraft draft) => draft.Nodes.Where(node => node.Role == NodeRole.Worker);

    private static string? FindObstacle(SpecDraft draft, DraftNode worker) =>
        worker switch
        {
            // A profile brings the host policy, which would lock out an operator whose network is not listed.
            _ when draft.OperatorCidrs.Count == 0 =>
                "NAT or a proxy hides the source address that the machines see for this computer: repeat this command with "
                    + "--operator-cidrs",
            { WasSeen: false } => "the hardware could not be read",
            { MissingCpuFlags: [_, ..] flags } => $"the CPU lacks {string.Join(" and ", flags)}",
            { Observation.SecureBoot: true } =>
                "with Secure Boot, the filter's installer needs your own signing keys: if you have them, pass --filter guard",
            _ => null,
        };
}
