using Slipway.Core.Doctor;
using Slipway.Core.Spec;
using Slipway.MachineConfig;
using Slipway.MachineConfig.Versions;
using Slipway.Testing.Clusters;

namespace Slipway.Core.Tests.Checks.Doctor.Checks;

/// <summary>The checks know what each driver refuses, before the machine is installed.</summary>
public sealed class DriverChecksTests
{
    private const string Ethernet = "apiVersion: v1alpha1\nkind: EthernetConfig\nname: eth0\n";
    private const string Functions = "{version: v1alpha1, machine: {sysfs: {class.net.eth0.device.sriov_numvfs: '2'}}}";
    private const string Filter = "xdp: {mode: observe}";
    private const string Validator = "validators: [{name: v, image: 'r.example/agave:v4.5.0', nodes: [w1]";
    private const string ZeroCopy = Validator + ", arguments: [--xdp-zero-copy]}]";

    [Theory]
    [InlineData("mlx5_core", 9000, Filter, "", null)]
    [InlineData("mlx5_core", 1500, Filter, Ethernet + "features: {rx-lro: true}", "rx-lro")]
    [InlineData("mlx5_core", 1500, Filter, Ethernet + "features: {rx-gro-hw: true, rx-lro: false}", "rx-gro-hw")]
    [InlineData("mlx5_core", 1500, Filter, Functions, null)]
    [InlineData("ixgbe", 1500, Filter, Functions, "virtual functions")]
    [InlineData("igb", 9000, Filter, "", "up to MTU 3046")]
    [InlineData("bnxt_en", 9000, Filter, Ethernet + "channels: {combined: 4}", null)]
    [InlineData("bnxt_en", 9000, Filter, Ethernet + "channels: {rx: 4, tx: 4}", "separate RX and TX")]
    [InlineData("bnxt_en", 1500, ZeroCopy, "", "no zero copy")]
    [InlineData("mlx5_core", 3498, ZeroCopy, "", null)]
    [InlineData("mlx5_core", 3499, ZeroCopy, "", "up to MTU 3498")]
    [InlineData("ixgbe", 9000, Validator + "}]", "", null)]
    [InlineData("ice", 3400, "cilium: {version: v1.18.2, acceleration: native}", "", "up to MTU 3046")]
    [InlineData("ice", 9000, "cilium: {version: v1.19.6, acceleration: native}", "", null)]
    [InlineData("igc", 9000, "cilium: {version: v1.19.6, values: {loadBalancer: {acceleration: native}}}", "", "up to MTU 1500")]
    public void A_program_that_the_driver_refuses_stops_the_install(string driver, int mtu, string keys, string config, string? reason)
    {
        var failed = FindStops(Blank(driver, mtu, keys).Intending(config));

        Assert.Equal(reason is null ? 0 : 1, failed.Count);
        Assert.All(failed, line => Assert.Contains(reason!, line.Got, StringComparison.Ordinal));
    }

    [Theory]
    [InlineData(128, "own", false)]
    [InlineData(192, "own", true)]
    [InlineData(192, "tcx", false)]
    public void Ixgbe_takes_the_filter_with_at_most_128_CPUs(int cpus, string slot, bool isRefused)
    {
        var subject = Blank("ixgbe", 1500, Filter);
        var node = subject.Node with { Layout = subject.Node.Layout! with { XdpSlot = slot } };

        Assert.Equal(isRefused, FindStops(subject with { Node = node, Seen = subject.Seen with { Threads = cpus } }).Count > 0);
    }

    [Theory]
    [InlineData("mlx5_core", 9000, CheckOutcome.Warn)]
    [InlineData("mlx5_core", 1500, CheckOutcome.Pass)]
    [InlineData("ice", 9000, CheckOutcome.Pass)]
    public void The_quarantine_needs_linear_headers(string driver, int mtu, CheckOutcome outcome) =>
        Assert.Equal(outcome, Blank(driver, mtu, "xdp: {mode: enforce, quarantine: true}").Line("link.xdp", "eth0").Outcome);

    [Fact]
    public void Each_member_of_a_future_bond_is_judged_at_the_MTU_of_the_bond()
    {
        var subject = Blank("mlx5_core", 1500, Filter, "name: bond0, mtu: 9000, bond: {members: [{name: eth0}, {name: eth1}]}");
        var seen = subject.Seen with { Links = [.. subject.Seen.Links, Subjects.Nic("eth1", null, 1500, 3, driver: "ixgbe")] };

        Assert.Equal("eth1", Assert.Single(FindStops(subject with { Seen = seen })).Subject);
    }

    [Theory]
    [InlineData("v1.13.9", "", true)]
    [InlineData("v1.13.9", "module_blacklist=irdma2", true)]
    [InlineData("v1.13.9", "module_blacklist=nouveau,irdma", false)]
    [InlineData("v1.10.7", "", false)]
    public void Ice_takes_a_number_of_queues_only_without_irdma(string talos, string argument, bool isRefused)
    {
        var subject = Blank("ice", 1500, "").Intending(Ethernet + "channels: {combined: 4}");
        var spec = subject.Spec! with { Talos = ReleaseVersion.Parse(talos) };

        Assert.Equal(
            isRefused,
            FindStops(subject with { Spec = spec, Intent = subject.Intent with { KernelArguments = [argument] } }).Count > 0
        );
    }

    [Theory]
    [InlineData("rings: {rx: 1024}\nchannels: {combined: 8}", 2)]
    [InlineData("rings: {rx: 4096}\nchannels: {combined: 4}", 0)]
    public void A_running_node_is_warned_only_of_settings_that_change(string running, int warnings)
    {
        var subject = Blank("ice", 1500, ZeroCopy).Intending(Ethernet + "rings: {rx: 4096}\nchannels: {combined: 4}");
        subject = subject with
        {
            Stage = CheckStages.BeforeChange,
            Seen = subject.Seen with { Config = new Sensitive(Ethernet + running) },
        };

        Assert.Equal(Enumerable.Repeat(CheckOutcome.Warn, warnings), subject.Lines("link.ethtool").Select(line => line.Outcome));
    }

    [Theory]
    [InlineData("ice", 5000, 0, CheckOutcome.Warn, "5000 dropped")]
    [InlineData("mlx5_core", 5000, 0, CheckOutcome.Warn, "5000 dropped")]
    [InlineData("mlx5_core", 600, 0, CheckOutcome.Pass, "600 dropped")]
    [InlineData("igb", 0, 600, CheckOutcome.Warn, "600 overruns")]
    [InlineData("igb", 5000, 0, CheckOutcome.Pass, "0 overruns")]
    [InlineData("virtio_net", 5000, 0, CheckOutcome.Pass, "not visible")]
    [InlineData("ixgbe", 0, 0, CheckOutcome.Pass, "not visible")]
    public void Loss_is_read_where_the_driver_counts_it(string driver, int drop, int fifo, CheckOutcome outcome, string found)
    {
        var subject = Subjects.Worker(links: Subjects.Nic("eth0", null, 1500, driver: driver)) with
        {
            Detail = new() { Counters = [new("eth0", 1_000_000, 0, (ulong)drop, (ulong)fifo, 0)] },
        };

        var line = subject.WithFile("/proc/uptime", FileContent.FromText("1000.25 63000.10")).Line("link.errors", "eth0");

        Assert.Equal(outcome, line.Outcome);
        Assert.Contains(found, line.Got, StringComparison.Ordinal);
    }

    private static List<CheckLine> FindStops(NodeSubject subject) =>
        [
            .. NodeChecks
                .At(subject.Stage)
                .Where(check => check is { EndsRun: true, Id: "link.xdp" or "link.ethtool" })
                .SelectMany(check => check.Evaluate(subject))
                .Where(line => line.Outcome == CheckOutcome.Fail),
        ];

    private static NodeSubject Blank(string driver, int mtu, string keys, string link = "name: eth0")
    {
        var text = $$"""
            name: lab
            endpoint: https://10.0.0.11:6443
            talos: {version: v1.13.9, extensions: [example/slipway-xdp, siderolabs/intel-ice-firmware]}
            kubernetes: {version: v1.34.1}
            network: {mtu: {{mtu}} }
            profiles: {v: {client: {{(keys == Filter ? "agave" : "agave-xdp")}} } }
            nodes:
            - {name: cp1, address: 10.0.0.11, role: controlplane, install: {serial: A} }
            - {name: w1, address: 10.0.0.21, role: worker, install: {serial: B}, profile: v, interface: { {{link}} } }
            {{keys}}
            """;
        var (spec, findings) = SpecReader.Read("cluster.yaml", text);
        Assert.True(spec is not null, string.Join('\n', findings));
        var subject = Subjects.Worker(links: Subjects.Nic("eth0", "10.0.0.21", 1500, driver: driver));
        return subject with
        {
            Spec = spec,
            Node = spec.Nodes[1],
            Stage = CheckStages.BlankMachine,
            Seen = subject.Seen with { Disks = [] },
        };
    }
}
