using System.Diagnostics;
using Slipway.Core.Probes.Reports;
using Slipway.Testing.Kernel;

namespace Slipway.Kernel.Tests.Probe;

/// <summary>Relations that hold on any machine; speeds do not.</summary>
public sealed class ProbeProgramTests
{
    private const string Server = "10.77.0.1";

    [Fact]
    public void A_server_counts_what_clients_count()
    {
        using var veth = new VethPair();
        using var server = new Probes.Server(veth.Node);
        var rate = Probes
            .Run(veth.World, "rate", $"{Server}:8001", "--key", "7", "--wait", "60", "--packets", "2000", "--rate", "20000")
            .Rate!;
        var latency = Probes.Run(veth.World, "latency", $"{Server}:8001", "--key", "7", "--count", "50").Latency!;
        var throughput = Probes
            .Run(veth.World, "throughput", $"{Server}:8001", "--key", "7", "--streams", "2", "--seconds", "1")
            .Throughput!;
        var served = server.Stop();

        Assert.Equal((2000, 2000, 0), (rate.Sent, rate.Arrived + rate.Unread, rate.Lost));
        Assert.Equal((rate.Arrived, rate.Arrived * 1232), (served.Packets, served.Bytes));
        Assert.Equal((50, 0), (latency.Count, latency.Failed));
        Assert.True(0 < latency.P50 && latency.P50 <= latency.P99 && latency.P99 <= latency.P999 && latency.P999 <= latency.Max);
        Assert.Equal(52, served.Connections);
        // Of an MTU of 1,500, TCP with timestamps has this much for data.
        Assert.Equal((2, 1448), (throughput.Streams, throughput.Segment));
        Assert.True(throughput.Bytes > 0);
    }

    [Fact]
    public void A_raw_SYN_is_answered_only_by_an_open_port()
    {
        using var veth = new VethPair();
        Filter(veth.Node, "tcp dport 8003 drop");
        using var server = new Probes.Server(veth.Node);

        Assert.Equal(ProbeOutcome.Answered, Probes.Ask(veth.World, "syn", $"{Server}:8001", "--wait", "60").Outcome);
        Assert.Equal(ProbeOutcome.Refused, Probes.Ask(veth.World, "syn", $"{Server}:8002").Outcome);
        Assert.Equal(ProbeOutcome.TimedOut, Probes.Ask(veth.World, "syn", $"{Server}:8003").Outcome);
    }

    [Fact]
    public void Nftables_lists_the_tables_that_have_a_NAT_chain()
    {
        using var veth = new VethPair();
        Filter(veth.Node, "tcp dport 8003 drop");
        Assert.Empty(Probes.Run(veth.Node, "nftables").NatTables!);

        foreach (var (family, table) in new[] { ("ip", "kube-proxy"), ("ip6", "kube-proxy"), ("ip", "flannel-ipv4") })
        {
            veth.Node.Run(
                "nft",
                $"add table {family} {table}; add chain {family} {table} out {{ type nat hook postrouting priority 100; }}"
            );
        }

        Assert.Equal(["flannel-ipv4", "kube-proxy"], Probes.Run(veth.Node, "nftables").NatTables);
    }

    [Fact]
    public void An_overflow_loses_enough_datagrams_to_arm_the_guard()
    {
        using var veth = new VethPair();
        veth.Node.Run("ip", "link", "set", "lo", "up");

        Assert.InRange(Probes.Run(veth.Node, "overflow", "--first-port", "8000", "--last-port", "8030").Packets ?? 0, 1400, 1500);
    }

    [Fact]
    public void Knocking_ends_with_its_time_and_its_packets()
    {
        using var veth = new VethPair();

        Assert.InRange(Probes.Run(veth.World, "knock", $"{Server}:8899", "--rate", "50", "--seconds", "1").Packets ?? 0, 1, 50);
    }

    [Fact]
    public void Packets_that_a_filter_drops_are_lost()
    {
        using var veth = new VethPair();
        // Every tenth of those with 500 bytes; a UDP header has 8.
        Filter(veth.Node, "udp length 508 numgen inc mod 10 0 drop");
        using var server = new Probes.Server(veth.Node);
        var rate = Probes
            .Run(
                veth.World,
                ["rate", $"{Server}:8001", "--key", "7", "--wait", "60", "--packets", "1000", "--rate", "10000", "--size", "500"]
            )
            .Rate!;

        Assert.Equal((1000, 100), (rate.Sent, rate.Lost));
        Assert.Equal(900, rate.Arrived + rate.Unread);
        Assert.Equal(rate.Arrived, server.Stop().Packets);
    }

    [Fact]
    public void A_server_ignores_strangers()
    {
        using var veth = new VethPair();
        using var server = new Probes.Server(veth.Node);
        Assert.Equal(ProbeOutcome.Answered, Wait(() => Probes.Ask(veth.World, "connect", $"{Server}:8001", "--timeout", "30000")).Outcome);

        string[] datagram = ["datagram", Server, "--port", "8001", "--size", "100"];
        Assert.Equal(ProbeOutcome.TimedOut, Probes.Ask(veth.World, [.. datagram, "--key", "8", "--timeout", "100"]).Outcome);
        Assert.Equal(ProbeOutcome.Answered, Probes.Ask(veth.World, [.. datagram, "--key", "7", "--timeout", "10000"]).Outcome);

        var served = server.Stop();
        Assert.Equal((0, 1), (served.Packets, served.Echoed));
    }

    [Fact]
    public void A_server_ends_by_itself()
    {
        using var alone = new NetworkNamespace();
        var began = Stopwatch.GetTimestamp();

        Assert.NotNull(Probes.Run(alone, "serve", "--seconds", "1").Served);
        Assert.True(Stopwatch.GetElapsedTime(began) >= TimeSpan.FromSeconds(1));
    }

    [Fact]
    public void Refused_dropped_and_unreachable_differ()
    {
        using var veth = new VethPair();
        Filter(veth.Node, "tcp dport 8899 drop");

        Assert.Equal(ProbeOutcome.Refused, Probes.Ask(veth.World, "connect", $"{Server}:8900", "--timeout", "30000").Outcome);
        Assert.Equal(ProbeOutcome.Unreachable, Probes.Ask(veth.World, "connect", "192.0.2.1:8900").Outcome);
        var dropped = Probes.Ask(veth.World, "connect", $"{Server}:8899", "--timeout", "300");
        Assert.Equal(ProbeOutcome.TimedOut, dropped.Outcome);
        Assert.InRange(dropped.Milliseconds, 250, 30_000);
    }

    [Theory]
    [InlineData(1500)]
    [InlineData(9000)]
    public void A_packet_over_the_MTU_does_not_pass(int mtu)
    {
        using var veth = new VethPair(mtu);

        Assert.Equal((ProbeOutcome.Answered, mtu), Pass(mtu));
        Assert.Equal((ProbeOutcome.TooBig, mtu), Pass(mtu + 1));

        // What the far end does not take is dropped without a word, as by a switch.
        veth.Node.Ip("link", "set", VethPair.NodeLink, "mtu", "1400");
        Assert.Equal((ProbeOutcome.Answered, mtu), Pass(1400));
        Assert.Equal((ProbeOutcome.TimedOut, mtu), Pass(mtu, timeout: 200));

        (ProbeOutcome, int?) Pass(int size, int timeout = 10_000)
        {
            var answer = Probes.Ask(veth.World, "datagram", Server, "--size", $"{size}", "--timeout", $"{timeout}");
            return (answer.Outcome, answer.PathMtu);
        }
    }

    [Fact]
    public void Answers_of_a_DNS_server_are_told_apart()
    {
        using var veth = new VethPair();
        using var server = Process.Start(
            "nsenter",
            [
                $"--net={veth.Node.Path}",
                "--",
                "dnsmasq",
                "--keep-in-foreground",
                "--conf-file=/dev/null",
                "--no-resolv",
                "--no-hosts",
                "--pid-file",
                "--user=root",
                "--host-record=api.example,10.1.2.3",
                "--host-record=api.example,10.1.2.4",
                "--cname=www.example,api.example",
                "--local=/example/",
            ]
        );
        try
        {
            var known = Wait(() => Resolve("api.example"));
            Assert.Equal(["10.1.2.3", "10.1.2.4"], known.Addresses.Order());
            Assert.Equal(known.Addresses.Order(), Resolve("www.example").Addresses.Order());
            Assert.Equal(ProbeOutcome.NoSuchName, Resolve("none.example").Outcome);
            // It knows nobody to ask about other names.
            Assert.Equal(ProbeOutcome.Refused, Resolve("example.com").Outcome);
            Assert.Equal("REFUSED", Resolve("example.com").Detail);
        }
        finally
        {
            server.Kill();
            server.WaitForExit();
        }

        AnswerReport Resolve(string name) => Probes.Ask(veth.World, "resolve", name, "--server", Server, "--timeout", "30000");
    }

    [Theory]
    [InlineData("""{"jsonrpc":"2.0","result":"ok","id":1}""", "ok")]
    [InlineData("""{"jsonrpc":"2.0","error":{"code":-32005,"message":"Node is unhealthy"},"id":1}""", "Node is unhealthy")]
    [InlineData("""{"result":"ok"}""", null)]
    [InlineData("<html></html>", null)]
    public void Only_JSON_RPC_is_a_validators_answer(string body, string? health)
    {
        using var wire = new VethPair();
        using var rpc = new SolanaRpc(wire.Node, "10.77.0.1:8899", new SolanaCluster("45.0.0"));
        rpc.Instead = stream => SolanaRpc.Answer(stream, body);

        var report = Probes.Run(wire.World, "health", "10.77.0.1:8899", "--timeout", "30000");

        Assert.Equal((health, health is null), (report.Answer?.Detail, report.Problem is not null));
    }

    [Fact]
    public void A_validators_RPC_is_timed_by_its_answers()
    {
        using var wire = new VethPair();
        using var rpc = new SolanaRpc(wire.Node, "10.77.0.1:8899", new SolanaCluster("45.0.0"));

        var latency = Probes.Run(wire.World, "rpc", "10.77.0.1:8899", "--count", "20").Latency!;
        Assert.Equal((20, 0), (latency.Count, latency.Failed));

        rpc.Instead = stream => SolanaRpc.Answer(stream, "{}", "403 Forbidden");
        Assert.Equal(
            "connections were accepted, but not answered",
            Probes.Run(wire.World, "rpc", "10.77.0.1:8899", "--count", "5").Problem
        );
        Assert.StartsWith("Connection refused", Probes.Run(wire.World, "rpc", "10.77.0.1:8900").Problem, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("", 2)]
    [InlineData("fly", 2)]
    [InlineData("connect", 2)]
    [InlineData("connect 10.0.0.1", 2)]
    [InlineData("connect 10.0.0.1:1 --timeout 0", 2)]
    [InlineData("connect 10.0.0.1:1 --timeout", 2)]
    [InlineData("rate 10.0.0.1:1 --speed 3", 2)]
    [InlineData("rate 127.0.0.1:1", 3)]
    [InlineData("connect 127.0.0.1:1", 1)]
    [InlineData("--help", 0)]
    public void Exit_codes_tell_what_happened(string line, int code)
    {
        using var alone = new NetworkNamespace();

        Assert.Equal(code, alone.Try(Probes.File, line.Split(' ', StringSplitOptions.RemoveEmptyEntries)).Code);
    }

    [Fact]
    public void It_needs_nothing_of_the_image_that_it_runs_in()
    {
        Root.Require();
        var root = Directory.CreateTempSubdirectory("slipway-probe-");
        try
        {
            Executables.Copy(Probes.File, Path.Combine(root.FullName, "slipway-probe"));
            Assert.StartsWith(
                "slipway-probe COMMAND",
                Programs.Run("chroot", root.FullName, "/slipway-probe", "--help"),
                StringComparison.Ordinal
            );
            Assert.InRange(new FileInfo(Probes.File).Length, 1, 4_000_000);
        }
        finally
        {
            root.Delete(recursive: true);
        }
    }

    /// <summary>Until the server has started.</summary>
    private static AnswerReport Wait(Func<AnswerReport> ask)
    {
        var answer = ask();
        for (var began = Stopwatch.GetTimestamp(); answer.Outcome == ProbeOutcome.Refused; answer = ask())
        {
            Assert.True(Stopwatch.GetElapsedTime(began).TotalSeconds < 30, "the server does not start");
        }

        return answer;
    }

    private static void Filter(NetworkNamespace home, string rule) =>
        home.Run("nft", $"add table ip t; add chain ip t c {{ type filter hook input priority 0; }}; add rule ip t c {rule}");
}
