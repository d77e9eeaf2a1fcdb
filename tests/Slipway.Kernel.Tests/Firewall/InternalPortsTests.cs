using System.Globalization;
using System.Net;
using System.Net.Sockets;
using Slipway.Core.Spec;
using Slipway.Kernel.Tests.Machine;
using Slipway.Testing.Kernel;

namespace Slipway.Kernel.Tests.Firewall;

/// <summary>Loads the rendered rules of each kind of node into real nftables, and sends packets as each kind of sender.</summary>
public sealed class InternalPortsTests
{
    private const string Mac = "02:00:00:00:00:01";
    private const string WorldMac = "02:00:00:00:00:02";

    private const string Outsider = "outsider";
    private const string Denied = "denied";
    private const string Operator = "operator";
    private const string Customer = "customer";
    private const string ControlPlane = "control plane";
    private const string Worker = "worker";
    private const string Pod = "pod";

    /// <summary>The IPv4 and IPv6 address of each sender. The denied address is inside the range that policies.open admits.</summary>
    private static readonly Dictionary<string, string[]> s_senders = new()
    {
        [Outsider] = ["203.0.113.9", "2001:db8:1::9"],
        [Customer] = ["198.51.100.9", "2001:db8:9::9"],
        [Denied] = ["198.51.100.66", "2001:db8:9::66"],
        [Operator] = ["192.0.2.7", "2001:db8:2::7"],
        [ControlPlane] = ["10.77.0.12", "fd77::12"],
        [Worker] = ["10.77.0.23", "fd77::23"],
        [Pod] = ["10.244.2.7", "fd44::2:7"],
    };

    private static readonly string[] s_nodes = [ControlPlane, Worker];
    private static readonly string[] s_cluster = [.. s_nodes, Pod];
    private static readonly string[] s_anyone = [.. s_cluster, Operator, Customer, Outsider];

    [Fact]
    public async Task Each_sender_reaches_exactly_its_ports_on_each_kind_of_node_in_each_mode()
    {
        // A dropped packet shows only after a timeout, so all nodes are probed at once.
        var probes =
            from policies in (string[])["audit: true", "audit: false", "audit: false, hostFirewall: true"]
            from hasIpv6 in (bool[])[false, true]
            let spec = ReadSpec(policies, hasIpv6)
            from node in spec.Nodes.Where(node => node.Name is "cp1" or "plain" or "validator")
            select ProbeAsync(spec, node, hasIpv6, $"{node.Name} ({policies}{(hasIpv6 ? ", IPv6" : "")})");

        var errors = (await Task.WhenAll(probes)).SelectMany(found => found).ToList();

        Assert.True(errors.Count == 0, string.Join('\n', errors));
    }

    [Fact]
    [Trait("Needs", "vectors")]
    public void Rules_without_a_default_action_are_rendered_as_Talos_rendered_them()
    {
        const string Nodes = "10.5.0.11/32 10.5.0.12/31 10.5.0.14/32 fd05::11/128 fd05::12/127 fd05::14/128";
        const string Pods = "10.244.0.0/16 fd44::/56";
        const string Deny = "0.0.0.0/0,except:198.51.100.66/32 ::/0,except:2001:db8:9::66/128";
        (string Ports, string Protocol, string Sources)[] rules =
        [
            ("2379-2383", "tcp", "10.5.0.11/32 10.5.0.12/31 fd05::11/128 fd05::12/127"),
            ("10250", "tcp", $"{Nodes} {Pods} 10.6.0.0/24 fd06::/64"),
            ("4240, 4244, 9962-9967", "tcp", $"{Nodes} {Pods}"),
            ("6081, 8472", "udp", Nodes),
            ("8899-8900", "tcp", $"{Nodes} {Pods}"),
            ("1-65535", "tcp", Deny),
            ("1-65535", "udp", Deny),
            ("50000", "tcp", "0.0.0.0/0 ::/0"),
        ];
        var documents = rules.Select(
            (rule, index) =>
                $"{{apiVersion: v1alpha1, kind: NetworkRuleConfig, name: r{index}, "
                + $"portSelector: {{ports: [{rule.Ports}], protocol: {rule.Protocol}}}, "
                + $"ingress: [{string.Join(", ", rule.Sources.Split(' ').Select(WriteSource))}]}}"
        );
        var rendered = TalosChains.Write(
            ReadSpec("audit: true", hasIpv6: true),
            string.Join("\n---\n", documents),
            "10.5.0.11",
            "fd05::11"
        );

        // nft printed Talos' interface names as empty strings.
        var recorded = TalosVectors
            .Read("recorded", "firewall-without-default.nft")
            .Replace("\"\", \"\", \"\"", "\"lo\", \"siderolink\", \"kubespan\"", StringComparison.Ordinal);
        Assert.Equal(LoadAndList(recorded), LoadAndList(rendered));

        static string WriteSource(string source) => $"{{subnet: '{source.Replace(",except:", "', except: '", StringComparison.Ordinal)}'}}";
    }

    /// <summary>Lists who must reach each port. All other senders must be dropped.</summary>
    private static IEnumerable<(string Port, string[] Senders)> ListExpected(NodeSpec node, bool blocks)
    {
        var (isControlPlane, isValidator) = (node.Role == NodeRole.ControlPlane, node.Profile is not null);
        var unlisted = blocks ? [] : s_anyone;
        string[] members = [.. s_nodes, Operator];
        yield return ("2379/tcp", isControlPlane ? [ControlPlane] : unlisted);
        yield return ("2380/tcp", isControlPlane ? [ControlPlane] : unlisted);
        yield return ("10250/tcp", [.. s_cluster, Operator]);
        foreach (var port in (int[])[4240, 4244, 9962, 9967])
        {
            yield return ($"{port}/tcp", s_cluster);
        }

        yield return ("8899/tcp", blocks && !isValidator ? [] : s_cluster);
        yield return ("8900/tcp", blocks && !isValidator ? [] : s_cluster);
        yield return ("8472/udp", s_nodes);
        yield return ("50000/tcp", blocks ? members : s_anyone);
        yield return ("22/tcp", unlisted);
        yield return ("53000/udp", unlisted);
        if (isControlPlane)
        {
            yield return ("50001/tcp", blocks ? members : s_anyone);
            yield return ("6443/tcp", blocks ? [.. s_cluster, Operator] : s_anyone);
        }

        if (isValidator)
        {
            yield return ("8001/tcp", s_anyone);
            yield return ("8001/udp", s_anyone);
            yield return ("7000/tcp", [Customer]);
            yield return ("7001/udp", [Customer]);
        }
    }

    /// <returns>One line for each port and address family that admits other senders than expected.</returns>
    private static async Task<List<string>> ProbeAsync(ClusterSpec spec, NodeSpec node, bool hasIpv6, string label)
    {
        // A node without an IPv6 address in the spec may still get one from SLAAC.
        string[] addresses = [node.Address, $"fd77::{node.Address.Split('.')[^1]}"];
        using var host = new NetworkNamespace();
        using var world = new NetworkNamespace();
        Connect(host, world, addresses);
        Load(host, TalosChains.Write(spec, TalosFirewallTests.Config(spec, node), addresses));

        // Talos' default block rate-limits neighbor discovery, so a node with an IPv6 address gets it only on request.
        var blocks = spec.Policies.HostFirewall ?? (!spec.Policies.Audit && node.Profile is not null && !hasIpv6);
        var probes =
            from expected in ListExpected(node, blocks)
            from family in (int[])[0, 1]
            let senders = s_senders.Keys.Where(sender => family == 0 || hasIpv6 || sender is Outsider or Denied or Customer or Operator)
            select CompareAsync(expected.Port, family, [.. senders], expected.Senders);
        return [.. (await Task.WhenAll(probes)).OfType<string>()];

        async Task<string?> CompareAsync(string port, int family, string[] senders, string[] expected)
        {
            var target = new IPEndPoint(IPAddress.Parse(addresses[family]), int.Parse(port[..^4], CultureInfo.InvariantCulture));
            IPAddress[] sources = [.. senders.Select(sender => IPAddress.Parse(s_senders[sender][family]))];
            var arrived = await (
                port.EndsWith("tcp", StringComparison.Ordinal)
                    ? ConnectAsync(world, sources, target)
                    : SendAsync(host, world, sources, target)
            );
            var admitted = string.Join(", ", senders.Where((_, index) => arrived[index]));
            var wanted = string.Join(", ", senders.Intersect(expected));
            return admitted == wanted ? null : $"{label}: {port} at {target.Address} admits [{admitted}], not [{wanted}]";
        }
    }

    /// <summary>Nothing listens, so the node refuses a connection that its firewall admits.</summary>
    private static Task<bool[]> ConnectAsync(NetworkNamespace world, IPAddress[] sources, IPEndPoint target) =>
        Task.WhenAll(
            sources.Select(async source =>
            {
                using var socket = Bind(world, SocketType.Stream, new(source, 0));
                return await Handshake.TryAsync(socket, $"{target.Address}", target.Port) != SocketError.TimedOut;
            })
        );

    private static async Task<bool[]> SendAsync(NetworkNamespace host, NetworkNamespace world, IPAddress[] sources, IPEndPoint target)
    {
        using var receiver = Bind(host, SocketType.Dgram, target);
        foreach (var (index, source) in sources.Index())
        {
            using var sender = Bind(world, SocketType.Dgram, new(source, 0));
            sender.SendTo([(byte)index], target);
        }

        await Task.Delay(TimeSpan.FromSeconds(1.5), TestContext.Current.CancellationToken);
        var (arrived, buffer) = (new bool[sources.Length], new byte[1]);
        while (receiver.Available > 0)
        {
            receiver.Receive(buffer);
            arrived[buffer[0]] = true;
        }

        return arrived;
    }

    private static Socket Bind(NetworkNamespace network, SocketType type, IPEndPoint local)
    {
        var socket = network.Inside(() => new Socket(local.AddressFamily, type, ProtocolType.Unspecified));
        socket.Bind(local);
        return socket;
    }

    /// <summary>Links the namespaces. Static neighbors keep the firewall's rate limit for ICMPv6 out of the results.</summary>
    private static void Connect(NetworkNamespace host, NetworkNamespace world, string[] addresses)
    {
        string[] senders = [.. s_senders.Values.SelectMany(pair => pair)];
        Configure(
            host,
            [$"link add eth0 address {Mac} type veth peer name eth0 address {WorldMac} netns {world.Path}"],
            addresses,
            senders,
            WorldMac
        );
        Configure(world, [], senders, addresses, Mac);

        static void Configure(NetworkNamespace network, string[] first, string[] own, string[] peers, string peerMac) =>
            RunWithFile(
                network,
                "ip",
                "-batch",
                string.Join(
                    '\n',
                    [
                        .. first,
                        "link set eth0 up",
                        .. own.Select(address => $"address add {address} dev eth0{(address.Contains(':') ? " nodad" : "")}"),
                        .. peers.Select(peer => $"route add {peer} dev eth0\nneighbor add {peer} lladdr {peerMac} dev eth0"),
                    ]
                )
            );
    }

    private static void Load(NetworkNamespace network, string table) => RunWithFile(network, "nft", "--file", table);

    /// <summary>Returns a table in nft's normal form.</summary>
    private static string LoadAndList(string table)
    {
        using var network = new NetworkNamespace();
        Load(network, table);
        return network.Run("nft", "--stateless", "list", "ruleset");
    }

    private static void RunWithFile(NetworkNamespace network, string program, string option, string content)
    {
        var file = Path.GetTempFileName();
        try
        {
            File.WriteAllText(file, content + "\n");
            network.Run(program, option, file);
        }
        finally
        {
            File.Delete(file);
        }
    }

    private static ClusterSpec ReadSpec(string policies, bool hasIpv6)
    {
        var read = SpecReader.Read(
            "cluster.yaml",
            $$"""
            name: closed
            endpoint: https://10.77.0.11:6443
            talos: {version: v1.13.9}
            kubernetes: {version: v1.34.1}
            network:
              operatorCIDRs: [192.0.2.0/24, "2001:db8:2::/64"]
              podCIDRs: [10.244.0.0/16{{(hasIpv6 ? ", 'fd44::/56'" : "")}}]
              serviceCIDRs: [10.96.0.0/12{{(hasIpv6 ? ", 'fd96::/112'" : "")}}]
              mtu: 1500
              tunnel: vxlan
            policies: {
              {{policies}},
              gossip: 8000-8030,
              denyCIDRs: [198.51.100.66/32, "2001:db8:9::66/128"],
              open: {feed: {ports: [7000/tcp, 7001/udp], from: [198.51.100.0/24, "2001:db8:9::/64"] } } }
            nodes:
              - {name: cp1, role: controlplane, {{Place(11)}} }
              - {name: cp2, role: controlplane, {{Place(12)}} }
              - {name: cp3, role: controlplane, {{Place(13)}} }
              - {name: validator, role: worker, profile: agave, {{Place(21)}} }
              - {name: plain, role: worker, {{Place(22)}} }
              - {name: other, role: worker, {{Place(23)}} }
            """
        );
        return read.Spec ?? throw new InvalidOperationException(string.Join('\n', read.Findings));

        string Place(int host) =>
            $"address: 10.77.0.{host}, install: {{serial: S{host}}}, "
            + $"interface: {{name: eth0, addresses: [10.77.0.{host}/24{(hasIpv6 ? $", 'fd77::{host}/64'" : "")}], gateway: 10.77.0.1}}";
    }
}
