using System.Net;
using Slipway.Core.Configs.Final;
using Slipway.Core.Configs.Generation;
using Slipway.MachineConfig.Validation;
using YamlDotNet.RepresentationModel;

namespace Slipway.Core.Configs.Rendering;

/// <summary>
/// Completes the firewall of a patched config, whose default action is only now known. With the action block, the rules for a port add up.
/// Without it, they intersect, so overlapping rules are merged here. A port that has a rule then admits the same sources in both modes.
/// </summary>
internal static class FirewallMerge
{
    private static readonly string[] s_protocols = ["tcp", "udp"];

    public static void Apply(List<ConfigDocument> config, RenderRequest request, SourceMap sources)
    {
        if (!TalosFirewall.IsOn(request.Spec))
        {
            return;
        }

        var context = new ValidationContext(request.SpecFile, config, request.Spec.Talos, [], sources);
        var chain = FirewallChain.Read(context, request.Firewall is { } cache ? cache.Read : null);
        // Invalid rules stay as they are, so that the validation reports them.
        var rules = config.Where(FirewallChain.IsRule).Zip(chain.Rules).Where(rule => rule.Second.IsValid).ToList();
        var denied = DenyPolicies.ListDeniedRanges(request.Spec);
        if (chain.Blocks)
        {
            foreach (var (document, rule) in rules.Where(rule => !sources.IsShared(rule.First)))
            {
                AddExceptions(config, document, rule, denied, sources);
            }

            return;
        }

        MergeOverlaps(config, rules.FindAll(rule => !rule.Second.IsDenyList), request);
        foreach (var protocol in denied.Count > 0 ? s_protocols : [])
        {
            var ingress = FirewallPatches.CreateIngress(IngressRule.Everybody, denied);
            Add(config, $"slipway-deny-{protocol}", protocol, [new(1, ushort.MaxValue)], ingress);
        }
    }

    private static void AddExceptions(
        List<ConfigDocument> config,
        ConfigDocument document,
        FirewallOpening rule,
        IReadOnlyCollection<IPNetwork> denied,
        SourceMap sources
    )
    {
        var admitted = denied.Where(range => rule.AdmitsPart($"{range}")).ToList();
        if (admitted.Count > 0)
        {
            var exceptions = FirewallPatches.CreateIngress(rule.Subnets, admitted).Maps().Where(entry => entry.Find("except") is not null);
            var own = sources.Own(config, document).Root;
            own.Put("ingress", YamlBuilder.List([.. own.Find("ingress").Maps(), .. exceptions]));
        }
    }

    /// <summary>Moves the ports that several rules cover to a new rule, which has all their names and all their sources.</summary>
    private static void MergeOverlaps(
        List<ConfigDocument> config,
        List<(ConfigDocument Document, FirewallOpening Rule)> written,
        RenderRequest request
    )
    {
        var parts = written.ConvertAll(one => new Part(one.Rule.Name, one.Rule.Protocol, [.. one.Rule.Ranges], one.Rule.ListAdmitted));
        // Under the action block, Slipway's rules for these ports would add their sources too.
        var required = new IngressRules(request.Spec, request.Node)
            .ListRequired()
            .Select(rule => new Part(rule.Name, rule.Protocol, rule.Ports, () => FirewallPatches.ListSources(request.Spec, rule)))
            .ToList();
        var shared = (
            from protocol in s_protocols
            let candidates = parts.Concat(required).Where(part => part.Protocol == protocol).ToList()
            from segment in PortRange.Split(candidates.SelectMany(part => part.Ports))
            where parts.Exists(part => part.Protocol == protocol && part.Covers(segment))
            let covering = candidates.Where(part => part.Covers(segment)).DistinctBy(part => part.Name).ToList()
            where covering.Count > 1
            select (Protocol: protocol, Ports: segment, Parts: covering)
        ).ToList();

        foreach (var (document, rule) in written)
        {
            var taken = shared.Where(segment => segment.Protocol == rule.Protocol).Select(segment => segment.Ports).ToList();
            if (rule.Ranges.Any(range => taken.Exists(range.Overlaps)))
            {
                config.RemoveAll(other => ReferenceEquals(other, document));
                Add(
                    config,
                    rule.Name,
                    rule.Protocol,
                    PortRange.Without(rule.Ranges, taken),
                    YamlBuilder.List(document.Root.Find("ingress").Maps())
                );
            }
        }

        foreach (var merged in shared.GroupBy(segment => FirewallOpening.JoinNames(segment.Parts.Select(part => part.Name))))
        {
            var ingress = FirewallPatches.CreateIngress(merged.First().Parts.SelectMany(part => part.ListSources()), denied: []);
            Add(config, merged.Key, merged.First().Protocol, [.. merged.Select(segment => segment.Ports)], ingress);
        }
    }

    private static void Add(List<ConfigDocument> config, string name, string protocol, List<PortRange> ports, YamlSequenceNode ingress)
    {
        if (ports.Count > 0)
        {
            config.Add(new(FirewallPatches.CreateRule(name, protocol, ports, ingress), "v1alpha1", FirewallChain.RuleKind, name));
        }
    }

    private sealed record Part(string Name, string Protocol, IReadOnlyList<PortRange> Ports, Func<IEnumerable<string>> ListSources)
    {
        public bool Covers(PortRange segment) => Ports.Any(segment.Overlaps);
    }
}
