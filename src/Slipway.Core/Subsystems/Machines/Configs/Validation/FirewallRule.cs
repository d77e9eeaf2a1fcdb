using System.Globalization;
using System.Net;
using Slipway.Core.Cilium;
using Slipway.Core.Configs.Rendering;
using Slipway.Core.Fit;
using Slipway.MachineConfig.Formats;
using Slipway.MachineConfig.Validation;

namespace Slipway.Core.Configs.Final;

/// <summary>
/// Checks that Talos' firewall leaves the required ports open. The firewall allows established connections, so neither a network trial nor
/// the run would notice a closed port (Talos: internal/app/machined/pkg/controllers/network/nftables_chain_config.go).
/// </summary>
internal static class FirewallRule
{
    private const int MaxSubnetsInHint = 8;

    private const string AnySource = "0.0.0.0/0";

    public static FirewallChain Read(ValidationContext config, RenderRequest request) =>
        FirewallChain.Read(config, request.Firewall is { } cache ? cache.Read : null);

    public static void Check(ValidationContext config, RenderRequest request)
    {
        var chain = Read(config, request);
        if (!chain.IsOn)
        {
            return;
        }

        CheckLoadBalancer(config, request, chain);
        var firewall = new NodeFirewall(chain, DefaultAction(config), request.Spec.Talos);
        CheckDroppedReplies(firewall);
        CheckDenyLists(config, request, chain);

        var hasKubeSpan = NodeNetworkReader.Read(config.Documents, request.Node.Address).HasKubeSpan;
        if (!hasKubeSpan)
        {
            CheckIpsec(firewall, request);
        }

        var ownAddresses = NodeAddresses.Collect([request.Node]);
        foreach (var need in FirewallNeeds.For(request))
        {
            var filtered = need.Sources.Where(source => !(source.IsNodes && hasKubeSpan));
            var blocked = filtered.Where(source => !IsOpen(firewall, need, source, ownAddresses)).ToList();
            if (blocked.Count > 0)
            {
                ReportClosedPort(firewall, need, blocked);
            }
        }
    }

    private static void CheckDroppedReplies(NodeFirewall firewall)
    {
        if (!firewall.DropsReplies)
        {
            return;
        }

        var restricting = firewall.Chain.Rules.Where(rule => !rule.Admits(AnySource));
        foreach (var rule in restricting.Where(rule => rule.Ranges.Any(ports => EphemeralPorts.AreBrokenBy(ports, firewall.Talos))))
        {
            rule.Document.Warning(
                $"Talos {firewall.Talos} also drops replies to connections of the node itself on ports "
                    + $"{EphemeralPorts.Range.Text}, such as DNS and image pulls (siderolabs/talos#13926)",
                $"ports below {EphemeralPorts.Range.First}, or ingress: block in a NetworkDefaultActionConfig"
            );
        }
    }

    /// <summary>Rejects a user's deny list that the default action block would turn into an opening of restricted ports.</summary>
    private static void CheckDenyLists(ValidationContext config, RenderRequest request, FirewallChain chain)
    {
        if (!chain.Blocks || !TalosFirewall.Blocks(request.Spec, request.Node))
        {
            return;
        }

        var restricted = chain.Rules.Where(rule => !IngressRule.Everybody.Any(rule.Subnets.Contains)).ToList();
        foreach (var (document, rule) in config.Documents.Where(FirewallChain.IsRule).Zip(chain.Rules))
        {
            var opened = restricted.Where(other => other.Protocol == rule.Protocol).SelectMany(other => other.Ranges);
            if (
                rule is { IsDenyList: true, IsSlipways: false }
                && opened.FirstOrDefault(ports => rule.Ranges.Any(ports.Overlaps)) is { } ports
            )
            {
                config.Fault(
                    FaultScope.Configs,
                    document.Root,
                    document.Label,
                    $"the node blocks by default, so this rule would open port {ports.Text}/{rule.Protocol} to all but its exceptions",
                    "a rule for ports that everybody may reach",
                    "to block addresses, remove the rule and list them in policies.denyCIDRs"
                );
            }
        }
    }

    private static void CheckIpsec(NodeFirewall firewall, RenderRequest request)
    {
        if (firewall.Chain.Blocks && request.Spec.Nodes.Count > 1 && new ValueReader(request.CiliumValues ?? []).HasIpsec)
        {
            firewall.DefaultAction!.Warning(
                "no rule of Talos' firewall can admit Cilium's IPsec (ESP): a node drops the traffic of another's pods until it has sent "
                    + "some to that node itself",
                "'encryption: {enabled: true, type: wireguard}' in cilium.values, or no firewall of Talos"
            );
        }
    }

    /// <summary>True if every peer of the source can reach all the needed ports.</summary>
    private static bool IsOpen(NodeFirewall firewall, FirewallNeed need, FirewallSource source, IEnumerable<string> ownAddresses)
    {
        if (source.Peers.Count > 0)
        {
            return Ports(need).All(port => source.Peers.All(peer => peer.Any(range => CanReach(range, port))));
        }

        // For a public port, any allowed source is enough, because the operator chooses the clients. If this Talos version also filters
        // replies, UDP must be allowed from anywhere.
        var needsAnySource = firewall.DropsReplies && need.Protocol == FirewallNeeds.Udp;
        return Ports(need).All(port => firewall.Chain.Admits(need.Protocol, port, AdmitsClients));

        bool AdmitsClients(FirewallOpening rule) => needsAnySource ? rule.Admits(AnySource) : rule.Subnets.Count > 0;

        // A node reaches itself over lo, which Talos leaves open.
        bool CanReach(string range, int port) =>
            ownAddresses.Contains(range) || firewall.Chain.Admits(need.Protocol, port, rule => rule.Admits(range));
    }

    private static void ReportClosedPort(NodeFirewall firewall, FirewallNeed need, List<FirewallSource> blocked)
    {
        const string Expected = "a rule that opens it";
        var subject = $"port {need.Ports.Text}/{need.Protocol} ({need.Service})";
        var place = firewall.Chain.Blocks
            ? firewall.DefaultAction!
            : firewall.Chain.Rules.First(rule => Ports(need).Any(port => rule.Concerns(need.Protocol, port))).Document;
        if (need.IsOptional)
        {
            place.Warning($"{subject} is closed to other nodes or pods", Expected);
            return;
        }

        var names = string.Join(", ", blocked.Select(source => source.Name));
        var effect = firewall.DropsReplies
            ? $"Talos {firewall.Talos} drops open connections and replies, too"
            : "open connections go on, and new ones fail";
        var missing = blocked.Exists(source => source.Peers.Count == 0) ? AnySource : "their addresses";
        var hint = firewall.Chain.Blocks
            ? $"add {FormatRule(need)}, or set policies.hostFirewall: true in the spec"
            : $"add {missing} to the rule's ingress";
        place.Error($"{subject} would be closed to {names}: {effect}", Expected, hint);
    }

    private static ConfigValue? DefaultAction(ValidationContext config) =>
        config.Values("NetworkDefaultActionConfig").LastOrDefault()?["ingress"];

    /// <summary>
    /// Warns if the firewall blocks the endpoint's address. This is not an error, because a load balancer may connect from other addresses.
    /// </summary>
    private static void CheckLoadBalancer(ValidationContext config, RenderRequest request, FirewallChain chain)
    {
        if (
            request.Node.Role != NodeRole.ControlPlane
            || request.Spec.FindForeignEndpoint() is not { } address
            || IPAddress.IsLoopback(address)
            || chain.Admits("tcp", ClusterSpec.ApiServerPort, rule => rule.Admits($"{Cidr.Host(address)}"))
            || request.Patches.Prepend(request.BaseConfig).Any(file => UnassignedEndpoint.RunsOwnFailover(file?.Text ?? ""))
        )
        {
            return;
        }

        var list = TalosFirewall.Blocks(request.Spec, request.Node)
            ? "network.operatorCIDRs"
            : "the ingress of your NetworkRuleConfig for that port";
        config.Add(
            request.AtSpecKey(
                Severity.Warning,
                "endpoint",
                $"Talos' firewall closes port {ClusterSpec.ApiServerPort} to {address}, so a load balancer that connects from this "
                    + "address reaches no control plane",
                null,
                $"add {Cidr.Host(address)} to {list}, with every other address that the load balancer connects from"
            )
        );
    }

    private static IEnumerable<int> Ports(FirewallNeed need) => Enumerable.Range(need.Ports.First, need.Ports.Last - need.Ports.First + 1);

    private static string FormatRule(FirewallNeed need)
    {
        var ranges = need
            .Sources.SelectMany(source => source.Peers.Count == 0 ? ["0.0.0.0/0", "::/0"] : source.Peers.SelectMany(peer => peer))
            .Distinct()
            .ToList();
        var subnets = string.Join(", ", ranges.Take(MaxSubnetsInHint).Select(range => $"{{subnet: \"{range}\"}}"));
        return string.Create(
            CultureInfo.InvariantCulture,
            $"'{{apiVersion: v1alpha1, kind: NetworkRuleConfig, name: {need.Protocol}-{need.Ports.First}, portSelector: {{ports: "
                + $"[{need.Ports.Text}], protocol: {need.Protocol}}}, ingress: [{subnets}]}}'"
                + $"{(ranges.Count > MaxSubnetsInHint ? $" with {ranges.Count - MaxSubnetsInHint} subnets more" : "")}"
        );
    }

    /// <param name="DefaultAction">
    /// The config's default ingress action; findings are reported at its location. Never null if the firewall blocks by default.
    /// </param>
    private sealed record NodeFirewall(FirewallChain Chain, ConfigValue? DefaultAction, ReleaseVersion Talos)
    {
        public bool DropsReplies => !Chain.Blocks && Talos < EphemeralPorts.FirstToPassReplies;
    }
}

/// <summary>A port of a node, and the sources that must be able to reach it.</summary>
/// <param name="Service">The service on that port.</param>
internal sealed record FirewallNeed(PortRange Ports, string Protocol, string Service, IReadOnlyList<FirewallSource> Sources)
{
    /// <summary>True if closing the port affects only observability.</summary>
    public bool IsOptional { get; init; }
}

/// <param name="Name">Display name, in the plural.</param>
/// <param name="Peers">
/// The addresses of each peer; one allowed address is enough. Empty for a public port, whose clients the operator chooses.
/// </param>
internal sealed record FirewallSource(string Name, IReadOnlyList<IReadOnlyList<string>> Peers)
{
    /// <summary>True if the source is the cluster's nodes, whose packets bypass the firewall when KubeSpan is on.</summary>
    public bool IsNodes { get; init; }
}

/// <summary>
/// The ports that a cluster requires. <see cref="IngressRules"/> opens these and a few more.
/// </summary>
internal static class FirewallNeeds
{
    private const string Tcp = "tcp";
    public const string Udp = "udp";

    /// <summary>
    /// Lists the ports that a node needs. They are the same for every node of a role, so a mistake in a shared patch is reported only once.
    /// </summary>
    public static IEnumerable<FirewallNeed> For(RenderRequest request)
    {
        var spec = request.Spec;
        var operators = Networks("operators", spec.Network.OperatorCidrs);
        var controlPlanes = Nodes("control planes", spec.ControlPlanes, _ => []);
        var nodes = Nodes("nodes", spec.Nodes, _ => []);
        var kubelets = Nodes("nodes", spec.Nodes, network => network.KubeletAddresses);
        var pods = Networks("pods", PodRanges.For(spec, new ValueReader(request.CiliumValues ?? [])));
        yield return Need(50000, "the Talos API", operators, controlPlanes);
        yield return Need(10250, "kubelet", Nodes("control planes", spec.ControlPlanes, network => network.KubeletAddresses));
        // A manually built cluster may never have opened the next two ports.
        var isByHand = spec.Cilium.Defaults == CiliumDefaults.Chart;
        yield return Need(4240, "Cilium's health checks", kubelets) with
        {
            IsOptional = isByHand,
        };
        yield return Need(4244, "Hubble", kubelets, pods) with
        {
            IsOptional = isByHand,
        };
        var routing = PodRouting.For(spec, request.CiliumValues ?? []);
        foreach (var (service, port) in routing.Ports)
        {
            yield return Need(port, service, kubelets) with
            {
                Protocol = Udp,
            };
        }

        if (request.Node.Role == NodeRole.ControlPlane)
        {
            yield return Need(50001, "trustd, which signs the nodes' certificates", nodes);
            yield return Need(6443, "the Kubernetes API", operators, nodes, pods);
            var members = Nodes("control planes", spec.ControlPlanes, network => network.EtcdAddresses);
            yield return new FirewallNeed(new PortRange(2379, 2380), Tcp, "etcd", Known(members));
        }

        if (ValidatorNodes.Contains(request.Node))
        {
            var validators = new FirewallSource("other validators", []);
            foreach (var range in routing.WithoutTunnel(spec.Policies.Gossip))
            {
                yield return new FirewallNeed(range, Udp, "gossip", [validators]);
            }

            foreach (var range in ValidatorTraffic.GossipOnTcp(spec.Policies))
            {
                yield return new FirewallNeed(range, Tcp, "gossip's port check", [validators]);
            }

            yield return new FirewallNeed(spec.Policies.Rpc, Tcp, "the validator's RPC", Known(pods));
        }

        // A peer connects from its address on the service's network. If that address is unknown, any of the peer's addresses is accepted.
        // Nodes that the spec lists only by DNS name are omitted.
        FirewallSource Nodes(string name, IEnumerable<NodeSpec> peers, Func<NodeNetwork, IReadOnlyList<IPAddress>> used)
        {
            var addresses = peers
                .Select(spec.NetworkOf)
                .Select(network => used(network) is [var first, ..] ? [$"{Cidr.Host(first)}"] : network.Sources);
            return new FirewallSource(name, [.. addresses.Where(ranges => ranges.Count > 0)]) { IsNodes = true };
        }
    }

    private static FirewallSource Networks(string name, IReadOnlyList<string> ranges) =>
        new(name, [.. ranges.Select(range => new[] { range })]);

    private static FirewallNeed Need(int port, string service, params ReadOnlySpan<FirewallSource> sources) =>
        new(new PortRange(port, port), Tcp, service, Known(sources));

    /// <summary>Omits sources whose addresses are not in the spec.</summary>
    private static IReadOnlyList<FirewallSource> Known(params ReadOnlySpan<FirewallSource> sources) =>
        [.. sources.ToArray().Where(source => source.Peers.Count > 0)];
}
