using System.Runtime.CompilerServices;
using Slipway.Core.Configs.Final;
using Slipway.Core.Configs.Generation;
using YamlDotNet.RepresentationModel;

namespace Slipway.Core.Configs;

/// <summary>
/// Reads and edits the parts of a machine config that Talos' firewall depends on. A plan asks the same questions several times, so the
/// answers are kept for as long as the config is.
/// </summary>
internal sealed class FirewallConfig
{
    private static readonly ConditionalWeakTable<Sensitive, FirewallConfig> s_read = [];

    /// <summary>The text of the firewall's documents.</summary>
    private readonly string _rules;

    private Edited? _lastEdit;

    private FirewallConfig(Sensitive text, IReadOnlyList<ConfigDocument> documents)
    {
        Text = text;
        _rules = MachineConfigText.Write(documents.Where(FirewallChain.IsPart));
        Settings = NodeNetworkReader.Read(documents, "").Settings;
        var nodes = ListSubnets(documents, IngressRules.ForNodes);
        var controlPlanes = ListSubnets(documents, IngressRules.ForControlPlanes);
        HasEtcdRule = controlPlanes is not null;
        Operators = [.. (ListSubnets(documents, IngressRules.ForKubelet) ?? []).Except(nodes ?? [])];
        Members = nodes is null ? null : new(nodes, controlPlanes ?? []);
    }

    public Sensitive Text { get; }

    public NetworkSettings Settings { get; }

    /// <summary>The sources of Slipway's rules for nodes and for control planes; null if the config lacks these rules.</summary>
    public MemberAddresses? Members { get; }

    /// <summary>The networks that Slipway's rules admit to the kubelet besides nodes and pods.</summary>
    public IReadOnlyList<string> Operators { get; }

    public Sensitive WithoutRules => field ??= new(MachineConfigText.Write(ListOtherDocuments()));

    private bool HasEtcdRule { get; }

    public static FirewallConfig Read(Sensitive config) =>
        s_read.GetValue(config, text => new(text, MachineConfigText.ReadShared(text.Reveal())));

    public bool HasSameRules(FirewallConfig other) => _rules == other._rules;

    /// <summary>Returns the addresses that Slipway's rules in this config should admit and do not.</summary>
    public MemberAddresses FindMissing(MemberAddresses needed) =>
        Members is null
            ? MemberAddresses.None
            : (HasEtcdRule ? needed : needed with { ControlPlanes = new HashSet<string>() }).Except(Members);

    /// <summary>Returns the config with other addresses in each of Slipway's rules that admit nodes, and with the given subnets.</summary>
    public FirewallConfig Edit(IngressRules rules, MemberAddresses added, MemberAddresses removed, NodeSubnets subnets)
    {
        if (added.IsEmpty && removed.IsEmpty && subnets.IsEmpty)
        {
            return this;
        }

        string[] parts = [.. Describe(added), "without", .. Describe(removed), .. subnets.Describe()];
        if (_lastEdit is not { } last || !last.Key.SequenceEqual(parts))
        {
            var documents = MachineConfigText.ReadCopy(Text.Reveal());
            subnets.AddTo(documents);
            var groups = rules.ListRequired().ToDictionary(rule => rule.Name, rule => rule.Nodes);
            foreach (var rule in documents.Where(FirewallChain.IsRule))
            {
                var group = FirewallOpening.SplitNames(rule.Name ?? "").Max(name => groups.GetValueOrDefault(name));
                // An address that a worker has taken over from a control plane leaves only the rules for control planes.
                var leaving = group == NodeGroup.All ? removed.Nodes : removed.Select(group);
                EditSources(rule.Root, [.. added.Select(group)], [.. leaving]);
            }

            last = _lastEdit = new(parts, Write(documents));
        }

        return last.Result;

        static IEnumerable<string> Describe(MemberAddresses addresses) => [.. addresses.Nodes, "etcd", .. addresses.ControlPlanes];
    }

    /// <summary>Returns the config with the whole firewall of another config.</summary>
    public FirewallConfig WithRulesOf(FirewallConfig other) =>
        HasSameRules(other) ? this : Write([.. ListOtherDocuments(), .. MachineConfigText.ReadShared(other._rules)]);

    private IEnumerable<ConfigDocument> ListOtherDocuments() =>
        MachineConfigText.ReadShared(Text.Reveal()).Where(document => !FirewallChain.IsPart(document));

    /// <summary>Keeps the single addresses last and in order, so that a rule's text does not depend on the order of its edits.</summary>
    private static void EditSources(YamlMappingNode rule, List<string> added, HashSet<string> removed)
    {
        if (added.Count == 0 && removed.Count == 0)
        {
            return;
        }

        var entries = rule.Find("ingress")
            .Maps()
            .Where(entry => !removed.Contains(ReadSubnet(entry)))
            .Concat(added.Select(subnet => YamlBuilder.Map(("subnet", YamlBuilder.Text(subnet)))))
            .DistinctBy(entry => (ReadSubnet(entry), entry.Find("except").Text()));
        rule.Put("ingress", YamlBuilder.List(entries.OrderBy(entry => Cidrs.SourceSortKey(ReadSubnet(entry)), StringComparer.Ordinal)));
    }

    /// <summary>Lists the sources of a rule, or of the shortest-named rule into which it was merged; null if there is neither.</summary>
    private static HashSet<string>? ListSubnets(IReadOnlyList<ConfigDocument> documents, string name) =>
        documents
            .Where(document => FirewallChain.IsRule(document) && FirewallOpening.SplitNames(document.Name ?? "").Contains(name))
            .MinBy(document => document.Name!.Length)
            ?.Root.Find("ingress")
            .Maps()
            .Select(ReadSubnet)
            .ToHashSet();

    private static string ReadSubnet(YamlMappingNode entry) => entry.Find("subnet").Text() ?? "";

    private static FirewallConfig Write(IReadOnlyList<ConfigDocument> documents) =>
        s_read.GetValue(new Sensitive(MachineConfigText.Write(documents)), text => new(text, documents));

    private sealed record Edited(string[] Key, FirewallConfig Result);
}
