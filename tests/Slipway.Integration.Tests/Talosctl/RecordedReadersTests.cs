using Slipway.Core.Observing;
using Slipway.Core.Ports;
using Slipway.Core.Spec;
using Slipway.Integration.Tests.Talos.Server;
using Slipway.Talos.Connections;
using Slipway.Talos.Cosi;
using Slipway.Testing.Clusters;
using Slipway.Testing.Simulation.Commands;

namespace Slipway.Integration.Tests.Talosctl;

/// <summary>Serves the resources that were recorded of real Talos to Slipway's own readers.</summary>
public sealed class RecordedReadersTests
{
    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Fact]
    public async Task A_blank_machine_is_read_with_its_identity_link_and_empty_disks()
    {
        var node = WithRecordings(ScriptedNode.InMaintenance(), "maintenance");
        node.Disks =
        [
            new()
            {
                DeviceName = "/dev/nvme0n1",
                Serial = "SYS21",
                Size = 32_212_254_720,
            },
        ];
        await using var server = await FakeTalosServer.StartAsync(node);
        await using var fleet = new FleetOf(server.Port);

        var seen = await fleet.Node.ObserveAsync(ObservationDepth.Full, Cancel);

        Assert.Equal((NodeMode.Maintenance, NodeStage.Maintenance, true), (seen.Mode, seen.Stage, seen.Ready));
        Assert.Equal(("5a11b0a7-0000-4000-8000-000000000021", "SN21", false), (seen.Uuid, seen.Serial, seen.IsRehearsed));
        Assert.Equal(["52:54:00:00:00:21"], seen.Macs);
        var link = Assert.Single(seen.Links);
        // virtio tells no speed: Talos shows 4294967295.
        Assert.Equal(("enp0s4", true, true, 1500, 0), (link.Name, link.IsPhysical, link.Up, link.Mtu, link.SpeedMbit));
        Assert.Equal(["10.0.0.21/24", "fe80::5054:ff:fe00:21/64"], link.Addresses);
        Assert.Equal("", Assert.Single(seen.Disks).Content);
    }

    [Fact]
    public async Task A_worker_is_read_with_its_boot_entry_extension_and_unmet_condition()
    {
        var node = WithRecordings(ScriptedNode.Configured(), "worker");
        await using var server = await FakeTalosServer.StartAsync(node);
        await using var fleet = new FleetOf(server.Port);

        var seen = await fleet.Node.ObserveAsync(ObservationDepth.Full, Cancel);

        Assert.Equal((NodeMode.Configured, NodeStage.Running, false), (seen.Mode, seen.Stage, seen.Ready));
        Assert.Equal(new UnmetCondition("nodeReady", "node \"worker1\" is not ready"), Assert.Single(seen.Unmet));
        Assert.Equal("Talos-v1.13.9~1.efi", seen.Boot!.Entry);
        Assert.Contains(" isolcpus=managed_irq,2-3 ", seen.Boot.Cmdline, StringComparison.Ordinal);
        Assert.Equal([("slipway-xdp", "0.1.0")], seen.Boot.Extensions.Select(extension => (extension.Name, extension.Version)));
        Assert.Null(seen.Boot.SchematicId);
    }

    [Fact]
    public async Task The_offloads_of_a_NIC_are_read_and_the_spec_knows_each_of_their_names()
    {
        await using var server = await FakeTalosServer.StartAsync(WithRecordings(ScriptedNode.Configured(), "worker"));
        await using var fleet = new FleetOf(server.Port);

        var detail = await fleet.Node.DetailAsync(Cancel);

        var subject = (Subjects.Worker() with { Detail = detail }).Intending(
            "{apiVersion: v1alpha1, kind: EthernetConfig, name: eth0, channels: {rx: 1}, "
                + "features: {rx-gro: true, rx-gro-hw: false, rx-lro: true, gro: true}}"
        );
        Assert.Equal(
            [
                ("1", null),
                ("on", null),
                ("off [fixed]", null),
                ("off [fixed]", "the NIC does not support changing it: remove it from the config"),
                ("no such feature", "Talos accepts only the kernel's names: write rx-gro"),
            ],
            subject.Lines("link.ethtool").Select(line => (line.Got!, line.Fix))
        );
        Assert.Equal(
            Assert.Single(detail.Ethernets).Features.Keys.Order(StringComparer.Ordinal),
            Offloads.Names.SelectMany(Offloads.Expand).Distinct().Order(StringComparer.Ordinal)
        );
    }

    [Fact]
    public async Task A_control_plane_is_read_with_its_member_labels_and_discovered_peers()
    {
        await using var server = await FakeTalosServer.StartAsync(WithRecordings(ScriptedNode.Configured(), "controlplane"));
        await using var fleet = new FleetOf(server.Port);

        var seen = await fleet.Node.ObserveAsync(ObservationDepth.Full, Cancel);

        Assert.Equal((NodeStage.Running, true, "dd6725e3112e133a"), (seen.Stage, seen.Ready, seen.EtcdMemberId));
        Assert.Empty(seen.Unmet);
        Assert.Equal("", (await fleet.Node.DetailAsync(Cancel)).KubernetesLabels!["node-role.kubernetes.io/control-plane"]);
        Assert.Equal(["cp1", "cp2", "cp3"], await fleet.Node.DiscoveredControlPlanesAsync(Cancel));
    }

    [Fact]
    public async Task The_holder_of_a_virtual_IP_has_it_before_its_own_address_on_its_link_and_in_discovery()
    {
        var node = WithRecordings(ScriptedNode.Configured(), "controlplane");
        node.With(CosiKinds.LinkStatus, "eth0", "index: 2\ntype: ether\nkind: veth\nmtu: 1500");
        await using var server = await FakeTalosServer.StartAsync(node);
        await using var fleet = new FleetOf(server.Port);
        var wanted = Assert.Single(Recordings.Read("controlplane", "operatorspecs")).GetProperty("spec");
        var (link, vip) = (wanted.GetProperty("linkName").GetString(), wanted.GetProperty("vip").GetProperty("ip").GetString()!);

        var seen = await fleet.Node.ObserveAsync(ObservationDepth.Full, Cancel);

        Assert.Equal([$"{vip}/32", "10.5.0.11/24", "fe80::5054:ff:fe00:11/64"], seen.Links.Single(one => one.Name == link).Addresses);
        Assert.Equal([vip, "10.5.0.11"], await fleet.Node.DiscoveredAddressesAsync("cp1", Cancel));
    }

    [Fact]
    public async Task A_static_pod_that_runs_after_an_earlier_exit_is_ready_and_has_no_problem()
    {
        var node = WithRecordings(ScriptedNode.Configured(), "controlplane");
        node.With(CosiKinds.StaticPod, "kube-controller-manager", "kind: Pod");
        await using var server = await FakeTalosServer.StartAsync(node);
        await using var fleet = new FleetOf(server.Port);

        var (_, _, _, started, isReady, problem) = Assert.Single(await fleet.Node.ControlPlanePodsAsync(Cancel));

        Assert.Equal((new DateTimeOffset(2026, 12, 26, 21, 53, 49, TimeSpan.Zero), true, null), (started, isReady, problem));
    }

    [Fact]
    public async Task The_folder_of_etcd_is_not_taken_for_a_partition_to_wipe()
    {
        await using var server = await FakeTalosServer.StartAsync(WithRecordings(ScriptedNode.InMaintenance(), "worker"));
        using var connection = TestChannels.Patient.Connect(
            new TalosTarget
            {
                Name = "w1",
                Host = "127.0.0.1",
                Port = server.Port,
            },
            TalosCredentials.Maintenance(null)
        );

        Assert.Equal(["EPHEMERAL"], await new NodeResources(new ResourceState(connection)).DataPartitionsAsync(Cancel));
    }

    private static ScriptedNode WithRecordings(ScriptedNode node, string state)
    {
        var files = RecordedFiles.Find($"talos/{state}", "*.json");
        foreach (var resource in files.SelectMany(file => Recordings.Read(state, Path.GetFileNameWithoutExtension(file))))
        {
            var kind = new CosiKind(resource.Metadata("namespace"), resource.Metadata("type"));
            node.With(kind, resource.Metadata("id"), resource.GetProperty("spec").GetRawText());
        }

        return node;
    }
}
