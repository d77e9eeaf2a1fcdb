using Slipway.Core.Failures;
using Slipway.Core.Guard;
using Slipway.Core.Identity;
using Slipway.Core.Leaving;
using Slipway.Core.Observing;
using Slipway.Core.Planning;
using Slipway.Core.Secrets;
using Slipway.Core.Spec;
using Slipway.Testing.Clusters;

namespace Slipway.Core.Tests.Engine.Identity;

/// <summary>The rules that tell one machine, disk or etcd member from another. Each case differs in a single identifier.</summary>
public sealed class MachineIdentityTests
{
    private static readonly DesiredState s_desired = Sample.Desired();
    private static readonly ClusterSpec s_spec = s_desired.Spec;
    private static readonly ObservedState s_cluster = Sample.Converged(s_desired);
    private static readonly NodeSpec s_w1 = s_spec.Workers.First();
    private static readonly NodeSpec s_withoutIdentity = s_w1 with { Identity = new() };
    private static readonly NodeObservation s_running = s_cluster.Nodes["w1"];
    private static readonly NodeObservation s_blank = Sample.Maintenance(s_w1);
    private static readonly NodeObservation s_w2 = s_cluster.Nodes["w2"];

    [Theory]
    [InlineData("w1", "w1", "w2", "has the identity of w2")]
    [InlineData("leftover", null, "w2", "has the identity of w2")]
    [InlineData("w1", null, "w1", "does not tell its name, and the spec has no identity for it")]
    public void A_node_without_an_identity_is_not_confused_with_another(string name, string? hostname, string uuidOf, string refusal)
    {
        var seen = s_running with { Hostname = hostname, Uuid = s_cluster.Nodes[uuidOf].Uuid };

        var found = DataLossRules.FindOtherMachine(s_spec, s_withoutIdentity with { Name = name }, seen);

        Assert.EndsWith(refusal, found?.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("old", null, "Sw1")]
    [InlineData(null, "old", "wwid")]
    public void Without_an_identity_the_install_disk_reveals_a_replaced_machine(string? serial, string? wwid, string found)
    {
        var node = s_withoutIdentity with
        {
            Install = new() { Serial = serial, Wwid = wwid },
        };
        var seen = s_running with { Disks = [s_running.Disks[0] with { Wwid = "wwid" }] };

        Assert.Equal(found, DataLossRules.FindOtherMachine(s_spec, node, seen)?.Found);
    }

    [Theory]
    [InlineData("/dev/sda", null, 500, "", false)]
    [InlineData("/dev/sdb", null, 500, "", true)]
    [InlineData("/dev/sda", "new", 500, "", true)]
    [InlineData("/dev/sda", null, 900, "", true)]
    [InlineData("/dev/sda", null, 500, "ext4", true)]
    [InlineData("/dev/sda", null, 500, null, true)]
    public void An_approval_covers_only_the_same_disk_and_content(string device, string? serial, int size, string? holds, bool isRefused)
    {
        var approved = new PlannedDisk("/dev/sda", Serial: null, 500, Lost: "all", Volume: null) { Holds = "" };
        var current = approved with { Device = device, Serial = serial, Size = (ulong)size, Holds = holds };

        var refusal = DataLossRules.FindUnplannedLoss(PlannedAction.Execute("w1", "wipe") with { Disks = [approved] }, [current]);

        Assert.Equal(isRefused, refusal is not null);
    }

    [Theory]
    [InlineData("", "10.0.0.3", false)]
    [InlineData("", "10.0.0.4", true)]
    [InlineData("cp4", "10.0.0.3", true)]
    public void The_address_of_a_control_plane_identifies_only_an_unnamed_etcd_member(string hostname, string address, bool isUnknown)
    {
        var member = new EtcdMember("4", hostname, [$"https://{address}:2380"], IsLearner: false);

        Assert.Equal(isUnknown, DataLossRules.FindUnknownMembers(s_spec, [member], s_cluster.Nodes) is not null);
    }

    [Theory]
    [InlineData(NodeRole.ControlPlane, false)]
    [InlineData(NodeRole.Worker, true)]
    public void A_spec_that_lacks_an_etcd_member_removes_a_leftover_only_if_it_is_a_control_plane(NodeRole role, bool isRefused)
    {
        var observed = s_cluster with { Cluster = new() { Etcd = [new("4", "leftover", [], IsLearner: false)] } };

        var refusal = DataLossRules.FindUnknownMembers(s_spec, s_w1 with { Name = "leftover", Role = role }, observed);

        Assert.Equal(isRefused, refusal is not null);
    }

    [Fact]
    public void A_learner_counts_as_a_missing_control_plane()
    {
        var cluster = new ClusterObservation { Etcd = [new("2", "cp2", [], IsLearner: false), new("3", "cp3", [], IsLearner: true)] };

        Assert.Equal(["cp3"], EtcdRemoval.FindMissing(s_spec, s_cluster with { Cluster = cluster }, leaving: s_spec.Nodes[0]));
    }

    [Fact]
    public void A_machine_at_a_lease_does_not_get_the_name_of_a_node_that_is_Ready_at_its_static_address()
    {
        var observed = Observe(s_blank with { Lease = "10.0.0.200" }, isReady: true, s_w1.Address);

        Assert.Equal("w1 is Ready at 10.0.0.101", NameRules.FindHolder(s_w1, observed)?.Found);
    }

    [Fact]
    public void A_running_machine_does_not_get_the_name_of_an_unreachable_node_even_after_a_recorded_wipe()
    {
        var observed = Observe(s_running with { Hostname = "other" }, isReady: false, "192.0.2.5");
        observed = observed with { Local = new() { Wiped = new HashSet<string> { "w1" } } };

        Assert.Equal("w1 was last seen at 192.0.2.5, and may still run", NameRules.FindHolder(s_w1, observed)?.Found);
    }

    [Theory]
    [InlineData("00000000-0000-0000-0000-000000000000")]
    [InlineData("FFFFFFFF-FFFF-FFFF-FFFF-FFFFFFFFFFFF")]
    public void A_placeholder_UUID_identifies_no_machine(string uuid) => Assert.Null(NameRules.FindUuid(uuid));

    [Theory]
    [InlineData("cp1 cp2", true)]
    [InlineData("cp1 cp2 cp3", false)]
    public void Names_are_checked_while_any_control_plane_is_left(string blank, bool isChecked) =>
        Assert.Equal(isChecked, NameRules.HasCluster(s_spec, s_cluster, blank.Split(' ').ToHashSet(), lost: []));

    [Theory]
    [InlineData("identity")]
    [InlineData("disk")]
    [InlineData("disk and UUID")]
    public void A_machine_of_the_spec_gets_no_second_name(string match)
    {
        var node = match switch
        {
            "identity" => s_w1 with { Install = new() { Serial = "replaced" } },
            "disk" => s_withoutIdentity,
            _ => s_w1 with { Identity = s_w1.Identity with { Mac = "02:00:00:00:00:01" } },
        };

        Assert.Equal(
            "the hardware identity of w1",
            NameRules.FindKnownMachine(s_spec with { Nodes = [node] }, s_blank, "10.0.0.200")?.Found
        );
    }

    [Theory]
    [InlineData("name of a node in the spec", "hostname")]
    [InlineData("name of a registered node", "hostname")]
    [InlineData("other name and other disk", "hostname")]
    [InlineData("other name", null)]
    [InlineData("blank with the disk of w2", "install disk of")]
    [InlineData("blank with another UUID", "UUID")]
    public void Without_an_identity_the_cluster_reveals_another_machine(string machine, string? mark)
    {
        var registered = new KubernetesNode("w1", Ready: true, null, "v1.34.1", []) { SystemUuid = s_running.Uuid };
        var cluster = new ClusterObservation { Nodes = [registered, registered with { Name = "w9" }] };
        var seen = machine switch
        {
            "name of a node in the spec" => s_running with { Hostname = "w2" },
            "name of a registered node" => s_running with { Hostname = "w9" },
            "other name and other disk" => s_running with { Hostname = "other", Disks = s_w2.Disks },
            "other name" => s_running with { Hostname = "other" },
            "blank with the disk of w2" => s_blank with { Disks = s_w2.Disks },
            _ => s_blank with { Uuid = s_w2.Uuid, Fingerprint = "new" },
        };

        Assert.Equal(mark, NodeCondition.FindForeignMark(s_spec, s_withoutIdentity, seen, cluster)?.Mark);
    }

    [Fact]
    public void The_pinned_fingerprint_of_a_worker_is_enforced_even_on_day_0()
    {
        var nodes = new Dictionary<string, NodeObservation> { ["w1"] = s_blank with { Fingerprint = "new" } };

        var unproven = BlankMachineCheck.Find(s_spec, [s_w1], new(nodes, ClusterObservation.Nothing, new()), isBootstrapped: false);

        Assert.StartsWith("its fingerprint differs", Assert.Single(unproven).Reason, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("Vote111111111111111111111111111111111111111", null, true)]
    [InlineData("Vote111111111111111111111111111111111111111", "an earlier run", true)]
    [InlineData("Vote111111111111111111111111111111111111111", "this run", false)]
    [InlineData(null, null, false)]
    public void A_node_that_gets_a_staked_key_needs_a_fingerprint(string? voteAccount, string? wipedBy, bool isNeeded)
    {
        var node = s_w1 with { MaintenanceFingerprint = null };
        var spec = s_spec with
        {
            Validators =
            [
                new()
                {
                    Name = "main",
                    Image = "agave",
                    Nodes = ["w1"],
                    VoteAccount = voteAccount,
                },
            ],
        };
        var nodes = new Dictionary<string, NodeObservation> { ["w1"] = s_blank with { Fingerprint = "new" } };
        var local = new LocalObservation
        {
            Wiped = wipedBy is null ? [] : new HashSet<string> { "w1" },
            WipedByThisRun = wipedBy == "this run" ? ["w1"] : [],
        };

        var unproven = BlankMachineCheck.Find(spec, [node], new ObservedState(nodes, ClusterObservation.Nothing, local));

        Assert.Equal(isNeeded, unproven.Count > 0);
    }

    [Fact]
    public void A_machine_at_a_lease_is_untrusted_if_its_fingerprint_differs()
    {
        var seen = MaintenanceAddressCheck.Judge(s_w1, s_blank with { Fingerprint = "new" });

        Assert.Equal(NodeMode.Unreachable, seen.Mode);
        Assert.Equal(FailureReason.UntrustedPeer, seen.Failure?.Reason);
    }

    [Fact]
    public void A_machine_at_a_lease_is_ignored_unless_an_identifier_of_the_node_matches()
    {
        Assert.True(MaintenanceAddressCheck.Judge(s_w1, s_blank with { Uuid = s_w2.Uuid }).IsSilent);
        Assert.True(MaintenanceAddressCheck.Judge(s_withoutIdentity, s_blank with { Disks = s_w2.Disks }).IsSilent);
        Assert.True(MaintenanceAddressCheck.Judge(s_withoutIdentity with { Install = new() { Disk = "/dev/sda" } }, s_blank).IsSilent);
    }

    [Fact]
    public void A_new_cluster_replaces_a_recorded_one_only_if_nothing_of_it_responds()
    {
        var allBlank = Sample.Blank(s_desired) with { Local = s_cluster.Local };
        var oneRunning = new Dictionary<string, NodeObservation>(allBlank.Nodes) { ["w1"] = s_running };

        Assert.True(BlankClusterAdvice.CanStartOver(s_spec, allBlank));
        Assert.False(BlankClusterAdvice.CanStartOver(s_spec, allBlank with { Cluster = new() { ApiReady = true } }));
        Assert.False(BlankClusterAdvice.CanStartOver(s_spec, allBlank with { Nodes = oneRunning }));
        Assert.False(BlankClusterAdvice.CanStartOver(s_spec, allBlank with { Local = new() }));
    }

    [Fact]
    public void No_secrets_are_generated_while_a_machine_belongs_to_an_existing_cluster()
    {
        var failure = new NodeFailure(FailureReason.WrongNode, "unknown authority") { IsOfOtherCluster = true };
        var nodes = new Dictionary<string, NodeObservation>
        {
            ["w1"] = new()
            {
                Name = "w1",
                Mode = NodeMode.Unreachable,
                Failure = failure,
            },
        };

        Assert.Empty(SecretsPlanner.Plan(s_desired, Sample.Blank(s_desired) with { Nodes = nodes }));
    }

    private static ObservedState Observe(NodeObservation machine, bool isReady, string registeredAt) =>
        s_cluster with
        {
            Nodes = new Dictionary<string, NodeObservation> { ["w1"] = machine },
            Cluster = new() { Nodes = [new("w1", isReady, null, "v1.34.1", [registeredAt])] },
        };
}
