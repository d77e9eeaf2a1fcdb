using System.ComponentModel;
using Slipway.Core.Cilium;
using Slipway.Core.Spec.Drafting;
using Slipway.Core.Validators;

namespace Slipway.Core.Importing;

/// <summary>
/// Creates a spec from a running cluster, such that a plan with this spec changes nothing that is running. Settings without a spec key
/// become config patches, found by rendering each node's config from the spec and comparing it with the running config.
/// </summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class ClusterImport
{
    private const string All = "all";
    private const string SpecFile = "cluster.yaml";

    private static readonly string[] s_clients = ["agave", "agave-xdp", "firedancer", "rpc"];

    public static ImportedSpec Create(LiveCluster cluster) => Create(cluster, DraftChoices.None);

    /// <summary>Makes a spec whose plan changes only what the operator has chosen.</summary>
    /// <exception cref="BadInputException">A choice does not fit the cluster.</exception>
    internal static ImportedSpec Create(LiveCluster running, DraftChoices chosen)
    {
        if (ChoiceRules.Check(running, chosen).ToList() is { Count: > 0 } errors)
        {
            throw new BadInputException(errors);
        }

        var output = new ImportOutput();
        var cluster = chosen.Mtu is { } mtu ? MtuChangePrediction.Apply(running, mtu, output) : running;
        if (cluster.NeedsNewCilium)
        {
            cluster = cluster with { Nodes = [.. cluster.Nodes.Select(RemoveCniSettings)] };
        }

        var draft = new ImportDraft(cluster, chosen);
        foreach (var reason in chosen.Client is null ? [] : DraftProfiles.ListTcReasons(draft.Draft))
        {
            output.Note(reason);
        }

        foreach (var proposal in draft.DescribeProposedDisks())
        {
            output.NotePlaceholder(proposal);
        }

        if (cluster.NeedsNewCilium)
        {
            var masquerade = draft.Draft.Masquerade.ToString().ToLowerInvariant();
            output.Note(
                $"'slipway up' installs Cilium {draft.Draft.Cilium} (cilium.version) with the masquerading mode {masquerade} "
                    + "(cilium.masquerade). It cannot downgrade Cilium later"
            );
            output.Note(
                cluster.DefersOwnPolicies
                    ? $"{cluster.DescribeForeignPolicies()}. Slipway's policies stay disabled until you run 'slipway policy enforce'"
                    : "the network policies start in audit mode, and drop nothing until you run 'slipway policy enforce'"
            );
        }

        var imported = Create(cluster, new ImportedSpecBuilder(cluster, draft), output) with
        {
            ReplacesNetworking = LiveCilium.ReplacesTalosNetworking(cluster.Cluster),
        };
        return chosen == DraftChoices.None ? imported : imported with { Draft = draft.Draft };
    }

    /// <summary>Removes the settings of the CNI that Cilium replaces. Talos rejects them in a config that installs no CNI.</summary>
    private static LiveNode RemoveCniSettings(LiveNode node)
    {
        if (node.Read.Find(ConfigDocument.LegacyKind, "cluster.network.cni.name").Text() is null or "none")
        {
            return node;
        }

        var patch = new PatchSource("cni", "cluster: {network: {cni: {$patch: delete}}}");
        var config = ConfigPatcher.Apply("config", node.Config.Reveal(), [patch], node.Talos).Config;
        return node.WithObservation(node.Seen with { Config = config ?? node.Config });
    }

    private static ImportedSpec Create(LiveCluster cluster, ImportedSpecBuilder tree, ImportOutput output)
    {
        cluster.Unread.ToList().ForEach(output.LeaveOut);
        ReportOtherSystems(cluster.Cluster, output);
        LiveCilium.Report(cluster.Cluster, output);
        ReportValidators(cluster.Cluster, output);
        var choices = ChooseNodeKeys(cluster, tree);
        if (FindErrors(cluster, tree, choices).Count > 0)
        {
            // Without this patch, a plan with the corrected spec would delete the settings that the nodes have.
            var patch = output.KeepUnfinished(
                All,
                "no config patches could be generated, because the spec has errors",
                ImportedConfigs.WriteByHand
            );
            return output.ToSpec(
                tree.WriteFinal(choices with { Patches = new Dictionary<string, IReadOnlyList<string>> { [All] = [patch] } }, output)
            );
        }

        choices = CompleteChoices(cluster, tree, choices);
        if (tree.StakeList is { } stake)
        {
            output.Files[ImportedSpecBuilder.StakeFile] = new Sensitive(stake);
        }

        var spec = Read(cluster, tree, choices);
        choices = choices with { Patches = Patches(cluster, new ImportedConfigs(cluster, tree, spec), output) };
        if (!cluster.NeedsNewCilium)
        {
            ReportReleaseAndPolicies(cluster.Cluster, spec, output);
        }

        return output.ToSpec(tree.WriteFinal(choices, output));
    }

    /// <summary>Describes the cluster as a spec without patches, for commands that only read. Also lists its unreachable nodes.</summary>
    /// <exception cref="BadInputException">The keys of a spec cannot describe the cluster.</exception>
    internal static (ClusterSpec Spec, string Text) Describe(LiveCluster cluster)
    {
        var tree = new ImportedSpecBuilder(cluster, new ImportDraft(cluster, DraftChoices.None));
        var choices = ChooseNodeKeys(cluster, tree);
        if (FindErrors(cluster, tree, choices) is [_, ..] errors)
        {
            throw new BadInputException([.. errors.Select(error => error with { File = "the running cluster", Line = 0 })]);
        }

        choices = CompleteChoices(cluster, tree, choices);
        var spec = Read(cluster, tree, choices);
        List<NodeSpec> nodes = [.. spec.Nodes.Concat(cluster.Unreachable).DistinctBy(node => node.Name).OrderBy(node => node.Role)];
        return (spec with { Nodes = nodes, IsDescription = true, IsLiteral = true }, tree.Write(choices));
    }

    private static SpecChoices ChooseNodeKeys(LiveCluster cluster, ImportedSpecBuilder tree) =>
        new() { WithoutKeys = RefusedKeys(cluster, tree.Write(new SpecChoices())) };

    /// <summary>Finds the errors that prevent rendering configs from the spec.</summary>
    private static IReadOnlyList<Diagnostic> FindErrors(LiveCluster cluster, ImportedSpecBuilder tree, SpecChoices choices)
    {
        var read = SpecReader.ReadWithoutRules(SpecFile, tree.Write(choices));
        if (read.Spec is null)
        {
            return read.Findings;
        }

        var repeated = cluster.Nodes.CountBy(node => node.Name).Where(name => name.Value > 1);
        return [.. repeated.Select(name => Diagnostic.ForFile(SpecFile, $"several nodes have the name {name.Key}"))];
    }

    /// <summary>Chooses the network keys, the profiles and Cilium's values.</summary>
    private static SpecChoices CompleteChoices(LiveCluster cluster, ImportedSpecBuilder tree, SpecChoices choices)
    {
        choices = ChooseNetworkKeys(cluster, tree, choices);
        choices = choices with { Profiles = Profiles(cluster, tree, choices) };
        if (LiveCilium.Release(cluster.Cluster) is not { } release)
        {
            return choices;
        }

        choices = choices with { HasChartDefaults = !LiveCilium.HasAllValuesOf(Read(cluster, tree, choices), release) };
        return choices with { Values = LiveCilium.OwnValues(Read(cluster, tree, choices), release) };
    }

    /// <summary>
    /// Parses the spec without checking its rules, because a cluster that violates a rule still needs its patches. 'slipway validate'
    /// checks the rules later.
    /// </summary>
    private static ClusterSpec Read(LiveCluster cluster, ImportedSpecBuilder tree, SpecChoices choices)
    {
        var result = SpecReader.ReadWithoutRules(SpecFile, tree.Write(choices));
        var spec = result.Spec ?? throw new BadInputException(result.Findings);
        // Use each node's running network as its final network, because the imported patches will reproduce it.
        return spec with { Nodes = [.. spec.Nodes.Zip(cluster.Nodes, (stanza, node) => stanza with { FinalNetwork = node.Network })] };
    }

    /// <summary>Finds the node keys whose imported values fail validation. A config patch carries those settings instead.</summary>
    private static HashSet<(string Node, string Key)> RefusedKeys(LiveCluster cluster, string text)
    {
        var paths = SpecReader
            .Read(SpecFile, text)
            .Findings.Where(finding => finding.Severity == Severity.Error)
            .Select(error => error.Path);
        return
        [
            .. from path in paths
            from node in cluster.Nodes.Index()
            from key in ImportedNodes.OptionalKeys
            where path.StartsWith($"nodes[{node.Index}].{key}", StringComparison.Ordinal)
            select (node.Item.Name, key),
        ];
    }

    /// <summary>Uses the spec keys for links and for the virtual IP if they are valid and reduce the need for config patches.</summary>
    private static SpecChoices ChooseNetworkKeys(LiveCluster cluster, ImportedSpecBuilder tree, SpecChoices choices)
    {
        // Without an 'interface' key, Slipway's host policy allows DHCP on a validator node. If the running policy allows DHCP although no
        // validator node uses it, omit that key so that the policy stays unchanged.
        var validators = cluster.Nodes.Where(ImportedNodes.IsValidator).ToList();
        if (new LivePolicies(cluster.Cluster).AllowsDhcp && !validators.Exists(node => node.Network.Links.Any(link => link.UsesDhcp)))
        {
            choices = choices with { WithoutKeys = [.. choices.WithoutKeys, .. validators.Select(node => (node.Name, "interface"))] };
        }

        choices = Better(choices, choices with { HasAllLinks = true });
        return Better(choices, choices with { HasVirtualIp = true });

        SpecChoices Better(SpecChoices old, SpecChoices tried) =>
            tree.Write(tried) != tree.Write(old) && Errors(tried) <= Errors(old) && Differences(tried) < Differences(old) ? tried : old;

        int Errors(SpecChoices some) =>
            SpecReader.ReadWithoutRules(SpecFile, tree.Write(some)).Spec is null
                ? int.MaxValue
                : SpecReader.Read(SpecFile, tree.Write(some)).Findings.Count(finding => finding.Severity == Severity.Error);

        long Differences(SpecChoices some)
        {
            var configs = new ImportedConfigs(cluster, tree, Read(cluster, tree, some));
            return cluster.Nodes.Sum(node => (long)configs.CountDifferences(node));
        }
    }

    /// <summary>
    /// Finds the built-in client profile of each validator node: the profile whose rendered config differs least from the running config.
    /// </summary>
    private static Dictionary<string, string> Profiles(LiveCluster cluster, ImportedSpecBuilder tree, SpecChoices choices)
    {
        var validators = cluster.Nodes.Where(ImportedNodes.IsValidator).ToList();
        // A node's config does not depend on the other nodes' clients, so one trial spec per client covers all nodes.
        var configs = s_clients.ToDictionary(
            client => client,
            client => new ImportedConfigs(
                cluster,
                tree,
                Read(cluster, tree, choices with { Profiles = validators.ToDictionary(node => node.Name, _ => client) })
            )
        );
        var found = new Dictionary<string, string>();
        var last = s_clients[0];
        foreach (var node in validators)
        {
            last = s_clients.Prepend(last).Distinct().MinBy(client => configs[client].CountDifferences(node))!;
            found[node.Name] = last;
        }

        return found;
    }

    private static Dictionary<string, IReadOnlyList<string>> Patches(LiveCluster cluster, ImportedConfigs configs, ImportOutput output)
    {
        var own = cluster.Nodes.ToDictionary(node => node.Name, node => configs.FindPatches(node, []) ?? []);
        var shared = cluster.Nodes.ToDictionary(node => node.Name, IReadOnlyList<Sensitive> (_) => []);
        var controlPlanes = OfRole(NodeRole.ControlPlane);
        var workers = OfRole(NodeRole.Worker);
        // Write shared settings only once. Settings that only control planes share must not apply to a worker that is added later.
        (string Name, IReadOnlyList<LiveNode> Nodes)[] groups =
        [
            (All, workers.Count > 0 ? cluster.Nodes : []),
            ("controlPlane", controlPlanes),
            ("worker", workers),
        ];
        var patches = new Dictionary<string, IReadOnlyList<string>>();
        foreach (var (name, nodes) in groups.Where(group => group.Nodes.Count > 1))
        {
            if (SharedPatches.Find(nodes.Select(node => own[node.Name])) is not { Count: > 0 } common)
            {
                continue;
            }

            // Recompute each node's remaining patches on top of the shared ones. In Talos, applying a patch in two parts does not always
            // give the same result as applying it whole.
            var rests = nodes.Select(node => configs.FindPatches(node, [.. shared[node.Name], .. common])).ToList();
            if (!rests.Contains(null))
            {
                Add(name, name, common);
                foreach (var (node, rest) in nodes.Zip(rests))
                {
                    shared[node.Name] = [.. shared[node.Name], .. common];
                    own[node.Name] = rest!;
                }
            }
        }

        foreach (var node in cluster.Nodes)
        {
            Add(SpecChoices.NodeKey(node.Name), node.Name, configs.Check(node, shared[node.Name], own[node.Name], output));
        }

        return patches;

        List<LiveNode> OfRole(NodeRole role) => [.. cluster.Nodes.Where(node => node.Role == role)];

        void Add(string key, string name, IReadOnlyList<Sensitive> texts)
        {
            if (texts.Count > 0)
            {
                patches[key] =
                [
                    .. texts.Select(
                        (text, index) =>
                            output.Keep(texts.Count == 1 ? name : $"{name}-{index + 1}", ImportedVariables.Escape(text.Reveal()))
                    ),
                ];
            }
        }
    }

    /// <summary>
    /// Reports the running validators without writing spec entries for them. A pod does not reveal the profile, disks and patch that it was
    /// generated from, and 'up' would restart a validator whose entry was guessed wrong.
    /// </summary>
    private static void ReportValidators(ClusterObservation cluster, ImportOutput output)
    {
        foreach (var sets in cluster.Validators.GroupBy(set => set.Pair))
        {
            var places = string.Join(", ", sets.Select(set => $"{set.Node} ({set.Id})"));
            if (sets.Key is null)
            {
                output.Note($"validators from 'slipway validator manifest' stay as they are, outside the spec: {places}");
                continue;
            }

            output.LeaveOut(
                $"the validator {sets.Key} on {places} is not imported, and keeps running. To manage it, add it under 'validators', and "
                    + "give its nodes their previous 'disks' and 'profile'; 'slipway plan' then shows what still differs"
            );
        }
    }

    private static void ReportOtherSystems(ClusterObservation cluster, ImportOutput output)
    {
        foreach (var node in (cluster.Nodes ?? []).Where(node => node.RunsOtherSystem))
        {
            output.Note(
                $"{node.Name} does not run Talos ({node.OsImage}), so the spec does not list it. Cilium runs on that node too, with values "
                    + "that are chosen for Talos"
            );
        }
    }

    private static void ReportReleaseAndPolicies(ClusterObservation cluster, ClusterSpec spec, ImportOutput output)
    {
        if (LiveCilium.Release(cluster) is { Owner: null } release)
        {
            foreach (var change in CiliumPlanner.FindValueChanges(release.Values, CiliumValues.For(spec)))
            {
                output.LeaveOut($"'slipway up' would change Cilium's value {change.Path}");
            }
        }

        foreach (var policy in PolicySet.For(spec).Where(policy => PolicySet.IsPolicy(policy.Id)))
        {
            if (!cluster.OwnedPolicies.TryGetValue(policy.Id, out var there) || !ManifestComparison.Covers(policy.Content, there))
            {
                output.LeaveOut($"'slipway up' would change {policy.Id}");
            }
        }
    }
}
