using System.Text.Json.Nodes;
using Slipway.Core.Cilium;
using Slipway.Core.Configs.Rendering;
using Slipway.Core.Policies;
using Slipway.Core.Spec;
using Slipway.MachineConfig;
using Slipway.MachineConfig.Diagnostics;

namespace Slipway.Core.Importing;

/// <summary>
/// Makes a spec of a living cluster, such that a plan against it is empty. Settings without a spec key become patches, found by rendering
/// each node's config from the spec and comparing it with the living one.
/// </summary>
public static class ClusterImport
{
    private const string All = "all";

    private static readonly string[] s_clients = ["agave", "agave-xdp", "firedancer", "rpc"];

    public static ImportedSpec Create(LiveCluster cluster)
    {
        var (tree, notes) = (new SpecTree(cluster), new List<string>());
        var choices = new SpecChoices();
        var first = SpecReader.Read("cluster.yaml", tree.Write(choices));
        notes.AddRange(
            first
                .Findings.Where(finding => finding.Severity == Severity.Error)
                .Select(finding => $"{finding.Path}: {finding.Message}; expected {finding.Expected}")
        );
        // The spec's rules do not allow this cluster; the notes say why.
        if (first.Spec is null)
        {
            return new ImportedSpec(tree.Write(choices), new Dictionary<string, Sensitive>(), notes);
        }

        choices = choices with { Profiles = Profiles(cluster, tree, choices) };
        choices = choices with { Values = Values(cluster, Read(tree, choices), notes) };
        var files = new Dictionary<string, Sensitive>();
        if (tree.StakeList is { } stake)
        {
            files[SpecTree.StakeFile] = new Sensitive(stake);
        }

        choices = choices with { Patches = Patches(cluster, tree, Read(tree, choices), files) };
        var spec = Read(tree, choices);
        notes.AddRange(Leftovers(cluster, tree, spec, files));
        return new ImportedSpec(tree.Write(choices), files, notes);
    }

    private static ClusterSpec Read(SpecTree tree, SpecChoices choices)
    {
        var result = SpecReader.Read("cluster.yaml", tree.Write(choices));
        return result.Spec ?? throw new BadInputException(result.Findings);
    }

    /// <summary>A profile without a layout is the name of a client. Which one it is shows in the settings that the node has.</summary>
    private static Dictionary<string, string> Profiles(LiveCluster cluster, SpecTree tree, SpecChoices choices)
    {
        var validators = cluster.Nodes.Where(ImportedNodes.IsValidator).ToList();
        // No node's config depends on the clients of others, so one spec for each client is enough for all nodes.
        var configs = s_clients.ToDictionary(
            client => client,
            client => new ImportedConfigs(
                cluster,
                tree,
                Read(tree, choices with { Profiles = validators.ToDictionary(node => node.Name, _ => client) })
            )
        );
        var found = new Dictionary<string, string>();
        var last = s_clients[0];
        foreach (var node in validators)
        {
            last = s_clients.Prepend(last).Distinct().MinBy(client => Differences(client))!;
            found[node.Name] = last;

            int Differences(string client) =>
                configs[client].Render(node, []) is { } config
                    ? ConfigDiff.Between(config.Reveal(), node.Config.Reveal()).Count
                    : int.MaxValue;
        }

        return found;
    }

    private static JsonObject Values(LiveCluster cluster, ClusterSpec spec, List<string> notes)
    {
        if (cluster.Cluster.Release is not { } release)
        {
            notes.Add("Cilium is not installed by helm as 'cilium' in kube-system: 'slipway up' would install it beside what runs");
            return [];
        }

        var own = new JsonObject();
        Collect(CiliumValues.For(spec), release.Values, own, "");
        return own;

        void Collect(JsonObject generated, JsonObject live, JsonObject into, string path)
        {
            foreach (var (key, value) in live)
            {
                if (value is JsonObject map && generated[key] is JsonObject other)
                {
                    var inner = new JsonObject();
                    Collect(other, map, inner, $"{path}{key}.");
                    if (inner.Count > 0)
                    {
                        into[key] = inner;
                    }
                }
                else if (!generated.ContainsKey(key) || !JsonNode.DeepEquals(generated[key], value))
                {
                    into[key] = value?.DeepClone();
                }
            }

            foreach (var (key, _) in generated.Where(pair => !live.ContainsKey(pair.Key)))
            {
                notes.Add($"Cilium's value {path}{key} is not set in the cluster; 'slipway up' would set it");
            }
        }
    }

    private static Dictionary<string, IReadOnlyList<string>> Patches(
        LiveCluster cluster,
        SpecTree tree,
        ClusterSpec spec,
        Dictionary<string, Sensitive> files
    )
    {
        var configs = new ImportedConfigs(cluster, tree, spec);
        var own = cluster.Nodes.ToDictionary(
            node => node.Name,
            node =>
                configs.Render(node, []) is { } config ? ConfigPatchWriter.Between(config.Reveal(), node.Config.Reveal(), node.Talos) : []
        );
        // Write shared settings only once.
        var groups = new[]
        {
            (Name: All, Nodes: cluster.Nodes),
            (Name: "controlPlane", Nodes: cluster.Nodes.Where(node => node.Role == NodeRole.ControlPlane).ToList()),
            (Name: "worker", Nodes: cluster.Nodes.Where(node => node.Role == NodeRole.Worker).ToList()),
        };
        var patches = new Dictionary<string, IReadOnlyList<string>>();
        foreach (var (name, nodes) in groups.Where(group => group.Nodes.Count > 1))
        {
            if (nodes.DistinctBy(node => string.Join("---\n", own[node.Name].Select(patch => patch.Reveal()))).Count() == 1)
            {
                Add(name, own[nodes[0].Name]);
                foreach (var node in nodes)
                {
                    own[node.Name] = [];
                }
            }
        }

        foreach (var (name, texts) in own)
        {
            Add(name, texts);
        }

        return patches;

        void Add(string name, IReadOnlyList<Sensitive> texts)
        {
            if (texts.Count == 0)
            {
                return;
            }

            var paths = texts.Select((_, index) => texts.Count == 1 ? $"patches/{name}.yaml" : $"patches/{name}-{index + 1}.yaml").ToList();
            patches[name] = paths;
            foreach (var (path, text) in paths.Zip(texts))
            {
                files[path] = text;
            }
        }
    }

    /// <summary>Changes that a run would still make. Compares the final config, since patches cannot express everything.</summary>
    private static IEnumerable<string> Leftovers(LiveCluster cluster, SpecTree tree, ClusterSpec spec, Dictionary<string, Sensitive> files)
    {
        var configs = new ImportedConfigs(cluster, tree, spec);
        foreach (var node in cluster.Nodes)
        {
            var stanza = spec.Nodes.First(other => other.Name == node.Name);
            var patches = spec
                .Patches.Concat(node.Role == NodeRole.ControlPlane ? spec.ControlPlanePatches : spec.WorkerPatches)
                .Concat(stanza.Patches)
                .Select(patch => new PatchSource(patch.Path!, files[patch.Path!].Reveal()))
                .ToList();
            if (configs.Render(node, patches) is not { } config)
            {
                yield return $"{node.Name}: its machine config cannot be made from this spec; 'slipway validate' says why";
                continue;
            }

            foreach (var change in ConfigDiff.Between(node.Config.Reveal(), config.Reveal()))
            {
                yield return $"{node.Name}: 'slipway up' would change {change.Document} {change.Path}";
            }
        }

        var live = cluster.Cluster.OwnedPolicies;
        foreach (var policy in PolicySet.For(spec).Where(policy => PolicySet.IsPolicy(policy.Id)))
        {
            if (!live.TryGetValue(policy.Id, out var there) || !ManifestComparison.Covers(policy.Content, there))
            {
                yield return $"'slipway up' would change {policy.Id}";
            }
        }
    }
}

/// <summary>A cluster.yaml with its files.</summary>
/// <param name="Text">The cluster.yaml. No secrets.</param>
/// <param name="Files">Patches and lists that it names, by their paths relative to it. They may hold secrets.</param>
/// <param name="Notes">Settings that a spec cannot express or that will change, one sentence each.</param>
public sealed record ImportedSpec(string Text, IReadOnlyDictionary<string, Sensitive> Files, IReadOnlyList<string> Notes);

/// <summary>The configs that one spec gives the nodes of a living cluster. Shared parts are built once.</summary>
internal sealed class ImportedConfigs(LiveCluster cluster, SpecTree tree, ClusterSpec spec)
{
    private readonly JsonObject _values = CiliumValues.For(spec);

    private readonly string? _stake = tree.StakeList;

    private readonly FirewallPatches _firewall = new();

    /// <summary>Null when the config has errors.</summary>
    public Sensitive? Render(LiveNode node, IReadOnlyList<PatchSource> patches)
    {
        var stanza = spec.Nodes.First(other => other.Name == node.Name);
        return NodeRenderer
            .Render(
                new RenderRequest
                {
                    Spec = spec.For(stanza),
                    Node = stanza,
                    Secrets = cluster.Secrets,
                    CiliumValues = _values,
                    StakeList = _stake,
                    Firewall = _firewall,
                    Patches = patches,
                }
            )
            .Config;
    }
}
