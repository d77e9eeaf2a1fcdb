using System.Globalization;
using Slipway.MachineConfig.Yaml;

namespace Slipway.Core.Spec.Drafting;

internal sealed record DraftProfile(string Name, ProfileProposal Proposal, DraftNic Nic);

/// <summary>
/// Proposes a profile for each kind of worker hardware. A CPU layout changes kernel arguments and the kubelet config, so a node gets one
/// only if the operator requests it or uncomments the node's 'profile' line.
/// </summary>
internal static class DraftProfiles
{
    /// <summary>Returns the proposed profile of each worker.</summary>
    /// <param name="spec">The spec that the nodes are added to; null for a new spec.</param>
    public static IReadOnlyDictionary<DraftNode, DraftProfile> Propose(IReadOnlyList<DraftNode> nodes, ClusterSpec? spec = null)
    {
        var names = new Dictionary<ProfileProposal, string>();
        var proposed = new Dictionary<DraftNode, DraftProfile>(ReferenceEqualityComparer.Instance);
        var taken = new HashSet<string>(spec?.Profiles.Keys ?? [], StringComparer.Ordinal);
        var machines = DraftNetwork.Choose(nodes, others: spec?.Nodes ?? []);
        var mtu = spec?.Network.Mtu ?? DraftNetwork.ChooseMtu(machines);
        foreach (var machine in machines.Where(machine => machine.Node is { Role: NodeRole.Worker, MissingCpuFlags.Count: 0 }))
        {
            var ofMain = machine is { IsPrivate: true, Main: { } main } ? Math.Max(main.Mtu ?? mtu, machine.FindLeastMtu(main.Name)) : mtu;
            var node = machine.Node;
            var nic = DraftNic.Read(machine, ofMain);
            if (ProfileProposal.Suggest(node, nic) is not { } proposal)
            {
                continue;
            }

            if (!names.TryGetValue(proposal, out var name))
            {
                name = ReserveName(node, taken);
                names[proposal] = name;
            }

            proposed[node] = new(name, proposal, nic);
        }

        return proposed;
    }

    /// <param name="asComment">True to comment out the profiles, for text that is added to a spec that may already have them.</param>
    public static void Write(CommentedYamlBuilder lines, IReadOnlyDictionary<DraftNode, DraftProfile> proposed, bool asComment)
    {
        if (proposed.Count == 0)
        {
            return;
        }

        lines.Blank();
        lines.Comment(
            0,
            asComment
                ? "To use a proposed profile, uncomment the node's 'profile:' line, and add the profile to cluster.yaml if it is not there."
                : "CPU layouts for validators. A worker becomes a validator node when its 'profile:' line is not commented out."
        );
        WriteEntries(lines, proposed, client: null, asComment);
    }

    /// <summary>Writes the key <c>profiles</c>.</summary>
    /// <param name="client">The client to write; null to use the client of each profile's nodes.</param>
    public static void WriteEntries(
        CommentedYamlBuilder lines,
        IReadOnlyDictionary<DraftNode, DraftProfile> proposed,
        ValidatorClient? client,
        bool asComment
    )
    {
        var mark = asComment ? "#" : "";
        lines.Append(0, $"{mark}profiles:");
        foreach (var kind in proposed.GroupBy(pair => pair.Value.Name, StringComparer.Ordinal))
        {
            var (node, (name, proposal, nic)) = kind.First();
            lines.Comment(2, Describe(node, nic));
            if (node.NumaNodes.Count > 1)
            {
                lines.Comment(
                    2,
                    "The NIC's NUMA node is unknown in maintenance mode, so NUMA node 0 is a guess. 'slipway up' checks it after the "
                        + "installation, and so does 'slipway doctor'."
                );
            }

            lines.Append(0, $"{mark}  {name}:");
            var memoryMib = kind.Min(machine => machine.Key.Detail.MemoryMib);
            foreach (var line in proposal.Lines(client ?? node.Client ?? ValidatorClient.Agave, memoryMib))
            {
                lines.Append(0, $"{mark}    {line}");
            }
        }
    }

    private static string ReserveName(DraftNode node, HashSet<string> taken)
    {
        var stem = string.Create(CultureInfo.InvariantCulture, $"validator-{node.Observation.Threads}");
        var name = stem;
        for (var number = 2; !taken.Add(name); number++)
        {
            name = string.Create(CultureInfo.InvariantCulture, $"{stem}-{number}");
        }

        return name;
    }

    private static string Describe(DraftNode node, DraftNic nic)
    {
        var seen = node.Observation;
        var numa =
            node.NumaNodes.Count == 0
                ? "NUMA nodes unknown"
                : string.Join(
                    ", ",
                    node.NumaNodes.Select(
                        (cpus, index) => string.Create(CultureInfo.InvariantCulture, $"NUMA node {index} has CPUs {cpus}")
                    )
                );
        return Excerpt.Clean(
            string.Create(CultureInfo.InvariantCulture, $"{seen.Threads} CPUs of {seen.Cores} cores; {numa}; NIC {nic.Description}"),
            300
        );
    }

    /// <summary>Says why the draft's XDP filters run at tc. A spec of 'init' has that in comments, which an import does not copy.</summary>
    public static IEnumerable<string> ListTcReasons(SpecDraft draft) =>
        Propose(draft.Nodes)
            .Where(pair => pair.Key.Client is not null && draft.Filter != FilterMode.Off)
            .Select(pair => pair.Value.Proposal.TcReason)
            .OfType<string>()
            .Distinct();
}
