using Slipway.Core.Etcd;
using Slipway.Core.Installers;
using Slipway.Core.Leaving;
using Slipway.Core.Observing;
using Slipway.Core.Planning;
using Slipway.Core.Spec;
using Slipway.MachineConfig;
using Slipway.MachineConfig.Versions;
using Slipway.Testing.Clusters;

namespace Slipway.Core.Tests.Operations.NodeLifecycle;

/// <summary>Each test changes the facts of a healthy cluster so that exactly one rule applies.</summary>
public sealed class DepartureRefusalsTests
{
    private const string NoMemberList = "no control plane lists the members of etcd";

    private readonly Dictionary<string, NodeObservation> _machines;
    private DesiredState _desired = Sample.Desired();
    private ClusterObservation _cluster;
    private LocalObservation _local;

    public DepartureRefusalsTests()
    {
        var healthy = Sample.Converged(_desired);
        _machines = healthy.Nodes.ToDictionary();
        _cluster = healthy.Cluster with { Etcd = [Member("cp1"), Member("cp2"), Member("cp3")] };
        _local = healthy.Local;
        foreach (var member in _cluster.Etcd)
        {
            _machines[member.Hostname] = _machines[member.Hostname] with { EtcdMemberId = member.Id };
        }
    }

    private ClusterSpec Spec => _desired.Spec;

    private ObservedState Observed => new(_machines, _cluster, _local);

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Only_stale_members_leave_while_etcd_is_split_or_a_restore_was_undone(bool isSplit)
    {
        _cluster = _cluster with { IsEtcdSplit = isSplit, StaleMembers = ["cp3"] };
        if (!isSplit)
        {
            _local = _local with { Restore = new(RestoreStage.Wiped, default, "cp1", "etcd.db", "") { PreviousMembers = ["id-cp2"] } };
            _cluster = _cluster with { EtcdNodes = [new("cp2", null, null) { Members = _cluster.Etcd }] };
        }

        Assert.Equal("members of an older cluster", DepartureRefusals.Find(Reset("w1"), Spec, Spec, Observed)?.Found);
        Assert.Null(Refuse(Reset("cp3")));
    }

    [Fact]
    public void A_dead_node_cannot_leave_before_the_bootstrap()
    {
        Array.ForEach(["cp1", "cp2", "cp3", "w1"], PowerOff);
        _cluster = ClusterObservation.Nothing;
        _local = _local with { Bootstrap = new(Node: null, Confirmed: false) };

        Assert.StartsWith("etcd has not been bootstrapped", Refuse(RemoveDead("w1")));
    }

    [Fact]
    public void A_NotReady_node_whose_Talos_API_responds_is_not_dead()
    {
        MarkNotReady("w1");

        Assert.EndsWith("so it is not dead", Refuse(RemoveDead("w1")));
    }

    [Fact]
    public void A_Ready_leftover_is_kept_although_another_node_has_its_address()
    {
        var leftover = Reset("w1") with { IsRemoved = true };
        DropFromSpec("w1");
        _machines["w1"] = _machines["w2"];

        Assert.StartsWith("Kubernetes says that the node is Ready", Refuse(leftover));
    }

    [Theory]
    [InlineData("reset")]
    [InlineData("replacement")]
    [InlineData("running machine")]
    [InlineData("no Kubernetes API")]
    public void Another_machine_is_ignored_only_if_it_is_blank_and_a_lost_node_is_removed(string difference)
    {
        var departure = RemoveDead("w1") with { IsDead = difference != "reset", Returns = difference == "replacement" };
        var mode = difference == "running machine" ? NodeMode.Configured : NodeMode.Maintenance;
        _machines["w1"] = _machines["w1"] with { Mode = mode, Uuid = "another" };
        _cluster = _cluster with { Nodes = difference == "no Kubernetes API" ? null : [] };

        Assert.StartsWith("another machine responds", Refuse(departure));
    }

    [Fact]
    public void A_node_that_is_reachable_only_through_an_endpoint_is_not_wiped()
    {
        _machines["w1"] = _machines["w1"] with { Endpoint = "10.0.0.1" };

        Assert.StartsWith("it would be out of reach after the wipe", Refuse(Reset("w1")));
    }

    [Fact]
    public void A_spec_that_lacks_an_etcd_member_removes_no_dead_member()
    {
        PowerOff("cp2");
        DropFromSpec("cp3");

        Assert.EndsWith("etcd has members that the spec lacks: cp3", Refuse(RemoveDead("cp2")));
    }

    [Theory]
    [InlineData("w1")]
    [InlineData("cp2")]
    [InlineData("cp3")]
    public void Without_a_member_list_no_node_is_wiped_not_even_a_stale_member(string name)
    {
        _cluster = _cluster with { Etcd = null, StaleMembers = ["cp3"] };

        Assert.StartsWith(NoMemberList, Refuse(Reset(name)));
    }

    [Fact]
    public void A_dead_worker_is_not_removed_while_both_etcd_and_Kubernetes_are_down()
    {
        PowerOff("w1");
        _cluster = _cluster with { Etcd = null };
        Assert.Null(Refuse(RemoveDead("w1")));

        _cluster = _cluster with { Nodes = null };
        Assert.StartsWith(NoMemberList, Refuse(RemoveDead("w1")));
    }

    [Fact]
    public void A_worker_is_not_replaced_while_etcd_has_no_quorum()
    {
        Array.ForEach(["cp2", "cp3", "w1"], PowerOff);
        _cluster = _cluster with { Etcd = null };

        Assert.StartsWith("cp2, cp3 do not respond", Refuse(Reset("w1") with { IsDead = true, Returns = true }));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_control_plane_is_not_removed_while_its_address_stays_the_endpoint(bool isStale)
    {
        var before = Spec with { Endpoint = new Uri("https://10.0.0.1:6443") };
        var after = before with { Nodes = [.. before.Nodes.Skip(1)] };
        _cluster = _cluster with { StaleMembers = isStale ? ["cp1"] : [] };

        var refusal = DepartureRefusals.Find(Reset("cp1") with { IsRemoved = true }, before, after, Observed);

        Assert.EndsWith("all nodes would lose the Kubernetes API", refusal?.Message);
    }

    [Fact]
    public void The_only_voting_member_stays_in_etcd()
    {
        PowerOff("cp1");
        _cluster = _cluster with { Etcd = [Member("cp1"), Member("cp2") with { IsLearner = true }] };

        Assert.StartsWith("it is the only member of etcd", Refuse(RemoveDead("cp1")));
    }

    [Theory]
    [InlineData("own ID", "talos-abc", "id-cp3", "cp3", true)]
    [InlineData("not started", "", "new", "cp3", true)]
    [InlineData("another member", "cp4", "id-cp4", "cp3", false)]
    [InlineData("ID of the node that took the address", "cp4", "id-cp3", "cp4", false)]
    [InlineData("not started on the node that took the address", "", "new", "cp4", false)]
    public void An_address_alone_does_not_select_the_member_to_remove(string row, string member, string id, string hostname, bool removes)
    {
        _cluster = _cluster with { Etcd = [new("elsewhere", "", [], false), new(id, member, ["https://10.0.0.3:2380"], false)] };
        _machines["cp3"] = _machines["cp3"] with { Hostname = hostname };

        Assert.True(DeparturePlanner.FindMember(Reset("cp3"), Observed)?.Id == (removes ? id : null), row);
    }

    [Fact]
    public void The_removal_of_a_dead_node_does_not_delete_another_Node_at_its_address()
    {
        PowerOff("w1");
        _cluster = _cluster with { Nodes = [new("w9", Ready: false, NotReadyReason: null, "v1.34.1", ["10.0.0.101"])] };

        Assert.Empty(DeparturePlanner.DeleteNode(RemoveDead("w1"), Observed));
    }

    [Fact]
    public void A_repeated_replacement_keeps_the_member_and_the_Node_of_the_new_machine()
    {
        var replacement = Reset("cp3") with { IsDead = true, Returns = true };

        Assert.Empty(DeparturePlanner.Steps.SelectMany(step => step.Plan(replacement, Observed)));
    }

    [Fact]
    public void Neither_a_dead_nor_a_blank_machine_is_wiped()
    {
        PowerOff("w1");
        _machines["w2"] = Sample.Maintenance(Reset("w2").Node);

        Assert.Empty(DeparturePlanner.Reset(RemoveDead("w1"), Observed));
        Assert.Empty(DeparturePlanner.Reset(Reset("w2"), Observed));
    }

    [Theory]
    [InlineData("RawVolumeConfig", "ledger", true)]
    [InlineData("VolumeConfig", "EPHEMERAL", false)]
    public void A_reinstall_may_encrypt_only_the_volumes_that_it_wipes(string kind, string name, bool isRefused)
    {
        var plain = $"{_desired.Configs["w1"].Reveal()}---\napiVersion: v1alpha1\nkind: {kind}\nname: {name}\n";
        _machines["w1"] = _machines["w1"] with { Config = new(plain) };
        Want("w1", plain + "encryption: {provider: luks2, keys: [{slot: 0, nodeID: {}}]}\n");

        Assert.Equal(isRefused ? "the volume ledger is not encrypted" : null, RefuseReinstall("w1")?.Split(',')[0]);
    }

    [Fact]
    public void A_control_plane_is_not_reinstalled_with_another_cluster_token()
    {
        Want("cp2", _desired.Configs["cp2"].Reveal().Replace("token: secret", "token: other", StringComparison.Ordinal));

        Assert.StartsWith("machine.token of a running cluster cannot be exchanged", RefuseReinstall("cp2"));
    }

    [Fact]
    public void A_node_is_not_wiped_if_the_upgrade_after_its_install_would_be_refused()
    {
        var talos = new ReleaseVersion(1, 11, 5);
        var layout = new ProfileSpec
        {
            Name = "grub",
            BootLoader = BootLoader.Grub,
            KernelArgs = ["iommu=pt"],
        };
        _desired = _desired.WithNode(Reset("w1").Node with { Talos = talos, Layout = layout });

        // The image is the wanted one, so only GRUB's missing kernel argument causes the upgrade.
        var schematic = NodeImage.Select(Spec, Reset("w1").Node).SchematicId;
        var boot = new BootObservation
        {
            Uki = false,
            Cmdline = "pti=on slab_nomerge",
            SchematicId = schematic,
            SecureBoot = true,
        };
        _machines["w1"] = _machines["w1"] with { Talos = talos, Boot = boot };

        Assert.Contains("would remove Secure Boot", RefuseReinstall("w1"));
    }

    private static EtcdMember Member(string name) => new($"id-{name}", name, [], IsLearner: false);

    private Departure Reset(string name) => new(Spec.Nodes.Single(node => node.Name == name));

    private Departure RemoveDead(string name) => Reset(name) with { IsDead = true, IsRemoved = true };

    private string? Refuse(Departure departure) => DepartureRefusals.Find(departure, Spec, Spec, Observed)?.Message;

    private string? RefuseReinstall(string name) =>
        LeavingPlan.Create([Reset(name) with { Returns = true }], _desired, _desired, Observed, goesOn: true).Refusal?.Message;

    private void Want(string name, string config) =>
        _desired = _desired with { Configs = new Dictionary<string, Sensitive>(_desired.Configs) { [name] = new(config) } };

    private void DropFromSpec(string name) =>
        _desired = _desired with { Spec = Spec with { Nodes = [.. Spec.Nodes.Where(node => node.Name != name)] } };

    private void PowerOff(string name)
    {
        _machines[name] = new() { Name = name, Mode = NodeMode.Unreachable };
        MarkNotReady(name);
    }

    private void MarkNotReady(string name) =>
        _cluster = _cluster with { Nodes = [.. _cluster.Nodes!.Select(node => node with { Ready = node.Ready && node.Name != name })] };
}
