using Slipway.Core.Leaving;
using Slipway.Core.Leaving.Effects;
using Slipway.Core.Observing;
using Slipway.Core.Planning;
using Slipway.Core.Policies;
using Slipway.Core.Refusals;
using Slipway.Core.Spec;
using Slipway.MachineConfig;
using Slipway.MachineConfig.Versions;
using Slipway.Testing.Clusters;

namespace Slipway.Core.Tests.Operations.NodeLifecycle;

public sealed class LeavingPlanTests
{
    private static readonly DesiredState s_desired = Sample.Desired(controlPlanes: 5);

    private static readonly ObservedState s_running = Running();

    /// <summary>A running member goes while all others run, as for a reboot; a dead one while most of the others run.</summary>
    [Theory]
    [InlineData("cp1", "", null)]
    [InlineData("cp1", "cp2", "etcd could lose its quorum: cp2: not up")]
    [InlineData("cp2", "cp2 cp3", null)]
    [InlineData("cp2", "cp2 cp3 cp4", "etcd could lose its quorum: cp3: not up; cp4: not up")]
    public void A_control_plane_leaves_only_while_etcd_keeps_its_quorum(string leaving, string down, string? refusal)
    {
        var seen = Without(down.Split(' ', StringSplitOptions.RemoveEmptyEntries));
        seen = seen with
        {
            Cluster = seen.Cluster with
            {
                Nodes = [.. seen.Cluster.Nodes!.Select(node => node with { Ready = !down.Contains(node.Name) })],
            },
        };
        var departure = new Departure(s_desired.Spec.Nodes.First(node => node.Name == leaving)) { IsDead = down.Contains(leaving) };

        Assert.Equal(refusal, DepartureRefusals.Find(departure, s_desired.Spec, s_desired.Spec, seen)?.Message);
    }

    [Fact]
    public void Control_planes_that_nobody_knows_do_not_keep_each_other_from_leaving()
    {
        var known = s_desired.Spec with { Nodes = [.. s_desired.Spec.Nodes.Where(node => node.Name is not ("cp4" or "cp5"))] };
        var departure = new Departure(s_desired.Spec.Nodes.First(node => node.Name == "cp4"));

        Assert.Null(DepartureRefusals.Find(departure, known, known, s_running));
    }

    /// <summary>The run would take the dead member out and then wait for the other machine in vain.</summary>
    [Fact]
    public void A_dead_control_plane_is_not_replaced_while_another_is_silent_and_the_way_out_is_named()
    {
        var seen = Without(["cp2", "cp3"]);
        seen = seen with { Cluster = seen.Cluster with { Nodes = [] } };
        var departure = new Departure(s_desired.Spec.Nodes.First(node => node.Name == "cp2")) { IsDead = true, Returns = true };

        var refusal = DepartureRefusals.Find(departure, s_desired.Spec, s_desired.Spec, seen)!;

        Assert.StartsWith("cp3 does not respond", refusal.Message, StringComparison.Ordinal);
        Assert.Contains("'slipway node remove cp2 cp3 --dead'", refusal.Hint, StringComparison.Ordinal);
        Assert.Null(DepartureRefusals.Find(departure with { Returns = false }, s_desired.Spec, s_desired.Spec, seen));
    }

    /// <summary>Otherwise a loop over all control planes wipes one after the other, none of which is back before the next.</summary>
    [Fact]
    public void A_control_plane_is_wiped_only_while_all_others_of_the_spec_are_in_etcd()
    {
        var spec = s_desired.Spec;
        var seen = s_running with
        {
            Cluster = s_running.Cluster with { Etcd = [.. s_running.Cluster.Etcd!.Where(member => member.Hostname != "cp5")] },
        };
        var smaller = spec with { Nodes = [.. spec.Nodes.Where(node => node.Name is not ("cp4" or "cp5"))] };

        Assert.StartsWith("cp5 is not in etcd yet", Find("cp4", spec), StringComparison.Ordinal);
        Assert.Null(Find("cp4", smaller));
        Assert.Null(Find("cp5", spec));

        string? Find(string name, ClusterSpec wanted) =>
            DepartureRefusals.Find(new Departure(spec.Nodes.First(node => node.Name == name)), spec, wanted, seen)?.Message;
    }

    [Fact]
    public void A_machine_with_another_uuid_is_never_wiped()
    {
        var node = s_desired.Spec.Workers.First();
        var nodes = s_running.Nodes.ToDictionary();
        nodes[node.Name] = nodes[node.Name] with { Uuid = "another" };

        var refusal = DepartureRefusals.Find(new Departure(node), s_desired.Spec, s_desired.Spec, s_running with { Nodes = nodes });

        Assert.Contains("another machine responds", refusal!.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void A_node_that_kubernetes_calls_ready_is_not_dead_whatever_its_talos_api_says()
    {
        var seen = Without(["w1"]);
        var dead = new Departure(s_desired.Spec.Workers.First()) { IsDead = true };
        var notReady = seen with
        {
            Cluster = seen.Cluster with { Nodes = [.. seen.Cluster.Nodes!.Select(node => node with { Ready = node.Name != "w1" })] },
        };

        Assert.All([dead, dead with { Returns = true }], departure =>
        {
            Assert.Contains("says that the node is Ready", Find(departure, seen)!.Message, StringComparison.Ordinal);
            Assert.Null(Find(departure, notReady));
        });

        ChangeRefusal? Find(Departure departure, ObservedState observed) =>
            DepartureRefusals.Find(departure, s_desired.Spec, s_desired.Spec, observed);
    }

    [Fact]
    public void A_spec_that_is_older_than_the_validator_does_not_spare_the_word_that_its_machine_is_off()
    {
        var (departure, seen) = (new Departure(s_desired.Spec.Workers.First() with { Profile = null }) { IsDead = true }, Without(["w1"]));
        var labels = new Dictionary<string, string> { [ValidatorNodes.LabelKey] = ValidatorNodes.LabelValue };
        var cluster = seen.Cluster with { Nodes = [.. seen.Cluster.Nodes!.Select(node => node with { Labels = labels })] };

        Assert.True(DeparturePlanner.MustBeOff(departure, seen with { Cluster = cluster }));
    }

    [Theory]
    [InlineData("agave", 1)]
    [InlineData("rpc", 0)]
    [InlineData(null, 0)]
    public void The_old_machine_of_a_validator_must_be_switched_off_before_another_takes_its_place(string? profile, int expected)
    {
        var departure = new Departure(s_desired.Spec.Workers.First() with { Profile = profile }) { IsDead = true };

        var plan = LeavingPlan.Create([departure], s_desired, s_desired, Without(["w1"]), goesOn: true);

        Assert.Equal(expected, plan.MustBeOff.Count);
        Assert.Equal(expected, plan.Plan.Warnings.Count(warning => warning.StartsWith("first switch the old", StringComparison.Ordinal)));
    }

    [Fact]
    public void A_machine_is_not_wiped_when_the_spec_would_install_it_on_another_disk_than_it_runs_from()
    {
        var node = s_desired.Spec.Workers.First() with { Install = new InstallSpec { Serial = "L" } };
        var nodes = s_running.Nodes.ToDictionary();
        var ledger = new DiskObservation("/dev/sdb", "L", null, null, 4_000_000_000_000, false, false) { Content = "gpt, u-ledger" };
        nodes[node.Name] = nodes[node.Name] with { Disks = [.. nodes[node.Name].Disks, ledger] };

        var refusal = DepartureRefusals.Find(
            new Departure(node) { Returns = true },
            s_desired.Spec,
            s_desired.Spec,
            s_running with
            {
                Nodes = nodes,
            }
        );

        Assert.StartsWith(
            "Talos runs from /dev/sda, and the spec would install it on /dev/sdb",
            refusal!.Message,
            StringComparison.Ordinal
        );
    }

    [Fact]
    public void What_was_pending_before_is_left_to_up()
    {
        var node = s_desired.Spec.Workers.First();
        var others = s_running.Nodes.ToDictionary();
        others["w2"] = others["w2"] with { Config = new("version: v1alpha1\nmachine: {type: worker}\n") };
        var seen = s_running with { Nodes = others };
        Assert.Contains(Planner.Plan(s_desired, seen).Actions, action => action.Target == "w2");

        var plan = LeavingPlan.Create([new Departure(node) { Returns = true }], s_desired, s_desired, seen, goesOn: true).Plan;

        Assert.All(plan.Actions, action => Assert.Equal(node.Name, action.Target));
        Assert.Equal(
            [DeparturePlanner.DrainId, DeparturePlanner.ResetId, PhaseIds.Workers, PhaseIds.Uncordon],
            plan.Actions.Select(action => action.Phase)
        );
    }

    [Fact]
    public void A_run_does_to_others_only_what_its_plan_shows()
    {
        var others = s_running.Nodes.ToDictionary();
        others["w2"] = others["w2"] with { Config = new("version: v1alpha1\nmachine: {type: worker}\n") };
        var seen = s_running with { Nodes = others };
        var pending = Assert.Single(Planner.Plan(s_desired, seen).Actions);
        var leaving = new LeavingRun([new Departure(s_desired.Spec.Workers.First())], GoesOn: true);

        Assert.Empty(Planner.Plan(leaving.Limit(s_desired, new Plan([pending with { Phase = PhaseIds.Uncordon }], [])), seen).Actions);
        Assert.Single(Planner.Plan(leaving.Limit(s_desired, new Plan([pending], [])), seen).Actions);
    }

    [Theory]
    [InlineData(false, DeparturePlanner.DrainId)]
    [InlineData(true, DeparturePlanner.ResetId)]
    public void The_step_that_stops_a_validator_of_a_pair_announces_the_switch(bool skipsDrain, string phase)
    {
        var pair = new ValidatorSpec
        {
            Name = "main",
            Image = "agave",
            Nodes = ["w1", "w2"],
        };
        var desired = s_desired with { Spec = s_desired.Spec with { Validators = [pair] } };
        var departure = new Departure(desired.Spec.Workers.First()) { Returns = true, SkipsDrain = skipsDrain };

        var plan = LeavingPlan.Create([departure], desired, desired, s_running, goesOn: false).Plan;

        var announcing = plan.Actions.Where(action =>
            action.Consequences.Any(text => text.EndsWith("the identity first moves to w2", StringComparison.Ordinal))
        );
        Assert.Equal(phase, Assert.Single(announcing).Phase);
    }

    [Fact]
    public void A_silent_machine_is_not_said_to_lack_anything()
    {
        var departure = new Departure(s_desired.Spec.Workers.First()) { Returns = true };

        var plan = LeavingPlan.Create([departure], s_desired, s_desired, Without(["w1"]), goesOn: true);

        Assert.Null(plan.Refusal);
        Assert.StartsWith("w1 does not respond", Assert.Single(plan.Plan.Warnings), StringComparison.Ordinal);
    }

    [Fact]
    public void A_node_that_an_interrupted_run_has_wiped_and_configured_is_not_wiped_again()
    {
        var departure = new Departure(s_desired.Spec.Workers.First()) { Returns = true };
        var seen = s_running with { Local = s_running.Local with { Wiped = new HashSet<string> { departure.Node.Name } } };

        Assert.NotEmpty(DeparturePlanner.Reset(departure, s_running));
        Assert.Empty(DeparturePlanner.Reset(departure, seen));
        Assert.Empty(DeparturePlanner.DeleteNode(departure, seen));
        Assert.NotEmpty(DeparturePlanner.Reset(departure with { Returns = false }, seen));
    }

    [Fact]
    public void A_disk_of_the_spec_is_kept_and_named_and_a_machine_that_lacks_it_is_not_wiped()
    {
        var ledger = new DataDiskSpec { Serial = "L" };
        var node = s_desired.Spec.Workers.First() with { Disks = new Dictionary<string, DataDiskSpec> { ["ledger"] = ledger } };
        var desired = s_desired with
        {
            Spec = s_desired.Spec with { Nodes = [.. s_desired.Spec.Nodes.Select(other => other.Name == node.Name ? node : other)] },
        };
        var nodes = s_running.Nodes.ToDictionary();
        nodes[node.Name] = nodes[node.Name] with
        {
            Disks =
            [
                .. nodes[node.Name].Disks,
                new DiskObservation("/dev/sdb", "L", null, null, 4_000_000_000_000, false, false) { Content = "gpt, u-ledger" },
                new DiskObservation("/dev/sdc", "E", null, null, 1_000_000_000_000, false, false) { Content = "ETCD" },
            ],
        };

        var fits = Create(s_running with { Nodes = nodes });
        Assert.Null(fits.Refusal);
        var disks = fits.Plan.Actions.First(action => action.Phase == DeparturePlanner.ResetId).Disks!;
        Assert.Equal([(null, false), ("ledger", true), (null, false)], disks.Select(disk => (disk.Volume, disk.Lost is null)));
        Assert.Contains("ledger", Create(s_running).Refusal!.Message, StringComparison.Ordinal);

        LeavingPlan Create(ObservedState seen) =>
            LeavingPlan.Create([new Departure(node) { Returns = true }], desired, desired, seen, goesOn: true);
    }

    [Theory]
    [InlineData("w1")]
    [InlineData("cp2")]
    public void A_machine_that_the_preflight_would_refuse_once_it_is_blank_is_not_wiped(string name)
    {
        var departure = new Departure(s_desired.Spec.Nodes.First(node => node.Name == name)) { Returns = true };
        var newer = s_desired with { Spec = s_desired.Spec with { Talos = new ReleaseVersion(1, 14, 0) } };

        var refusal = Create(newer, s_running).Refusal!;

        Assert.Equal([name], refusal.Nodes);
        Assert.Contains("talos.version: expected 1.14, found v1.13.9", refusal.Message, StringComparison.Ordinal);
        Assert.Contains("'slipway up' upgrades it", refusal.Hint, StringComparison.Ordinal);
        Assert.Null(Create(s_desired, s_running).Refusal);

        var nodes = s_running.Nodes.ToDictionary();
        nodes[name] = nodes[name] with { Disks = [.. nodes[name].Disks.Select(disk => disk with { Size = 8_000_000_000 })] };
        Assert.Contains("disk.install", Create(s_desired, s_running with { Nodes = nodes }).Refusal!.Message, StringComparison.Ordinal);

        LeavingPlan Create(DesiredState desired, ObservedState seen) =>
            LeavingPlan.Create([departure], desired, desired, seen, goesOn: true);
    }

    [Fact]
    public void Each_control_plane_that_leaves_finds_etcd_as_the_one_before_has_left_it()
    {
        var desired = Sample.Desired(controlPlanes: 3);
        var leaving = desired.Spec.ControlPlanes.Skip(1).Select(node => new Departure(node)).ToList();

        var plan = LeavingPlan.Create(leaving, desired, desired, Sample.Converged(desired), goesOn: false).Plan;

        var etcd = plan.Actions.Where(action => action.Phase == DeparturePlanner.EtcdId).ToList();
        Assert.Equal(["2", "1"], etcd.Select(action => action.Summary.Split(' ')[^1]));
        Assert.Contains("no control plane may fail", Assert.Single(etcd[1].Consequences), StringComparison.Ordinal);
    }

    [Fact]
    public void A_machine_is_not_wiped_when_its_new_kubelet_would_be_newer_than_the_api_servers()
    {
        var desired = WithKubernetes("v1.34.1");
        var departure = new Departure(desired.Spec.Workers.First()) { Returns = true };

        Assert.Null(Refuse("v1.34.1"));
        var refusal = Refuse("v1.33.5")!;
        Assert.Contains("cannot work with the API server of cp1, which has v1.33.5", refusal.Message, StringComparison.Ordinal);
        Assert.Contains("slipway up", refusal.Hint, StringComparison.Ordinal);

        ChangeRefusal? Refuse(string runs) =>
            LeavingPlan.Create([departure], desired, desired, Sample.Converged(WithKubernetes(runs)), goesOn: true).Refusal;
    }

    /// <summary>The settings that wait may need a reboot, which nobody asked for here.</summary>
    [Fact]
    public void Nodes_with_pending_settings_learn_of_a_departure_with_these()
    {
        var leaving = s_desired.Spec.Workers.First();
        var others = s_desired.Spec.Nodes.Where(node => node != leaving).ToList();
        var before = With(s_desired, (others[^1], "vm.swappiness"));
        var after = With(
            before with
            {
                Spec = before.Spec with { Nodes = others },
            },
            (others[^1], "kernel.panic"),
            (others[0], "kernel.panic")
        );

        var plan = LeavingPlan.Create([new Departure(leaving)], after, before, s_running, goesOn: true).Plan;

        Assert.Equal(
            [others[0].Name],
            plan.Actions.Where(action => action.Phase is PhaseIds.ControlPlanes or PhaseIds.Workers).Select(action => action.Target)
        );
        Assert.Contains(plan.Warnings, warning =>
            warning.StartsWith($"other changes are pending for {others[^1].Name};", StringComparison.Ordinal)
        );
    }

    [Theory]
    [InlineData(true, false, false, "w1 stays cordoned")]
    [InlineData(false, false, true, "w1 is cordoned, and will not be when it joins again")]
    [InlineData(true, true, false, null)]
    public void The_cordon_of_an_operator_outlasts_a_new_install_or_the_plan_says_that_it_ends(
        bool returns,
        bool isOurs,
        bool deletes,
        string? warning
    )
    {
        var nodes = s_running.Cluster.Nodes!.Select(node =>
            node with
            {
                IsCordoned = node.Name == "w1",
                IsCordonedByUs = isOurs && node.Name == "w1",
            }
        );
        var seen = s_running with { Cluster = s_running.Cluster with { Nodes = [.. nodes] } };
        var departure = new Departure(s_desired.Spec.Workers.First()) { Returns = returns };

        var plan = LeavingPlan.Create([departure], s_desired, s_desired, seen, goesOn: returns).Plan;

        Assert.Equal(deletes, plan.Actions.Any(action => action.Phase == DeparturePlanner.DeleteId));
        Assert.Equal(warning, plan.Warnings.SingleOrDefault()?.Split(':')[0]);
    }

    [Theory]
    [InlineData(true, null)]
    [InlineData(false, "w1 loses the label team=blue, the taint dedicated=database:NoSchedule with its Node")]
    public void Labels_and_taints_of_an_operator_outlast_a_new_install_or_the_plan_names_them(bool returns, string? warning)
    {
        var nodes = s_running.Cluster.Nodes!.Select(node =>
            node with
            {
                Labels = new Dictionary<string, string> { ["team"] = "blue", ["kubernetes.io/hostname"] = node.Name },
                Taints = [new("dedicated", "database", "NoSchedule"), new("node.kubernetes.io/unreachable", "", "NoExecute")],
            }
        );
        var seen = s_running with { Cluster = s_running.Cluster with { Nodes = [.. nodes] } };
        var departure = new Departure(s_desired.Spec.Workers.First()) { Returns = returns };

        var plan = LeavingPlan.Create([departure], s_desired, s_desired, seen, goesOn: returns).Plan;

        Assert.Equal(!returns, plan.Actions.Any(action => action.Phase == DeparturePlanner.DeleteId));
        Assert.Equal(warning, plan.Warnings.SingleOrDefault()?.Split(';')[0]);
    }

    /// <summary>A kubelet without access to the board's UUID reports the machine id.</summary>
    [Fact]
    public void A_Node_with_another_UUID_is_deleted_so_that_it_does_not_keep_the_wiped_machine_out()
    {
        var nodes = s_running.Cluster.Nodes!.Select(node => node with { SystemUuid = "3d1219c7c4c5404aaa1f6d2a48adfda4" });
        var seen = s_running with { Cluster = s_running.Cluster with { Nodes = [.. nodes] } };
        var departure = new Departure(s_desired.Spec.Workers.First()) { Returns = true };

        var plan = LeavingPlan.Create([departure], s_desired, s_desired, seen, goesOn: true);

        Assert.Null(plan.Refusal);
        Assert.Contains(plan.Plan.Actions, action => action.Phase == DeparturePlanner.DeleteId);
    }

    [Fact]
    public void A_run_that_continues_an_earlier_one_says_that_it_wipes_nothing()
    {
        var seen = s_running with { Local = s_running.Local with { Wiped = new HashSet<string> { "w1" } } };
        var departure = new Departure(s_desired.Spec.Workers.First()) { Returns = true };

        var plan = LeavingPlan.Create([departure], s_desired, s_desired, seen, goesOn: true).Plan;

        Assert.Empty(plan.Actions);
        Assert.Contains("this run continues it, and wipes nothing", Assert.Single(plan.Warnings), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(3, "cp2", "etcd has 2 members, and loses its quorum if one of them fails")]
    [InlineData(5, "cp2", "etcd has 4 members, of which 1 may fail")]
    [InlineData(5, "w1", null)]
    public void The_plan_to_reprovision_a_control_plane_first_asks_for_its_console(int members, string name, string? etcd)
    {
        var seen = s_running with { Cluster = s_running.Cluster with { Etcd = [.. s_running.Cluster.Etcd!.Take(members)] } };
        var departure = new Departure(s_desired.Spec.Nodes.First(node => node.Name == name)) { Returns = true };

        var warnings = LeavingPlan.Create([departure], s_desired, s_desired, seen, goesOn: true).Plan.Warnings;

        Assert.Equal(etcd, warnings is [var first, ..] ? first.Split("Until then ")[^1] : null);
        Assert.All(warnings, warning => Assert.StartsWith("you will need the console of cp2", warning, StringComparison.Ordinal));
    }

    private static DesiredState With(DesiredState desired, params (NodeSpec Node, string Sysctl)[] changes)
    {
        var configs = desired.Configs.ToDictionary();
        foreach (var (node, sysctl) in changes)
        {
            var text = configs[node.Name].Reveal();
            var place = text.Contains("    sysctls:\n", StringComparison.Ordinal) ? "    sysctls:\n" : "machine:\n";
            configs[node.Name] = new Sensitive(
                text.Replace(
                    place,
                    $"{place}{(place == "machine:\n" ? "    sysctls:\n" : "")}        {sysctl}: \"1\"\n",
                    StringComparison.Ordinal
                )
            );
        }

        return desired with
        {
            Configs = configs,
        };
    }

    private static DesiredState WithKubernetes(string version) =>
        s_desired with
        {
            Configs = s_desired.Spec.Nodes.ToDictionary(
                node => node.Name,
                node => new Sensitive(
                    Sample
                        .Config(node)
                        .Replace(
                            "machine:\n",
                            (node.Role == NodeRole.Worker ? "" : $"cluster: {{apiServer: {{image: 'k8s.io/kube-apiserver:{version}'}}}}\n")
                                + $"machine:\n    kubelet: {{image: 'siderolabs/kubelet:{version}'}}\n",
                            StringComparison.Ordinal
                        )
                )
            ),
        };

    private static ObservedState Running()
    {
        var seen = Sample.Converged(s_desired);
        return seen with
        {
            Nodes = seen.Nodes.ToDictionary(
                pair => pair.Key,
                pair => pair.Value with { EtcdMemberId = pair.Key.StartsWith("cp", StringComparison.Ordinal) ? "1" : null }
            ),
        };
    }

    /// <summary>Kubernetes has not noticed anything yet.</summary>
    private static ObservedState Without(string[] down) =>
        s_running with
        {
            Nodes = s_running.Nodes.ToDictionary(
                pair => pair.Key,
                pair => down.Contains(pair.Key) ? new NodeObservation { Name = pair.Key, Mode = NodeMode.Unreachable } : pair.Value
            ),
        };
}
