using Slipway.Rehearsal;
using Slipway.Rehearsal.Nodes;

namespace Slipway.Integration.Tests.Rehearsal.Nodes;

public sealed class EtcdRuleTests
{
    [Fact]
    public async Task Bootstrap_is_not_available_before_cri_runs()
    {
        using var bench = new NodeBench("v1.12.6");
        bench.Node.Apply(ConfigText.ControlPlane("n1"), ApplyMode.Auto, false, null, admin: false);
        await bench.Until(() => bench.Node.Api == NodeApiMode.Cluster);
        Refused(bench.Node, RefusalCode.FailedPrecondition, "not available yet");
    }

    [Fact]
    public async Task From_1_14_on_bootstrap_waits_for_the_install_and_its_reboot()
    {
        using var bench = new NodeBench("v1.14.0");
        bench.Node.Apply(ConfigText.ControlPlane("n1"), ApplyMode.Auto, false, null, admin: false);
        await bench.Until(() => bench.Node.Install == InstallPhase.Installing && bench.Node.Services.Any(service => service.Id == "cri"));
        Refused(bench.Node, RefusalCode.FailedPrecondition, "not available yet");
        await bench.Until(() => bench.Count(LedgerKind.Booted) == 2 && bench.Node.Services.Any(service => service.Id == "kubelet"));
        bench.Node.Bootstrap();
    }

    [Fact]
    public async Task A_worker_does_not_serve_bootstrap()
    {
        using var bench = new NodeBench("v1.12.6", 2);
        await bench.Configure(bench.Nodes[1], ConfigText.ControlPlane("n2"));
        await bench.Configure(bench.Nodes[0], ConfigText.Worker("n1"));
        Refused(bench.Node, RefusalCode.Unimplemented, "control plane");
    }

    [Fact]
    public async Task A_second_bootstrap_finds_the_data_of_the_first()
    {
        using var bench = new NodeBench("v1.13.2");
        await bench.Configure(bench.Node, ConfigText.ControlPlane("n1"));
        bench.Node.Bootstrap();
        bench.Node.Bootstrap();
        await bench.Until(() => bench.Count(LedgerKind.EtcdBootstrapped) == 1);
        Refused(bench.Node, RefusalCode.AlreadyExists, "not empty");
    }

    [Fact]
    public async Task A_power_cut_right_after_the_call_loses_the_intent()
    {
        using var bench = new NodeBench("v1.12.6");
        await bench.Configure(bench.Node, ConfigText.ControlPlane("n1"));
        bench.Node.Bootstrap();
        bench.Node.PowerCut(TimeSpan.FromSeconds(30));
        await bench.Pass(TimeSpan.FromMinutes(10));
        Assert.Equal(0, bench.Count(LedgerKind.EtcdBootstrapped));
        bench.Node.Bootstrap();
        await bench.Until(() => bench.Count(LedgerKind.EtcdBootstrapped) == 1);
    }

    [Fact]
    public async Task A_bootstrapped_node_finds_its_data_after_a_reboot()
    {
        using var bench = new NodeBench("v1.12.6");
        await bench.Configure(bench.Node, ConfigText.ControlPlane("n1"));
        bench.Node.Bootstrap();
        await bench.Until(() => bench.Node.StaticPodsUp);
        var boot = bench.Node.BootId;
        bench.Node.Reboot();
        await bench.Until(() => bench.Node.BootId != boot && bench.Node.StaticPodsUp);
        Assert.Single(bench.Node.EtcdMembers());
        Assert.Equal(1, bench.Count(LedgerKind.EtcdBootstrapped));
    }

    [Fact]
    public async Task A_bootstrap_on_another_control_plane_before_it_joined_makes_a_second_cluster()
    {
        using var bench = new NodeBench("v1.12.6", 2);
        await bench.Configure(bench.Nodes[0], ConfigText.ControlPlane("n1"));
        await bench.Configure(bench.Nodes[1], ConfigText.ControlPlane("n2"));
        bench.Nodes[0].Bootstrap();
        bench.Nodes[1].Bootstrap();
        await bench.Pass(TimeSpan.FromMinutes(2));
        Assert.Equal(2, bench.Ledger.Count(entry => entry.Kind == LedgerKind.EtcdBootstrapped));
        Assert.All(bench.Nodes, node => Assert.Single(node.EtcdMembers()));
    }

    [Fact]
    public async Task Two_of_three_members_away_leave_no_leader()
    {
        using var bench = new NodeBench("v1.12.6", 3);
        foreach (var node in bench.Nodes)
        {
            await bench.Configure(node, ConfigText.ControlPlane(node.Info.Name));
        }

        bench.Node.Bootstrap();
        await bench.Until(() => bench.Nodes.All(node => node.StaticPodsUp));
        bench.Nodes[1].PowerCut(TimeSpan.FromMinutes(5));
        Assert.Equal(3, bench.Node.EtcdMembers().Count);
        bench.Nodes[2].PowerCut(TimeSpan.FromMinutes(5));
        Assert.Equal(RefusalCode.Unknown, Assert.Throws<SimulatedRpcException>(() => bench.Node.EtcdMembers()).Code);
        Assert.False(bench.Kubernetes.Available);
        await bench.Until(() => bench.Kubernetes.Available);
    }

    [Fact]
    public async Task When_all_members_lost_their_data_a_snapshot_brings_it_back_and_a_mere_bootstrap_does_not()
    {
        using var bench = new NodeBench("v1.13.2", 3);
        foreach (var node in bench.Nodes)
        {
            await bench.Configure(node, ConfigText.ControlPlane(node.Info.Name));
        }

        bench.Node.Bootstrap();
        await bench.Until(() => bench.Nodes.All(node => node.StaticPodsUp));
        bench.Kubernetes.Content = [4, 5, 6];
        var snapshot = bench.Node.TakeEtcdSnapshot();
        bench.Kubernetes.Content = [7];

        await LoseData(bench);
        bench.Node.Bootstrap();
        await bench.Until(() => bench.Nodes.All(node => node.StaticPodsUp));
        Assert.Null(bench.Kubernetes.Content);

        await LoseData(bench);
        bench.Node.ReceiveEtcdSnapshot(snapshot);
        bench.Node.Bootstrap(recovers: true);
        await bench.Until(() => bench.Nodes.All(node => node.StaticPodsUp));
        Assert.Equal([4, 5, 6], bench.Kubernetes.Content!);
        Assert.Equal(3, bench.Node.EtcdMembers().Count);
    }

    [Fact]
    public async Task A_member_whose_firewall_does_not_know_a_control_plane_keeps_it_out_of_etcd()
    {
        const string rule =
            "---\n{apiVersion: v1alpha1, kind: NetworkRuleConfig, name: etcd, portSelector: {ports: [2379-2380], protocol: tcp}, "
            + "ingress: [{subnet: 127.0.0.1/32}]}\n";
        using var bench = new NodeBench("v1.13.2", 2);
        await bench.Configure(bench.Node, ConfigText.ControlPlane("n1", documents: rule));
        bench.Node.Bootstrap();
        await bench.Until(() => bench.Node.StaticPodsUp);
        await bench.Configure(bench.Nodes[1], ConfigText.ControlPlane("n2"));
        await bench.Pass(TimeSpan.FromMinutes(5));
        Assert.Single(bench.Node.EtcdMembers());

        bench.Node.Apply(ConfigText.ControlPlane("n1"), ApplyMode.NoReboot, dryRun: false, trial: null, admin: true);
        await bench.Until(() => bench.Node.EtcdMembers().Count == 2);
    }

    private static async Task LoseData(NodeBench bench)
    {
        foreach (var node in bench.Nodes)
        {
            node.Reset(graceful: false, reboot: true, ["EPHEMERAL"]);
        }

        await bench.Until(() => bench.Nodes.All(node => node is { WaitsForEtcd: true, TimeSynced: true }));
    }

    private static void Refused(RehearsedNode node, RefusalCode code, string words)
    {
        var refusal = Assert.Throws<SimulatedRpcException>(() => node.Bootstrap());
        Assert.Equal(code, refusal.Code);
        Assert.Contains(words, refusal.Message, StringComparison.Ordinal);
    }
}
