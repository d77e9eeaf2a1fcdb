using System.Net;
using System.Runtime.CompilerServices;
using Slipway.Core.Configs.Final;
using Slipway.Core.Configs.Generation;
using Slipway.MachineConfig.Validation;
using YamlDotNet.RepresentationModel;

namespace Slipway.Core.Configs.Rendering;

/// <summary>
/// Writes and caches the patches for Talos' firewall, which the nodes of a kind share. The rules list every node, so without the cache each
/// of 500 nodes would parse 500 addresses per rule.
/// </summary>
internal sealed class FirewallPatches
{
    private readonly Dictionary<(NodeRole, bool IsValidator, ValidatorClient, ReleaseVersion, bool Blocks), PatchSource> _patches = [];

    /// <summary>
    /// The parsed rules, by document. Most nodes share their documents. The table is weak, so a document that was patched for a single node
    /// is garbage-collected with that node's config.
    /// </summary>
    private readonly ConditionalWeakTable<YamlNode, FirewallOpening> _openings = [];

    public IEnumerable<PatchSource> For(ClusterSpec spec, NodeSpec node)
    {
        if (!TalosFirewall.IsOn(spec))
        {
            return [];
        }

        var blocks = TalosFirewall.Blocks(spec, node);
        var kind = (node.Role, ValidatorNodes.Contains(node), node.Client, spec.TalosOf(node), blocks);
        if (!_patches.TryGetValue(kind, out var patch))
        {
            var text = string.Join("---\n", ListDocuments(spec, node, blocks).Select(ConfigWriter.Write));
            patch = new PatchSource("cluster.yaml, policies", text) { IsGenerated = true };
            patch = patch with { Read = new ParsedSharedPatch(patch) };
            _patches.Add(kind, patch);
        }

        return [patch];
    }

    /// <param name="document">A document of a patched config. It must not be modified afterwards.</param>
    /// <param name="rule">The same document as a value of that config; findings are reported at its location.</param>
    public FirewallOpening Read(ConfigDocument document, ConfigValue rule) =>
        _openings.GetValue(document.Root, _ => FirewallOpening.Read(rule)) with
        {
            Document = rule,
        };

    public static IEnumerable<string> ListSources(ClusterSpec spec, IngressRule rule) =>
        rule.Networks.Concat(MemberAddresses.FromSpec(spec, spec.Nodes).Select(rule.Nodes));

    public static YamlMappingNode CreateRule(string name, string protocol, IEnumerable<PortRange> ports, YamlSequenceNode ingress)
    {
        var selected = ports.Select(range => range.Count == 1 ? YamlBuilder.Number(range.First) : YamlBuilder.Text(range.Text));
        return YamlBuilder.Document(
            FirewallChain.RuleKind,
            ("name", YamlBuilder.Text(name)),
            ("portSelector", YamlBuilder.Map(("ports", YamlBuilder.List(selected)), ("protocol", YamlBuilder.Text(protocol)))),
            ("ingress", ingress)
        );
    }

    /// <summary>
    /// Builds the ingress entries that admit the subnets, except the denied ranges. An entry can have only one exception, which Talos
    /// applies to the whole rule.
    /// </summary>
    public static YamlSequenceNode CreateIngress(IEnumerable<string> subnets, IReadOnlyCollection<IPNetwork> denied) =>
        YamlBuilder.List(
            from subnet in subnets.Distinct(StringComparer.Ordinal).OrderBy(Cidrs.SourceSortKey, StringComparer.Ordinal)
            from except in denied
                .Where(range => Cidrs.Overlaps(range, subnet))
                .Select(range => YamlBuilder.Text($"{range}"))
                .DefaultIfEmpty()
            select YamlBuilder.Map(("subnet", YamlBuilder.Text(subnet)), ("except", except))
        );

    private static IEnumerable<YamlMappingNode> ListDocuments(ClusterSpec spec, NodeSpec node, bool blocks)
    {
        if (blocks)
        {
            yield return YamlBuilder.Document(FirewallChain.DefaultActionKind, ("ingress", YamlBuilder.Text("block")));
        }

        var rules = new IngressRules(spec, node);
        var denied = DenyPolicies.ListDeniedRanges(spec);
        foreach (var rule in blocks ? rules.ListOpening() : rules.ListClosing())
        {
            yield return CreateRule(rule.Name, rule.Protocol, rule.Ports, CreateIngress(ListSources(spec, rule), denied));
        }
    }
}
