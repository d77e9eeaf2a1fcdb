using Slipway.Core.Validators;
using Slipway.MachineConfig.Yaml;

namespace Slipway.Core.Spec.Drafting;

/// <summary>The validator settings for a drafted spec. A draft with a validator must be deployable without edits.</summary>
internal sealed record DraftValidator(string Image, PublicCluster Cluster, string VoteAccount, IReadOnlyList<string> Arguments)
{
    /// <summary>Chooses two workers: the first holder of the staked identity, and its spare.</summary>
    public static IReadOnlyList<DraftNode> ChooseNodes(IReadOnlyList<DraftNode> nodes) =>
        [.. nodes.Where(node => node.Role == NodeRole.Worker).Take(2)];

    public void Write(CommentedYamlBuilder lines, IReadOnlyList<DraftNode> nodes)
    {
        var chosen = ChooseNodes(nodes);
        var names = DraftNodes.ChooseNames(nodes).Where((_, index) => chosen.Contains(nodes[index]));
        lines.Blank();
        lines.Comment(0, "The first of a validator's nodes starts as the holder of its identity, and the second as its spare.");
        lines.Append(0, "validators:");
        lines.Append(2, "- name: main");
        lines.Text(4, "image", Image);
        lines.Text(4, "cluster", Cluster.Name);
        lines.Text(4, "voteAccount", VoteAccount);
        lines.Append(4, $"nodes: [{string.Join(", ", names.Select(YamlScalars.Write))}]");
        lines.Append(4, "rpcService: true");

        // Omit the default known validators if the operator's arguments already list some.
        WriteList(
            "knownValidators",
            AgaveOption.Parse(Arguments).Any(option => option.Name == "--known-validator") ? [] : Cluster.KnownValidators
        );
        WriteList("arguments", DraftLedgerLimit.AddTo(this, nodes));

        void WriteList(string key, IReadOnlyList<string> items)
        {
            if (items.Count == 0)
            {
                return;
            }

            lines.Append(4, $"{key}:");
            foreach (var item in items)
            {
                lines.Append(6, $"- {YamlScalars.Write(item)}");
            }
        }
    }
}
