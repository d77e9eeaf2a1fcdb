using Slipway.Core.Observing;
using Slipway.Core.Validators;
using Slipway.MachineConfig.Diagnostics;
using Slipway.MachineConfig.Yaml;

namespace Slipway.Core.Spec.Drafting;

/// <summary>This is the validator of a draft that is to run without an edit.</summary>
internal sealed record DraftValidator(string Image, PublicCluster Cluster, string VoteAccount, IReadOnlyList<string> Arguments)
{
    private const string ByHand = "leave out --image, --cluster and --vote-account, and finish the draft by hand";

    /// <summary>Chooses the first holder and its spare.</summary>
    public static IReadOnlyList<DraftNode> ChooseNodes(IReadOnlyList<DraftNode> nodes) =>
        [.. nodes.Where(node => node.Role == NodeRole.Worker).Take(2)];

    /// <summary>Finds the gaps that a draft without a validator leaves to its reader.</summary>
    public static IEnumerable<Diagnostic> FindGaps(SpecDraft draft)
    {
        if (draft.OperatorCidrs.Count == 0)
        {
            yield return Diagnostic.ForFile(
                "--operator-cidrs",
                "NAT or a proxy hides the address that the machines see of you",
                "the networks that you administer from"
            );
        }

        var (chosen, profiles) = (ChooseNodes(draft.Nodes), DraftProfiles.Propose(draft.Nodes));
        if (chosen.Count == 0)
        {
            yield return Diagnostic.ForFile("--nodes", "a validator needs a worker", "more machines than --control-planes");
        }

        var marks = new MachineMarks([.. draft.Nodes.Select(node => node.Observation)], []);
        foreach (var node in draft.Nodes)
        {
            if (FindGap(node) is { } gap)
            {
                yield return Diagnostic.ForFile(node.Address, gap, hint: $"name another machine, or {ByHand}");
            }
        }

        string? FindGap(DraftNode node) =>
            node switch
            {
                { Observation.Mode: not NodeMode.Maintenance } => "the machine does not answer in maintenance mode",
                _ when InstallDiskGuess.Choose(node.Observation.Disks) is null => "the machine has no writable disk",
                _ when !chosen.Contains(node) => null,
                { MissingCpuFlags: [_, ..] flags } => $"the CPU lacks {string.Join(" and ", flags)}, which a validator needs",
                _ when !profiles.ContainsKey(node) =>
                    $"the machine has fewer than {ProfileProposal.LeastCores} cores, or their layout is unknown",
                _ when DraftNodes.ProposeDataDisks(node, marks).Count == 0 =>
                    "the machine has no disk for the ledger: an empty one of 250 GB or more, with a serial number or WWID",
                _ => null,
            };
    }

    public void Write(DraftLines lines, IReadOnlyList<DraftNode> nodes)
    {
        var chosen = ChooseNodes(nodes);
        var names = DraftNodes.ChooseNames(nodes).Where((_, index) => chosen.Contains(nodes[index]));
        lines.Blank();
        lines.Append(0, "validators:");
        lines.Append(2, "- name: main");
        lines.Text(4, "image", Image);
        lines.Text(4, "cluster", Cluster.Name);
        lines.Text(4, "voteAccount", VoteAccount);
        lines.Explain(4, "validators", "nodes");
        lines.Append(4, $"nodes: [{string.Join(", ", names.Select(YamlScalars.Write))}]");

        // Somebody who names known validators has chosen whom to trust.
        WriteList(
            "knownValidators",
            AgaveOption.Parse(Arguments).Any(option => option.Name == "--known-validator") ? [] : Cluster.KnownValidators
        );
        WriteList("arguments", Arguments);

        void WriteList(string key, IReadOnlyList<string> items)
        {
            if (items.Count == 0)
            {
                return;
            }

            lines.Explain(4, "validators", key);
            lines.Append(4, $"{key}:");
            foreach (var item in items)
            {
                lines.Append(6, $"- {YamlScalars.Write(item)}");
            }
        }
    }
}
