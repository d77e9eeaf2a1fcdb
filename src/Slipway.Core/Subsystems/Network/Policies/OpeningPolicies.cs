using System.Net;
using System.Text.Json.Nodes;
using Slipway.Core.Cilium;

namespace Slipway.Core.Policies;

/// <summary>Builds one policy for each entry of <c>policies.open</c>, so that flows and simulations can name the entry.</summary>
internal static class OpeningPolicies
{
    public const string Prefix = "slipway-open-";

    /// <summary>The groups of sources that Cilium knows by identity.</summary>
    public static IReadOnlyList<(string Source, string[] Entities)> Groups { get; } =
    [(PortOpening.Nodes, ["host", "remote-node"]), (PortOpening.Cluster, ["cluster"]), (PortOpening.Everybody, ["all"])];

    public static IEnumerable<Manifest> For(ClusterSpec spec) =>
        from opening in PortOpening.All(spec.Policies)
        where ValidatorNodes.Find(spec).Any(opening.IsOn)
        group opening by opening.Name into entry
        select PolicyJson.ClusterPolicy(
            Prefix + entry.Key,
            new JsonObject
            {
                ["description"] = $"Ingress to validator nodes by policies.open.{entry.Key}.",
                ["nodeSelector"] = PolicyJson.Labels(new KeyValuePair<string, string>(ValidatorNodes.LabelKey, ValidatorNodes.LabelValue)),
                // Otherwise, this policy would block all other traffic on a node that no other policy selects.
                ["enableDefaultDeny"] = new JsonObject { ["ingress"] = false, ["egress"] = false },
                ["ingress"] = PolicyJson.List(
                    entry.GroupBy(opening => string.Join(' ', opening.From)).SelectMany(alike => Rules(spec, [.. alike]))
                ),
            }
        );

    /// <summary>
    /// True if a GRE opening needs Cilium's extended IP protocols. The host firewall drops unknown protocols before evaluating policies,
    /// even in audit mode.
    /// </summary>
    public static bool NeedsExtendedProtocols(PolicySpec policies) =>
        policies.Enabled && PortOpening.All(policies).Any(opening => opening.Protocol == PortOpening.Gre);

    public static IEnumerable<Diagnostic> Check(ClusterSpec spec, string file) =>
        PortOpening
            .All(spec.Policies)
            .SelectMany(opening =>
                CheckPorts(spec, opening, file)
                    .Concat(CheckEphemeralPorts(spec, opening, file))
                    .Concat(CheckSources(spec, opening, file))
                    .Concat(CheckGre(spec, opening, file))
            );

    /// <summary>Rejects an opening that exposes the RPC, a control port or Cilium's tunnel to everybody.</summary>
    private static IEnumerable<Diagnostic> CheckPorts(ClusterSpec spec, PortOpening opening, string file)
    {
        const string Expected = "other ports, or networks no wider than /8";
        if (opening is not { Ports: { } ports, IsForEverybody: true })
        {
            yield break;
        }

        (string Name, PortRange Ports)[] closed =
        [
            ("the RPC", spec.Policies.Rpc),
            ("etcd", InternalPorts.Etcd),
            .. HostPolicy.ControlPorts.Select(range => ("a control port", range)),
        ];
        if (opening.Protocol == "tcp" && closed.FirstOrDefault(other => other.Ports.Overlaps(ports)) is { Name: not null } covered)
        {
            yield return CreateError(file, opening, $"{opening.Text} would open {covered.Name} ({covered.Ports.Text}) to anyone", Expected);
        }

        if (opening.Protocol == "udp" && PodRouting.For(spec).TunnelPort is { } tunnel && ports.Overlaps(new PortRange(tunnel, tunnel)))
        {
            yield return CreateError(file, opening, $"{opening.Text} would open Cilium's tunnel ({tunnel}) to anyone", Expected);
        }
    }

    /// <summary>Warns if a node cannot close the ports to other sources without breaking its own connections.</summary>
    private static IEnumerable<Diagnostic> CheckEphemeralPorts(ClusterSpec spec, PortOpening opening, string file) =>
        (
            from node in spec.Nodes
            where opening is { Ports: not null, IsForEverybody: false } && opening.IsOn(node)
            where
                TalosFirewall.IsOn(spec)
                && !TalosFirewall.Blocks(spec, node)
                && EphemeralPorts.AreBrokenBy(opening.Ports!, spec.TalosOf(node))
            let message = $"Talos {spec.TalosOf(node)} leaves {opening.Text} open on {node.Name}: a rule would also drop replies"
            select CreateError(
                file,
                opening,
                message,
                $"ports below {EphemeralPorts.Range.First}, or Talos {EphemeralPorts.FirstToPassReplies}"
            ) with
            {
                Severity = Severity.Warning,
            }
        ).Take(1);

    /// <summary>Reports source networks that the opening would not admit.</summary>
    private static IEnumerable<Diagnostic> CheckSources(ClusterSpec spec, PortOpening opening, string file)
    {
        foreach (var network in Cidrs.ParseAll(opening.Networks).Where(network => IsDenied(spec, network)))
        {
            yield return CreateError(
                file,
                opening,
                $"{network} is inside policies.denyCIDRs, which has precedence",
                "a network that is not denied"
            );
        }

        if (!spec.Policies.Enabled)
        {
            yield break;
        }

        foreach (var (network, members, group, isAll) in FindMembers(spec, opening))
        {
            var message = $"{network} does not admit {members}: Cilium knows them by identity, not by address";
            var finding = CreateError(file, opening, message, $"{group} under 'from'");
            yield return finding with
            {
                Severity = isAll ? Severity.Error : Severity.Warning,
            };
        }
    }

    private static IEnumerable<Diagnostic> CheckGre(ClusterSpec spec, PortOpening opening, string file)
    {
        if (opening.Protocol != PortOpening.Gre)
        {
            yield break;
        }

        if (spec.Policies.Enabled && !spec.Cilium.Version.IsAtLeast(1, 20))
        {
            yield return CreateError(
                file,
                opening,
                $"the host firewall of Cilium {spec.Cilium.Version.Line} drops GRE, and its policies cannot name it",
                "cilium.version 1.20 or newer, or policies.enabled: false"
            );
        }

        if (ValidatorNodes.Find(spec).Any(node => TalosFirewall.Blocks(spec, node)))
        {
            var finding = CreateError(
                file,
                opening,
                "Talos' firewall has no rules for GRE: it passes only replies, so the tunnel works only while the node itself sends",
                "a tunnel that the node starts and keeps alive, or policies.hostFirewall: false"
            );
            yield return finding with
            {
                Severity = Severity.Warning,
            };
        }
    }

    private static Diagnostic CreateError(string file, PortOpening opening, string message, string expected) =>
        Diagnostic.ForFile(file, message, expected) with
        {
            Path = $"policies.open.{opening.Name}",
        };

    /// <summary>
    /// Finds source networks that contain nodes or pods, which fromCIDR never matches. IsAll is true if the network contains nothing else.
    /// </summary>
    private static IEnumerable<(IPNetwork Network, string Members, string Group, bool IsAll)> FindMembers(
        ClusterSpec spec,
        PortOpening opening
    )
    {
        if (opening.IsForEverybody || opening.From.Contains(PortOpening.Cluster))
        {
            return [];
        }

        (string Members, string Group, List<IPNetwork> Ranges)[] kinds =
        [
            ("nodes", PortOpening.Nodes, [.. Cidrs.ParseAll(spec.Nodes.SelectMany(NodeAddresses.List))]),
            ("pods", PortOpening.Cluster, [.. Cidrs.ParseAll(spec.Network.PodCidrs)]),
        ];
        return from network in Cidrs.ParseAll(opening.Networks)
            from kind in kinds
            where
                !opening.From.Contains(kind.Group)
                && kind.Ranges.Exists(range => Cidrs.Contains(network, range) || Cidrs.Contains(range, network))
            select (network, kind.Members, kind.Group, Cidrs.Cover(kind.Ranges, network));
    }

    private static bool IsDenied(ClusterSpec spec, IPNetwork network) => Cidrs.Cover([.. Cidrs.ParseAll(spec.Policies.DenyCidrs)], network);

    /// <param name="alike">
    /// Openings with the same sources. CIDRs and entities get separate rules, because a rule can have only one kind of peer.
    /// </param>
    private static IEnumerable<JsonNode> Rules(ClusterSpec spec, IReadOnlyList<PortOpening> alike)
    {
        var sources = alike[0].From;
        string[] networks = [.. alike[0].Networks.Union(sources.Contains(PortOpening.Operators) ? spec.Network.OperatorCidrs : [])];
        string[] entities = [.. Groups.Where(group => sources.Contains(group.Source)).SelectMany(group => group.Entities)];
        foreach (var (peers, who) in new[] { ("fromCIDR", networks), ("fromEntities", entities) }.Where(kind => kind.Item2.Length > 0))
        {
            // A protocol without ports is written with port 0.
            var ports = alike.Select(opening => PolicyJson.Port(opening.Ports ?? new(0, 0), opening.Protocol.ToUpperInvariant()));
            yield return PolicyJson.From(peers, PolicyJson.Texts(who), ports);
        }
    }
}
