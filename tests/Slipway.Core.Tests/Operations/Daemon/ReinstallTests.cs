using Slipway.Core.Daemon;
using Slipway.Core.Leaving;
using Slipway.Core.Observing;
using Slipway.Core.Planning;
using Slipway.Core.Spec;
using Slipway.MachineConfig;
using Slipway.Testing.Clusters;

namespace Slipway.Core.Tests.Operations.Daemon;

/// <summary>A cluster in which w1 was wiped and shows a new key, under <c>reinstallWorkers: automatic</c>.</summary>
public sealed class ReinstallTests
{
    private const string NewKey = "the key after the wipe";
    private const string OtherUuid = "0bad0bad-0000-0000-0000-000000000001";

    private static readonly DateTimeOffset s_now = new(2026, 3, 2, 12, 0, 0, TimeSpan.Zero);
    private static readonly DiskObservation s_ledger = new("/dev/sdb", "L", null, null, 4_000_000_000_000, false, false);

    private DesiredState _desired = Sample.Desired();
    private ObservedState _seen;
    private string _name = "w1";

    public ReinstallTests()
    {
        var seen = Sample.Converged(_desired);
        _seen = seen with
        {
            Nodes = seen.Nodes.ToDictionary(
                pair => pair.Key,
                pair => pair.Value with { EtcdMemberId = pair.Key[0] == 'c' ? pair.Key : null }
            ),
            Cluster = seen.Cluster with { Etcd = [.. seen.Cluster.Etcd!.Select(member => member with { Id = member.Hostname })] },
        };
        Set(WorkerReinstall.Automatic);
        Wipe("w1");
    }

    private NodeSpec Node => _desired.Spec.Nodes.Single(node => node.Name == _name);

    [Fact]
    public void A_lost_worker_is_installed_unasked_and_only_by_the_key_that_was_seen()
    {
        Spec(node => node with { Disks = new Dictionary<string, DataDiskSpec> { ["ledger"] = new() { Serial = "L" } } });
        Machine(seen => seen with { Disks = [.. seen.Disks, s_ledger with { Content = "u-ledger" }] });

        var due = Review(new DaemonRecord()).Due!;

        Assert.Equal([(PhaseIds.Workers, "w1")], due.Plan.Actions.Select(one => (one.Phase, one.Target)));
        Assert.Contains("  /dev/sdb, serial L: kept, for the volume ledger", due.Request.Plan);
        Assert.Equal(NewKey, due.Wanted.Spec.Nodes.Single(node => node.Name == "w1").MaintenanceFingerprint);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_lost_worker_gets_only_the_last_applied_spec_unasked(bool isApplied)
    {
        var parts = SpecParts.Hash(_desired).ToDictionary(part => part.Key, part => isApplied ? part.Value : "another");

        Assert.Equal(isApplied, Review(new DaemonRecord().WithApplied(parts)).Due is not null);
    }

    [Theory]
    [InlineData("default", "any machine can claim")]
    [InlineData("control plane", "all keys of the cluster")]
    [InlineData("reset or removed", "on purpose")]
    [InlineData("cordoned", "on purpose")]
    [InlineData("still ready", "may still run")]
    [InlineData("new board", "another machine before")]
    [InlineData("empty data disk", "/dev/sdb would be formatted")]
    [InlineData("other system", "/dev/sda would be overwritten")]
    public void It_waits_for_an_approval(string change, string reason)
    {
        Change(change);

        var nodes = Review(new DaemonRecord());

        Assert.Null(nodes.Due);
        Assert.Contains(reason, Assert.Single(nodes.Into(new RepairState()).Approvals).Reason, StringComparison.Ordinal);
        Assert.NotNull(Review(Approve(nodes)).Due);
    }

    [Theory]
    [InlineData("other marks", "another machine responds")]
    [InlineData("no marks", "knows its machine's hardware identity")]
    [InlineData("zeros on record", "knows its machine's hardware identity")]
    [InlineData("other marks than on record", "another machine responds")]
    [InlineData("was a control plane", "another role")]
    [InlineData("was a worker", "another role")]
    [InlineData("second control plane down", "quorum")]
    [InlineData("foreign data", "is not empty")]
    [InlineData("ready elsewhere", "is Ready at 10.9.9.9")]
    [InlineData("runs again", "no longer responds in maintenance mode")]
    public void It_gets_nothing(string change, string reason)
    {
        Change(change);

        var nodes = Review(new DaemonRecord());

        Assert.Null(nodes.Due);
        Assert.Empty(nodes.Into(new DaemonRecord()).Reinstalls);
        Assert.Contains(reason, Assert.Single(nodes.Into(new RepairState()).Held).Reason, StringComparison.Ordinal);
    }

    [Fact]
    public void Without_marks_in_the_spec_the_run_checks_the_UUID_that_Kubernetes_has()
    {
        var uuid = Node.Identity.Uuid;
        Spec(node => node with { Identity = new() });

        Assert.Equal(uuid, Review(new DaemonRecord()).Due!.Departure.Node.Identity.Uuid);
    }

    [Fact]
    public void That_UUID_outlasts_an_install_that_ends_after_it_has_deleted_the_Node()
    {
        Spec(node => node with { Identity = new() });
        var first = Review(new DaemonRecord());
        var record = first.Into(new DaemonRecord());
        Assert.True(first.ChangesRecord);

        Change("reset or removed");
        Assert.Null(Review(record).Due);
        Assert.Single(Review(record).Into(new RepairState()).Approvals);

        Change("other marks");
        Assert.Contains("another machine", Assert.Single(Review(record).Into(new RepairState()).Held).Reason, StringComparison.Ordinal);
    }

    [Fact]
    public void A_disk_that_still_has_Talos_is_not_called_kept()
    {
        Machine(seen => seen with { Disks = [seen.Disks[0] with { IsSystemDisk = true, Content = "EFI, META" }] });

        Assert.Contains(Review(new DaemonRecord()).Due!.Request.Plan, line => line.EndsWith("gets the config", StringComparison.Ordinal));
    }

    [Fact]
    public void Status_names_an_install_until_it_is_approved()
    {
        Change("default");
        var nodes = Review(new DaemonRecord());

        var command = Assert.Single(DaemonStatus.From(nodes.Into(new DaemonRecord())).Approvals);

        Assert.StartsWith("slipway approve w1 ", command, StringComparison.Ordinal);
        Assert.Empty(DaemonStatus.From(Approve(nodes)).Approvals);
    }

    [Fact]
    public void A_control_plane_loses_its_old_member_of_etcd_first()
    {
        Change("control plane");

        var due = Review(Approve(Review(new DaemonRecord()))).Due!;

        Assert.Equal([DeparturePlanner.EtcdId, PhaseIds.ControlPlanes], due.Plan.Actions.Select(one => one.Phase));
    }

    [Theory]
    [InlineData("rebooted")]
    [InlineData("other serial")]
    [InlineData("other MAC")]
    [InlineData("other config")]
    [InlineData("other system")]
    public void An_approval_does_not_hold_for_another_key_machine_or_plan(string change)
    {
        Change("default");
        var record = Approve(Review(new DaemonRecord()));

        Change(change);

        Assert.Null(Review(record).Due);
        Assert.Single(Review(record).Into(new RepairState()).Approvals);
    }

    [Fact]
    public void A_plan_for_approval_ends_with_what_it_destroys()
    {
        Change("default");

        Assert.StartsWith(
            "destroys data on w1: /dev/sda",
            Review(new DaemonRecord()).Into(new DaemonRecord()).Reinstalls[0].Plan[^1],
            StringComparison.Ordinal
        );
    }

    [Theory]
    [InlineData(59, false, true)]
    [InlineData(60, false, false)]
    [InlineData(-60, false, false)]
    [InlineData(1, true, false)]
    public void An_approval_holds_once_and_for_an_hour(int minutes, bool isUsed, bool holds)
    {
        Change("default");
        var record = Approve(Review(new DaemonRecord()));

        var later = Review(record.With(record.Approvals[0] with { IsUsed = isUsed }), s_now.AddMinutes(minutes));

        Assert.Equal(holds, later.Due is not null);
        Assert.Equal(s_now, later.Into(record).Reinstalls[0].Since);
    }

    [Theory]
    [InlineData(1, false)]
    [InlineData(-1, true)]
    [InlineData(null, false)]
    public void An_automatic_install_backs_off_and_stops(int? nextTry, bool isDue)
    {
        var failure = new RepairFailure
        {
            Phase = DeparturePlanner.DeleteId,
            Target = "w1",
            Summary = "delete",
            Message = "denied",
            NextTry = nextTry is { } minutes ? s_now.AddMinutes(minutes) : null,
        };

        Assert.Equal(isDue, Review(new DaemonRecord { Failures = [failure] }).Due is not null);
    }

    [Fact]
    public void A_check_that_sees_too_little_keeps_the_approved_plan_and_does_not_run_it()
    {
        Change("default");
        var record = Approve(Review(new DaemonRecord()));

        var nodes = new ReinstallScheduler([new Reinstall.Unseen("w1", "cp1 does not answer")], record, _desired.Spec, s_now);

        Assert.Null(nodes.Due);
        Assert.Equal(record.Reinstalls, nodes.Into(record).Reinstalls);
    }

    private static DaemonRecord Approve(ReinstallScheduler nodes)
    {
        var record = nodes.Into(new DaemonRecord());
        return record.With(new ReinstallApproval(record.Reinstalls[0].Node, record.Reinstalls[0].Digest, "operator", s_now));
    }

    [Fact]
    public void A_reinstall_that_needs_the_build_of_an_installer_is_refused()
    {
        Spec(node => node with { Profile = "agave" });
        _desired = _desired with { Spec = _desired.Spec with { Xdp = new() { Mode = FilterMode.Guard } } };

        var refused = Assert.IsType<Reinstall.Refused>(ReinstallPlanner.Plan(_desired, Node, _seen, new DaemonRecord(), s_now));

        Assert.Equal("the daemon builds no installer: run 'slipway reprovision w1'", refused.Reason);
    }

    private ReinstallScheduler Review(DaemonRecord record, DateTimeOffset? now = null) =>
        new([ReinstallPlanner.Plan(_desired, Node, _seen, record, now ?? s_now)], record, _desired.Spec, now ?? s_now);

    private void Change(string change)
    {
        Action[] steps = change switch
        {
            "default" => [() => Set(WorkerReinstall.AfterApproval)],
            "control plane" => [() => Wipe("cp2")],
            "reset or removed" => [() => Registered(_ => null)],
            "cordoned" => [() => Registered(node => node with { IsCordoned = true, IsCordonedByUs = true })],
            "still ready" => [() => Registered(node => node with { Ready = true })],
            "ready elsewhere" => [() => Registered(node => node with { Ready = true, InternalAddresses = ["10.9.9.9"] })],
            "new board" => [() => Registered(node => node with { SystemUuid = OtherUuid })],
            "empty data disk" => [() => AddLedger("")],
            "foreign data" => [() => AddLedger("MBR partitions")],
            "other system" => [() => Machine(seen => seen with { Disks = [seen.Disks[0] with { Content = "rootfs" }] })],
            "other marks" => [() => Machine(seen => seen with { Uuid = OtherUuid })],
            "other serial" => [() => Machine(seen => seen with { Serial = "X" })],
            "other MAC" => [() => Machine(seen => seen with { Macs = ["52:54:00:00:00:09"] })],
            "rebooted" => [() => Machine(seen => seen with { Fingerprint = "yet another key" })],
            "runs again" => [() => Machine(_ => Sample.Configured(_desired, Node))],
            "other config" => [() => _desired = _desired with { Configs = _desired.Configs.ToDictionary(pair => pair.Key, Edit) }],
            "no marks" => [ForgetMarks, () => Registered(node => node with { SystemUuid = null })],
            "zeros on record" =>
            [
                ForgetMarks,
                () => Registered(node => node with { SystemUuid = $"{Guid.Empty}" }),
                () => Machine(seen => seen with { Uuid = $"{Guid.Empty}" }),
            ],
            "other marks than on record" => [ForgetMarks, () => Change("other marks")],
            "was a control plane" => [() => Wipe("cp2"), () => Spec(node => node with { Role = NodeRole.Worker })],
            "was a worker" => [() => Spec(node => node with { Role = NodeRole.ControlPlane })],
            "second control plane down" => [() => Wipe("cp3"), () => Wipe("cp2")],
            _ => throw new ArgumentException(change, nameof(change)),
        };
        Array.ForEach(steps, step => step());

        void ForgetMarks() => Spec(node => node with { Identity = new() });

        static Sensitive Edit(KeyValuePair<string, Sensitive> config) =>
            new(config.Value.Reveal() + (config.Key == "w1" ? "auto: 'off'\n" : ""));
    }

    private void AddLedger(string content)
    {
        Spec(node => node with { Disks = new Dictionary<string, DataDiskSpec> { ["ledger"] = new() { Serial = "L" } } });
        Machine(seen => seen with { Disks = [.. seen.Disks, s_ledger with { Content = content }] });
    }

    private void Wipe(string name)
    {
        _name = name;
        Machine(_ => Sample.Maintenance(Node) with { Fingerprint = NewKey });
        Registered(node => node with { Ready = false, SystemUuid = Node.Identity.Uuid });
    }

    private void Set(WorkerReinstall when) =>
        _desired = _desired with
        {
            Spec = _desired.Spec with
            {
                Daemon = new DaemonSpec { Policy = DaemonPolicy.Manage, ReinstallWorkers = when },
            },
        };

    private void Spec(Func<NodeSpec, NodeSpec> change) =>
        _desired = _desired with
        {
            Spec = _desired.Spec with { Nodes = [.. _desired.Spec.Nodes.Select(node => node.Name == _name ? change(node) : node)] },
        };

    private void Machine(Func<NodeObservation, NodeObservation> change) =>
        _seen = _seen with
        {
            Nodes = _seen.Nodes.ToDictionary(pair => pair.Key, pair => pair.Key == _name ? change(pair.Value) : pair.Value),
        };

    private void Registered(Func<KubernetesNode, KubernetesNode?> change) =>
        _seen = _seen with
        {
            Cluster = _seen.Cluster with
            {
                Nodes = [.. _seen.Cluster.Nodes!.Select(node => node.Name == _name ? change(node) : node).OfType<KubernetesNode>()],
            },
        };
}
