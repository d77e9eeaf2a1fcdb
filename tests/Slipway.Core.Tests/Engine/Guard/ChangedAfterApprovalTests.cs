using Slipway.Core.Configs;
using Slipway.Core.Configs.Effects;
using Slipway.Core.Failures;
using Slipway.Core.Guard.Effects;
using Slipway.Core.Journal;
using Slipway.Core.Leaving;
using Slipway.Core.Observing;
using Slipway.Core.Planning;
using Slipway.Core.Running;
using Slipway.MachineConfig;
using Slipway.Testing.Clusters;
using Slipway.Testing.Simulation.Fakes;

namespace Slipway.Core.Tests.Engine.Guard;

/// <summary>An action on cp3 is approved, and then the machine or the cluster changes. cp3 has a system disk and a ledger disk.</summary>
public sealed class ChangedAfterApprovalTests : RunningClusterTests
{
    private const string OtherMachine = "another machine responds at 10.0.0.3: its";
    private const string Changed = "the machine has changed since the plan was made: its";
    private const string UnapprovedLoss = "would lose data that the approved plan does not show";
    private const string UnknownMember = "etcd has members that the spec lacks: w2";

    private static readonly DiskObservation s_blank = Disk("Scp3", "");
    private static readonly DiskObservation s_system = Disk("Scp3", "META, STATE") with { IsSystemDisk = true };
    private static readonly DiskObservation s_ledger = Disk("L", "u-ledger");

    private static readonly Dictionary<string, Func<NodeObservation, NodeObservation>> s_machineChanges = new()
    {
        ["UUID"] = seen => seen with { Uuid = "new" },
        ["hostname"] = seen => seen with { Hostname = "new" },
        ["role"] = seen => seen with { MachineType = "worker" },
        ["serial number"] = seen => seen with { Serial = "new" },
        ["no serial number"] = seen => seen with { Serial = null },
        ["member ID"] = seen => seen with { EtcdMemberId = "new" },
        ["wiped"] = seen => seen with { Mode = NodeMode.Maintenance },
        ["system disk"] = seen => seen with { Disks = [s_system with { Serial = "new" }, s_ledger] },
        ["volume on the first disk"] = seen => seen with { Disks = [seen.Disks[0] with { Content = "u-keys" }, s_ledger] },
        ["files on the first disk"] = seen => seen with { Disks = [seen.Disks[0] with { Content = "vfat, ext4" }, s_ledger] },
        ["blank ledger disk"] = seen => seen with { Disks = [seen.Disks[0], Disk("L", "")] },
        ["EPHEMERAL on a new disk"] = seen => seen with { Disks = [.. seen.Disks, Disk("new", "EPHEMERAL")] },
        ["Talos on a new disk"] = seen => seen with { Disks = [.. seen.Disks, Disk("new", "META") with { IsSystemDisk = true }] },
        ["RAID array"] = seen => seen with { Disks = [.. seen.Disks, Disk("md0", "") with { Members = ["/dev/Scp3"] }] },
    };

    private EtcdMember _listedMember = new("1", "cp3", [], IsLearner: false);

    public ChangedAfterApprovalTests()
    {
        Node.Config = LedgerConfig;
        Node.Disks = [s_system, s_ledger];
        Reports["cp3"] = seen => seen with { Serial = "board" };
        SetDesiredConfig("cp3", LedgerConfig);
    }

    private FakeNode Node => Fake.Nodes["cp3"];

    private Sensitive LedgerConfig => new($"{Sample.Config(Node.Spec)}---\napiVersion: v1alpha1\nkind: UserVolumeConfig\nname: ledger\n");

    [Theory]
    [InlineData("install", "UUID", $"{OtherMachine} UUID is new")]
    [InlineData("install", "serial number", $"{Changed} serial number is new")]
    [InlineData("install", "RAID array", "in use by the RAID array /dev/md0")]
    [InlineData("install", "Talos on a new disk", "Talos is installed on /dev/new (serial new) already")]
    [InlineData("install", "volume on the first disk", "holds u-keys, which the install would destroy")]
    [InlineData("install", "files on the first disk", $"(serial Scp3) {UnapprovedLoss}")]
    [InlineData("install", "blank ledger disk", $"(serial L) {UnapprovedLoss}")]
    [InlineData("configure", "UUID", $"{OtherMachine} UUID is new")]
    [InlineData("configure", "hostname", $"{OtherMachine} hostname is new")]
    [InlineData("configure", "system disk", $"{Changed} system disk is new")]
    [InlineData("configure", "blank ledger disk", $"(serial L) {UnapprovedLoss}")]
    [InlineData("reboot", "blank ledger disk", $"(serial L) {UnapprovedLoss}")]
    [InlineData("wipe", "wiped", $"{Changed} mode is maintenance")]
    [InlineData("wipe", "UUID", $"{OtherMachine} UUID is new")]
    [InlineData("wipe", "hostname", $"{OtherMachine} hostname is new")]
    [InlineData("wipe", "role", $"{OtherMachine} role is worker")]
    [InlineData("wipe", "serial number", $"{Changed} serial number is new")]
    [InlineData("wipe", "no serial number", $"{Changed} serial number is unknown")]
    [InlineData("wipe", "system disk", $"{Changed} system disk is new")]
    [InlineData("wipe", "member ID", $"{Changed} member of etcd is new")]
    [InlineData("wipe", "additional member", UnknownMember)]
    [InlineData("wipe", "volume on the first disk", $"(serial Scp3) {UnapprovedLoss}")]
    [InlineData("wipe", "EPHEMERAL on a new disk", $"(serial new) {UnapprovedLoss}")]
    [InlineData("leave etcd", "listed member ID", $"{Changed} member of etcd is new")]
    [InlineData("leave etcd", "additional member", UnknownMember)]
    [InlineData("leave etcd", "wiped", $"{Changed} mode is maintenance")]
    [InlineData("leave etcd", "hostname", $"{OtherMachine} hostname is new")]
    [InlineData("leave etcd", "serial number", $"{Changed} serial number is new")]
    [InlineData("remove from etcd", "listed member ID", $"{Changed} member of etcd is new")]
    [InlineData("remove from etcd", "additional member", UnknownMember)]
    public async Task The_guard_refuses_the_step(string step, string change, string refusal)
    {
        await ApproveAsync(step);
        await CheckAsync(step, await StartRunAsync());
        Change(change);

        await AssertRefusedAsync(refusal, CheckAsync(step, await StartRunAsync()));
    }

    [Theory]
    [InlineData("install")]
    [InlineData("wipe")]
    [InlineData("leave etcd")]
    public async Task A_machine_that_stopped_responding_does_not_pass_on_its_last_observation(string step)
    {
        await ApproveAsync(step);
        var run = await StartRunAsync();
        Node.IsDead = true;

        var error = await Assert.ThrowsAsync<SlipwayException>(() => CheckAsync(step, run));

        Assert.Equal(FailureReason.TimedOut, error.Reason);
    }

    [Fact]
    public async Task A_disk_that_changes_during_the_drain_keeps_the_config_from_being_staged()
    {
        var action = await ApproveAsync("configure");
        using var journal = FileJournal.Start(Fake.Folder, Fake.Time);
        var run = await StartRunAsync(journal);
        var steps = await NodeConfigurer.For(run).BeginAsync(Node.Spec, action, run.Facts.Nodes["cp3"], Cancel);
        Change("blank ledger disk");

        await AssertRefusedAsync(UnapprovedLoss, steps!.Stage!(Cancel));
        Assert.Empty(SentConfigs);
    }

    [Fact]
    public async Task A_machine_that_the_plan_did_not_see_is_installed_only_if_its_disks_hold_nothing()
    {
        var action = await ApproveAsync("install");
        Fake.Approved = new([action with { Machine = null, Disks = null }], []);
        await CheckAsync("install", await StartRunAsync());
        Change("files on the first disk");

        await AssertRefusedAsync(UnapprovedLoss, CheckAsync("install", await StartRunAsync()));
    }

    [Fact]
    public async Task The_approval_of_an_identical_disk_on_another_node_does_not_count()
    {
        var action = await ApproveAsync("reboot");
        Change("blank ledger disk");
        var ofOtherNode = PlanAction("reboot", await StartRunAsync()) with { Target = "cp2" };
        Fake.Approved = new([ofOtherNode, action], []);

        await AssertRefusedAsync(UnapprovedLoss, CheckAsync("reboot", await StartRunAsync()));
    }

    [Fact]
    public async Task Etcd_is_asked_again_for_the_name_before_an_install()
    {
        await ApproveAsync("install");
        var run = await StartRunAsync();
        Node.StillListed = true;
        Node.PeerUrls = ["https://192.0.2.5:2380"];

        await AssertRefusedAsync("cp3 is a member of etcd at https://192.0.2.5:2380", CheckAsync("install", run));
    }

    [Fact]
    public async Task Kubernetes_is_asked_again_for_the_name_before_an_install()
    {
        await ApproveAsync("install");
        var run = await StartRunAsync();
        Fake.RegisteredAs["cp2"] = "cp3";

        await AssertRefusedAsync("cp3 is Ready at 10.0.0.2", CheckAsync("install", run));
    }

    [Fact]
    public async Task A_voting_validator_is_not_installed_while_etcd_and_Kubernetes_are_down()
    {
        SetSpec(Node.Spec with { Profile = "agave" });
        await ApproveAsync("install");
        Fake.EtcdLeaderFrom = DateTimeOffset.MaxValue;
        Fake.ApiProblem = "connection refused";

        await AssertRefusedAsync("it is unknown whether another machine runs as cp3", CheckAsync("install", await StartRunAsync()));
    }

    private static async Task AssertRefusedAsync(string refusal, Task check)
    {
        var error = await Assert.ThrowsAsync<SlipwayException>(() => check);
        Assert.Equal(FailureReason.Unsafe, error.Reason);
        Assert.Contains(refusal, error.Message, StringComparison.Ordinal);
    }

    private static DiskObservation Disk(string serial, string content) =>
        new($"/dev/{serial}", serial, Wwid: null, Model: null, 500_000_000_000, IsSystemDisk: false, ReadOnly: false) { Content = content };

    private void Change(string change)
    {
        switch (change)
        {
            case "additional member":
                Fake.Nodes["w2"].StillListed = true;
                break;
            case "listed member ID":
                _listedMember = _listedMember with { Id = "new" };
                break;
            default:
                var unchanged = Reports["cp3"];
                Reports["cp3"] = seen => s_machineChanges[change](unchanged(seen));
                break;
        }
    }

    private async Task<PlannedAction> ApproveAsync(string step)
    {
        if (step == "install")
        {
            Node.Config = null;
            Node.EtcdMember = false;
            Node.Disks = [s_blank, s_ledger];
        }

        var action = PlanAction(step, await StartRunAsync());
        Fake.Approved = new([action], []);
        return action;
    }

    private PlannedAction PlanAction(string step, RunContext run)
    {
        var seen = run.Facts.Nodes["cp3"];
        var volumes = PendingVolumes.ForInstall(Node.Spec, LedgerConfig);
        return PlannedAction.Update("cp3", step, step == "install" ? ActionCost.Install : ActionCost.Reboot) with
        {
            Machine = PlannedMachine.From(seen),
            Disks = step == "wipe" ? PlannedDisk.Find(Node.Spec, seen) : PlannedDisk.ForConfig(Node.Spec, seen, volumes),
        };
    }

    /// <summary>Plans the action again, as a phase does, so only the approved plan shows the state before the change.</summary>
    private Task CheckAsync(string step, RunContext run)
    {
        var guard = DataGuard.For(run);
        var action = PlanAction(step, run);
        return step switch
        {
            "install" or "configure" => guard.CheckConfigAsync(Node.Spec, action, LedgerConfig, Cancel),
            "reboot" => guard.CheckRebootAsync(Node.Spec, action, Cancel),
            "wipe" => guard.CheckWipeAsync(Node.Spec, action, "nothing was wiped", Cancel),
            _ => guard.CheckRemovalAsync(Node.Spec, _listedMember, runs: step == "leave etcd", action, "etcd was not changed", Cancel),
        };
    }
}
