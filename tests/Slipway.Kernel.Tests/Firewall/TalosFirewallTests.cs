using System.Globalization;
using System.Net;
using System.Net.Sockets;
using System.Security.Cryptography;
using Slipway.Core.Cilium;
using Slipway.Core.Configs.Rendering;
using Slipway.Core.Policies;
using Slipway.Core.Policies.Simulation;
using Slipway.Core.Spec;
using Slipway.Kernel.Tests.Machine;
using Slipway.MachineConfig.Versions;
using Slipway.Talos.Pki;
using Slipway.Testing.Kernel;

namespace Slipway.Kernel.Tests.Firewall;

/// <summary>The rules of a validator's machine config in a real nftables, and packets from everybody who matters.</summary>
public sealed class TalosFirewallTests : IDisposable
{
    private const string Validator = "10.77.0.1";
    private const string Stranger = "203.0.113.9";
    private const string Operator = "192.0.2.7";
    private const string OtherNode = "10.77.0.12";
    private const string OtherPod = "10.244.2.7";

    /// <summary>In the network of the validator's node, as Cilium has one there.</summary>
    private const string Proxy = "10.244.1.1";

    private readonly VethPair _veth = new();
    private readonly ClusterSpec _spec = Spec();

    public TalosFirewallTests()
    {
        foreach (var address in (string[])[Stranger, Operator, OtherNode, OtherPod])
        {
            _veth.World.Ip("addr", "add", $"{address}/32", "dev", VethPair.WorldLink);
        }

        _veth.Node.Ip("route", "add", "default", "via", "10.77.0.2");
        _veth.Node.Ip("addr", "add", $"{Proxy}/32", "dev", "lo");
        _veth.World.Ip("route", "add", "10.244.1.0/24", "via", Validator);
        var rules = Path.GetTempFileName();
        try
        {
            File.WriteAllText(rules, TalosChains.Write(_spec, Config(_spec, _spec.Nodes[^1]), Validator));
            _veth.Node.Run("nft", "--file", rules);
        }
        finally
        {
            File.Delete(rules);
        }
    }

    public void Dispose() => _veth.Dispose();

    [Theory]
    [InlineData(Stranger, "8001", "22 2379 4240 6443 8899 9100 9962 10250 50000")]
    [InlineData(Operator, "8001 10250 50000", "4240 8899 9100 9962")]
    [InlineData(OtherNode, "4240 4244 8001 8899 9962 9967 10250 50000", "22 2379 9100")]
    [InlineData(OtherPod, "4244 8001 8899 9962 10250", "22 2379 9100 50000")]
    [InlineData(Stranger, "7000", "8080")]
    [InlineData(OtherPod, "8080", "7000")]
    public async Task Only_those_connect_who_have_to(string from, string open, string closed)
    {
        Assert.Equal(open, await FindOpenAsync(from, $"{open} {closed}"));
    }

    /// <summary>So the reports of audit mode tell beforehand whom the firewall will cut off.</summary>
    [Fact]
    public async Task Whatever_Ciliums_policies_open_is_open_here_too()
    {
        // Those policies also name the ports of control planes, where nothing answers on a worker.
        int[] served = [4240, 4244, 8000, 8001, 8002, 8899, 8900, 9100, 9962, 9963, 9964, 9965, 9966, 9967, 10250, 50000];
        var policies = new PolicySimulation(PolicySet.For(_spec));
        var validator = ClusterEnds.Node(_spec.Nodes[^1]);
        var others = ClusterEnds.Node(_spec.Nodes[0]);
        foreach (
            var (end, address) in ((NetworkEnd, string)[])
                [
                    (ClusterEnds.Stranger(_spec), Stranger),
                    (ClusterEnds.Operators(_spec)[0], Operator),
                    (others, OtherNode),
                    (ClusterEnds.JupiterPod(_spec), OtherPod),
                    (ClusterEnds.OtherPod(), OtherPod),
                ]
        )
        {
            var allowed = string.Join(' ', served.Where(port => policies.Judge(end, validator, port).GetsThrough));

            Assert.NotEmpty(allowed);
            Assert.Equal(allowed, await FindOpenAsync(address, allowed));
        }
    }

    [Theory]
    [InlineData(Stranger, 8001, true)]
    // Shreds, repair and QUIC take any port of Agave's own range.
    [InlineData(Stranger, 9999, true)]
    [InlineData(Stranger, 10001, false)]
    [InlineData(Stranger, 51871, false)]
    [InlineData(OtherNode, 51871, true)]
    public void Datagrams_reach_a_validator_from_everywhere(string from, int port, bool arrives)
    {
        using var receiver = _veth.Node.Inside(() => new Socket(AddressFamily.InterNetwork, SocketType.Dgram, ProtocolType.Udp));
        receiver.Bind(new IPEndPoint(IPAddress.Parse(Validator), port));
        using var sender = Socket(from, SocketType.Dgram);
        sender.SendTo([1], new IPEndPoint(IPAddress.Parse(Validator), port));

        Datagrams.AssertArrives(arrives, receiver);
    }

    [Fact]
    public async Task What_the_node_asked_is_answered()
    {
        using var server = Socket(Stranger, SocketType.Stream);
        server.Listen();
        using var client = _veth.Node.Inside(() => new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp));

        Assert.Equal(SocketError.Success, await Handshake.TryAsync(client, Stranger, ((IPEndPoint)server.LocalEndPoint!).Port));
    }

    [Fact]
    public async Task Pods_on_the_node_do_not_meet_it()
    {
        using var pod = new NetworkNamespace();
        _veth.Node.Ip("link", "add", "lxc1", "type", "veth", "peer", "name", "eth0", "netns", pod.Path);
        _veth.Node.Ip("link", "set", "lxc1", "up");
        _veth.Node.Ip("route", "add", "10.244.1.9/32", "dev", "lxc1");
        // The kernel answers for others up to 0.8 s late, unless told otherwise.
        _veth.Node.Run("sysctl", "-w", "net.ipv4.ip_forward=1", "net.ipv4.conf.lxc1.proxy_arp=1", "net.ipv4.neigh.lxc1.proxy_delay=0");
        pod.Ip("addr", "add", "10.244.1.9/32", "dev", "eth0");
        pod.Ip("link", "set", "eth0", "up");
        pod.Ip("route", "add", "default", "dev", "eth0");

        Assert.Equal("9100", await FindOpenAsync(Stranger, "9100", "10.244.1.9"));
    }

    /// <summary>Cilium hands it the packets of pods without a record in conntrack (its rules with NOTRACK).</summary>
    [Fact]
    public async Task Pods_reach_Ciliums_DNS_proxy_on_the_node()
    {
        _veth.Node.Run(
            "nft",
            "add table ip cilium; add chain ip cilium raw { type filter hook prerouting priority -300; }; add rule ip cilium raw "
                + $"ip daddr {Proxy} notrack"
        );

        Assert.Equal("53", await FindOpenAsync(OtherPod, "53", Proxy));
        Assert.Equal("", await FindOpenAsync(Stranger, "53", Proxy));
    }

    /// <summary>Nobody listens: a port is open where the node itself refuses the connection, and closed where nothing comes back.</summary>
    private async Task<string> FindOpenAsync(string from, string ports, string to = Validator)
    {
        var tried = ports
            .Split(' ')
            .Select(async port =>
            {
                using var socket = Socket(from, SocketType.Stream);
                var result = await Handshake.TryAsync(socket, to, int.Parse(port, CultureInfo.InvariantCulture));
                return result == SocketError.TimedOut ? null : port;
            });
        return string.Join(
            ' ',
            (await Task.WhenAll(tried)).OfType<string>().OrderBy(port => port.Length).ThenBy(port => port, StringComparer.Ordinal)
        );
    }

    private Socket Socket(string from, SocketType type)
    {
        var protocol = type == SocketType.Stream ? ProtocolType.Tcp : ProtocolType.Udp;
        var socket = _veth.World.Inside(() => new Socket(AddressFamily.InterNetwork, type, protocol));
        socket.Bind(new IPEndPoint(IPAddress.Parse(from), 0));
        return socket;
    }

    internal static string Config(ClusterSpec spec, NodeSpec node)
    {
        using var random = RandomNumberGenerator.Create();
        var secrets = SecretsFactory.Create(
            spec.Talos,
            TimeProvider.System.GetUtcNow(),
            random,
            new SecretsOptions { ServiceAccountKey = KeyAlgorithm.EcdsaP256 }
        );
        var result = NodeRenderer.Render(
            new RenderRequest
            {
                Spec = spec,
                Node = node,
                Secrets = secrets,
                CiliumValues = CiliumValues.For(spec),
            }
        );
        return result.Config?.Reveal() ?? throw new InvalidOperationException(string.Join('\n', result.Findings));
    }

    private static ClusterSpec Spec() =>
        new()
        {
            Name = "guarded",
            Endpoint = new Uri("https://10.77.0.11:6443"),
            Talos = new ReleaseVersion(1, 13, 9),
            Kubernetes = new ReleaseVersion(1, 34, 1),
            Network = new NetworkSpec
            {
                PodCidrs = ["10.244.0.0/16"],
                ServiceCidrs = ["10.96.0.0/12"],
                OperatorCidrs = ["192.0.2.0/24"],
            },
            Nodes =
            [
                Node("cp1", "10.77.0.11", NodeRole.ControlPlane),
                Node("w2", OtherNode, NodeRole.Worker),
                Node("w1", Validator, NodeRole.Worker) with
                {
                    Profile = "agave",
                },
            ],
            Configs = new BaseConfigSpec(),
            SecretsFile = "secrets.yaml",
            Cilium = new CiliumSpec { Version = CiliumSpec.DefaultVersion, Chart = new ChartSource(ChartSourceKind.StandIn, "") },
            // The firewall follows by itself.
            Policies = new PolicySpec
            {
                Audit = false,
                Open = new Dictionary<string, OpeningSpec>
                {
                    ["exporter"] = new(),
                    ["feed"] = new() { Ports = ["7000/tcp"], From = [$"{Stranger}/32"] },
                },
            },
            Xdp = new XdpSpec(),
        };

    private static NodeSpec Node(string name, string address, NodeRole role) =>
        new()
        {
            Name = name,
            Address = address,
            Role = role,
            Install = new InstallSpec { Disk = "/dev/sda" },
        };
}
