using System.Text.Json.Nodes;
using Slipway.Core.Failures;
using Slipway.Core.Journal;
using Slipway.Core.Observing;
using Slipway.Core.Planning;
using Slipway.Core.Policies;
using Slipway.Core.Ports;
using Slipway.Core.Reboots.Effects;
using Slipway.Core.Rollbacks.Effects;
using Slipway.Core.Running;
using Slipway.Core.Spec;
using Slipway.MachineConfig;
using Slipway.MachineConfig.Versions;
using Slipway.Testing.Clusters;
using Slipway.Testing.Simulation.Fakes;

namespace Slipway.Core.Tests.Operations.Rollbacks;

public sealed class RollbackTests : RunTestBase
{
    private string LastRun => JournalReader.Runs(Fake.Folder)[^1];

    [Fact]
    public async Task The_control_plane_that_only_gave_a_snapshot_is_not_called_installed()
    {
        await UpAsync();
        var configs = Fake.Desired.Configs.ToDictionary();
        configs["cp2"] = With(configs["cp2"], "sysctls", "{vm.swappiness: \"1\"}");
        Fake.Desired = Fake.Desired with { Configs = configs };
        await UpAsync();

        var plan = (await Rollback.PrepareAsync(Fake.Context(new ReadOnlyJournal(Fake.Folder.Path)), LastRun, Cancel)).Plan;

        Assert.Contains(JournalReader.Effects(LastRun), effect => effect.Target == "cp1");
        Assert.Empty(plan.Warnings);
    }

    [Theory]
    [InlineData(true, "each node's agent restarts")]
    [InlineData(false, "without rollOutCiliumPods, agents may keep their old settings")]
    public async Task A_rollback_of_the_audit_mode_says_whether_it_restarts_the_agents(bool isAnnotated, string consequence)
    {
        var spec = Fake.Desired.Spec;
        Fake.Desired = Fake.Desired with { Spec = spec with { Cilium = spec.Cilium with { Defaults = CiliumDefaults.Chart } } };
        foreach (var audit in new[] { true, false })
        {
            Fake.Desired = Fake.Desired with { CiliumValues = new JsonObject { ["policyAuditMode"] = audit } };
            await UpAsync();
        }

        if (!isAnnotated)
        {
            // Earlier releases of Slipway changed the mode without the annotation.
            Fake.Release!.Values.Remove("podAnnotations");
        }

        var restartsBefore = Fake.AgentRestarts;
        var undone = await RollBackAsync(LastRun);

        var action = Assert.Single(undone.Done, done => done.Target == "release/cilium");
        Assert.Contains(action.Consequences, line => line.StartsWith(consequence, StringComparison.Ordinal));
        Assert.Equal(isAnnotated, Fake.AgentRestarts > restartsBefore);
    }

    [Fact]
    public async Task A_rollback_restores_configs_release_and_policies_and_another_one_brings_the_run_back()
    {
        await UpAsync();
        var former = Fake.Desired;
        var later = former with
        {
            Configs = former.Configs.ToDictionary(
                pair => pair.Key,
                pair => pair.Key is "w1" or "cp2" ? With(pair.Value, "sysctls", "{vm.swappiness: \"1\"}") : pair.Value
            ),
            CiliumValues = new JsonObject { ["MTU"] = 1500 },
            Policies = [Added(former.Policies[0]), Renamed(former.Policies[1], "c")],
        };
        Fake.Desired = later;
        await UpAsync();

        var undone = await RollBackAsync(LastRun);

        Assert.Equal(
            ["CiliumClusterwideNetworkPolicy/a", "CiliumClusterwideNetworkPolicy/b", "CiliumClusterwideNetworkPolicy/c", "cp2", "w1"],
            undone.Done.Select(action => action.Target).Where(target => target != "release/cilium").Order(StringComparer.Ordinal)
        );
        await AssertIs(former);

        await RollBackAsync(LastRun);
        await AssertIs(later);
    }

    [Fact]
    public async Task An_interrupted_rollback_is_continued_and_both_are_undone_together()
    {
        await UpAsync();
        var former = Fake.Desired;
        var later = former with
        {
            Configs = former.Configs.ToDictionary(
                pair => pair.Key,
                pair => pair.Key is "w1" or "cp2" ? With(pair.Value, "sysctls", "{vm.swappiness: \"1\"}") : pair.Value
            ),
        };
        Fake.Desired = later;
        await UpAsync();
        var unwanted = LastRun;
        var rollback = await PrepareAsync(unwanted);
        Fake.Approved = rollback.Plan;
        await InterruptAfterFirstConfigAsync(token => RunAsync(rollback.Desired, rollback.Phases, token));

        Assert.Equal(unwanted, Rollback.FindTarget(LastRun));
        await RollBackAsync(Rollback.FindTarget(LastRun));
        await AssertIs(former);

        Assert.Equal(LastRun, Rollback.FindTarget(LastRun));
        await RollBackAsync(LastRun);
        await AssertIs(later);
    }

    [Fact]
    public async Task A_run_that_continued_an_interrupted_one_is_undone_together_with_it()
    {
        await UpAsync();
        var former = Fake.Desired;
        Fake.Desired = former with
        {
            Configs = former.Configs.ToDictionary(
                pair => pair.Key,
                pair => pair.Key is "w1" or "cp2" ? With(pair.Value, "sysctls", "{vm.swappiness: \"1\"}") : pair.Value
            ),
        };
        await InterruptAfterFirstConfigAsync(Fake.UpAsync);
        Assert.Equal("w1", Assert.Single((await UpAsync()).Done).Target);

        await RollBackAsync(LastRun);

        await AssertIs(former);
    }

    [Fact]
    public async Task The_rollback_of_an_upgrade_does_not_call_the_cluster_ahead_of_the_spec()
    {
        var spec = Fake.Desired.Spec;
        foreach (var version in new[] { "1.16.18", "1.16.19" })
        {
            Fake.Desired = Fake.Desired with { Spec = spec with { Cilium = spec.Cilium with { Version = ReleaseVersion.Parse(version) } } };
            await UpAsync();
        }

        var plan = (await PrepareAsync(LastRun)).Plan;

        var action = Assert.Single(plan.Actions, action => action.Target == "release/cilium");
        Assert.DoesNotContain(action.Downgrade!.Consequence, action.Consequences);
    }

    [Fact]
    public async Task The_plan_says_that_Cilium_stays_if_the_run_installed_it()
    {
        await UpAsync();
        Fake.Release = null;
        Fake.Desired = Fake.Desired with { Policies = [Added(Fake.Desired.Policies[0]), .. Fake.Desired.Policies.Skip(1)] };
        await UpAsync();

        var warnings = (await PrepareAsync(LastRun)).Plan.Warnings;

        Assert.Contains(warnings, warning => warning.StartsWith("cannot be undone: Cilium stays installed", StringComparison.Ordinal));
    }

    [Fact]
    public async Task Nothing_is_undone_that_the_plan_did_not_show()
    {
        await UpAsync();
        Fake.Desired = Fake.Desired with { CiliumValues = new JsonObject { ["MTU"] = 1500 } };
        await UpAsync();
        var rollback = await PrepareAsync(LastRun);
        Fake.Approved = new Plan([], []);

        var error = await Assert.ThrowsAsync<SlipwayException>(() => RunAsync(rollback));

        Assert.Equal(FailureReason.NotApproved, error.Reason);
        Assert.Equal("1500", Fake.Release!.Values["MTU"]!.ToString());
    }

    [Fact]
    public async Task A_run_that_changed_nothing_cannot_be_undone()
    {
        await UpAsync();
        await UpAsync();
        var error = await Assert.ThrowsAsync<SlipwayException>(() => PrepareAsync(LastRun));
        Assert.Equal(FailureReason.NotFound, error.Reason);
    }

    [Fact]
    public async Task The_plan_says_what_stays_and_the_upgraded_node_boots_its_former_system_when_asked()
    {
        await UpAsync();
        foreach (var node in Fake.Nodes.Values)
        {
            node.Boot = new BootObservation { Cmdline = "pti=on slab_nomerge", Uki = true };
        }

        var configs = Fake.Desired.Configs.ToDictionary();
        configs["w2"] = With(configs["w2"], "sysctls", "{vm.swappiness: \"1\"}");
        Fake.Desired = Fake.Desired with { Configs = configs, Spec = Fake.Desired.Spec with { Talos = new ReleaseVersion(1, 14, 0) } };
        await UpAsync();

        var rollback = await PrepareAsync(LastRun);
        Assert.Equal("w2", Assert.Single(rollback.Plan.Actions).Target);
        Assert.Contains(
            "cannot be undone: w1 keeps Talos v1.14.0; 'slipway rollback --boot w1' boots v1.13.9 again",
            rollback.Plan.Warnings
        );

        var reboots = await NodeReboots.PrepareOtherEntryAsync(Look(), Fake.Desired.Spec.Nodes.First(node => node.Name == "w1"), Cancel);
        Assert.Equal("drain, and boot Talos v1.13.9 again", Assert.Single(reboots.Plan.Actions).Summary);
        await RunAsync(Fake.Desired, reboots.Phases, Cancel);
        Assert.Equal(new ReleaseVersion(1, 13, 9), Fake.Nodes["w1"].Talos);
        Assert.Equal(new ReleaseVersion(1, 14, 0), Fake.Nodes["w2"].Talos);
    }

    [Fact]
    public async Task Every_part_of_a_newer_Kubernetes_stays_while_other_settings_are_restored()
    {
        Want("v1.34.1", "60");
        await UpAsync();
        Want("v1.35.0", "1");
        await UpAsync();

        var undone = await RollBackAsync(LastRun);

        Assert.Equal(Fake.Nodes.Keys.ToHashSet(), undone.Done.Select(action => action.Target).ToHashSet());
        Want("v1.35.0", "60");
        Assert.All(Fake.Nodes, node =>
            Assert.Empty(ConfigDiff.Between(node.Value.Config!.Reveal(), Fake.Desired.Configs[node.Key].Reveal()))
        );

        void Want(string kubernetes, string swappiness) =>
            Fake.Desired = Fake.Desired with
            {
                Configs = Fake.Desired.Spec.Nodes.ToDictionary(
                    node => node.Name,
                    node =>
                        With(new Sensitive(WithImages(Sample.Config(node), kubernetes)), "sysctls", $"{{vm.swappiness: \"{swappiness}\"}}")
                ),
            };

        static string WithImages(string config, string version) =>
            config.Replace(
                "---\n",
                $$"""
                cluster:
                    apiServer: {image: "registry.k8s.io/kube-apiserver:{{version}}"}
                    controllerManager: {image: "registry.k8s.io/kube-controller-manager:{{version}}"}
                    scheduler: {image: "registry.k8s.io/kube-scheduler:{{version}}"}
                    proxy: {disabled: true, image: "registry.k8s.io/kube-proxy:{{version}}"}
                ---

                """,
                StringComparison.Ordinal
            );
    }

    [Fact]
    public async Task The_plan_says_that_the_address_of_a_node_that_left_is_trusted_again()
    {
        await UpAsync();
        Fake.Desired = Fake.Desired with { Policies = [Added(Fake.Desired.Policies[0]), .. Fake.Desired.Policies.Skip(1)] };
        await UpAsync();
        var undone = LastRun;
        using (var journal = FileJournal.Start(Fake.Folder, Fake.Time))
        {
            journal.Done(journal.Intend("delete-node", "w1", "delete the node"));
            journal.Done(journal.Intend("delete-node", "w2", "delete the node"));
        }

        var spec = Fake.Desired.Spec;
        Fake.Desired = Fake.Desired with { Spec = spec with { Nodes = [.. spec.Nodes.Where(node => node.Name != "w2")] } };
        var warnings = (await PrepareAsync(undone)).Plan.Warnings;

        Assert.Contains(warnings, warning => warning.StartsWith("cannot be undone: w2 stays out of the cluster", StringComparison.Ordinal));
        Assert.DoesNotContain(warnings, warning => warning.Contains("w1 stays out", StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("UUID")]
    [InlineData("hostname")]
    [InlineData("journal")]
    [InlineData("install disk")]
    public async Task A_node_that_was_installed_anew_keeps_its_config_and_the_others_go_back(string sign)
    {
        Want("Sw1", "60");
        await UpAsync();
        Want("Sw1", "1");
        await UpAsync();
        var undone = LastRun;
        if (sign == "UUID")
        {
            Fake.Nodes["w1"].Uuid = "another";
            var nodes = Fake.Desired.Spec.Nodes.Select(node => node with { Identity = new() });
            Fake.Desired = Fake.Desired with { Spec = Fake.Desired.Spec with { Nodes = [.. nodes] } };
        }
        else
        {
            // As a released version left it.
            Directory.Delete(Path.Combine(undone, FileJournal.FormerFolder, "machines"), recursive: true);
        }

        if (sign == "journal")
        {
            Fake.Nodes["w1"].Config = null;
            await UpAsync();
        }
        else if (sign == "hostname")
        {
            Fake.Nodes["w1"].Hostname = "w9";
        }
        else if (sign == "install disk")
        {
            Want("new", "1");
            Fake.Nodes["w1"].Config = Fake.Desired.Configs["w1"];
            Fake.Nodes["w1"].Disks = [new DiskObservation("/dev/sda", "new", null, null, 500_000_000_000, true, false)];
        }

        var plan = (await PrepareAsync(undone)).Plan;

        Assert.Equal(["cp1", "cp2", "cp3", "w2"], plan.Actions.Select(action => action.Target));
        Assert.StartsWith("cannot be undone: w1 keeps its config", Assert.Single(plan.Warnings), StringComparison.Ordinal);

        void Want(string disk, string swappiness) =>
            Fake.Desired = Fake.Desired with
            {
                Configs = Fake.Desired.Spec.Nodes.ToDictionary(
                    node => node.Name,
                    node =>
                        With(
                            With(new Sensitive(Sample.Config(node)), "sysctls", $"{{vm.swappiness: \"{swappiness}\"}}"),
                            "install",
                            $"{{diskSelector: {{serial: {disk}}}}}"
                        )
                ),
            };
    }

    [Fact]
    public async Task Plan_and_report_say_that_a_new_image_of_the_same_version_stays_until_the_node_boots_the_former_one()
    {
        await UpAsync();
        var former = new BootObservation { Cmdline = "isolcpus=6-63" };
        using (var journal = FileJournal.Start(Fake.Folder, Fake.Time))
        {
            var seen = await Fake.Nodes["w1"].ObserveAsync(ObservationDepth.Full, Cancel);
            FormerFiles.KeepTalos(Fake.Context(journal).Effects, seen with { Boot = former });
        }

        Fake.Nodes["w1"].Boot = former with { Cmdline = "" };
        var undone = LastRun;
        var rollback = await PrepareAsync(undone);

        var warning = Assert.Single(rollback.Plan.Warnings);
        Assert.Contains("w1 keeps its new boot image", warning, StringComparison.Ordinal);
        Assert.EndsWith("'slipway rollback --boot w1' boots the previous one", warning, StringComparison.Ordinal);
        Assert.Contains(warning, (await RunAsync(rollback)).Warnings);
        Fake.Nodes["w1"].Boot = former;
        Assert.Empty((await PrepareAsync(undone)).Plan.Warnings);
    }

    [Fact]
    public async Task A_rollback_passes_the_refusals_of_up_for_what_it_changes_and_not_for_the_spec()
    {
        await UpAsync();
        var former = Fake.Desired;
        var configs = former.Configs.ToDictionary();
        configs["w1"] = With(configs["w1"], "sysctls", "{vm.swappiness: \"1\"}");
        Fake.Desired = former with { Configs = configs };
        await UpAsync();

        // 'up' would refuse to rename the cluster.
        Fake.Desired = Fake.Desired with { CiliumValues = new JsonObject { ["cluster"] = new JsonObject { ["name"] = "other" } } };
        Assert.Single((await PrepareAsync(LastRun)).Plan.Actions);

        // The token was exchanged since.
        Fake.Nodes["w1"].Config = new Sensitive(
            configs["w1"].Reveal().Replace("token: secret", "token: rotated", StringComparison.Ordinal)
        );
        var error = await Assert.ThrowsAsync<SlipwayException>(() => PrepareAsync(LastRun));

        Assert.Equal((FailureReason.Unsafe, "w1"), (error.Reason, error.Node));
        Assert.Contains("machine.token of a running cluster cannot be exchanged", error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_rollback_checks_the_votes_although_a_node_is_down()
    {
        await UpAsync();
        Fake.Desired = Fake.Desired with { CiliumValues = new JsonObject { ["MTU"] = 1500 } };
        await UpAsync();
        Fake.Desired = Fake.Desired with { Spec = Fake.Desired.Spec with { Validators = [PairBench.Validator] } };
        Fake.Nodes["w2"].IsDead = true;

        var rollback = await PrepareAsync(LastRun);

        Assert.Equal("w2", Assert.Single(rollback.Desired.LeftOut).Name);
        var votes = rollback.Phases.All[^1];
        Assert.Equal(PhaseIds.Votes, votes.Id);
        Assert.Single(votes.Create(Look().For(rollback.Desired)).Verify()!.Conditions);
    }

    [Fact]
    public async Task A_previous_config_goes_only_to_the_machine_that_the_plan_saw()
    {
        await UpAsync();
        var configs = Fake.Desired.Configs.ToDictionary();
        configs["w1"] = With(configs["w1"], "sysctls", "{vm.swappiness: \"1\"}");
        Fake.Desired = Fake.Desired.WithNode(Fake.Nodes["w1"].Spec with { Identity = new() }) with { Configs = configs };
        await UpAsync();
        var rollback = await PrepareAsync(LastRun);
        Fake.Nodes["w1"].Uuid = "another";

        var error = await Assert.ThrowsAsync<SlipwayException>(() => RunAsync(rollback));

        Assert.Equal(FailureReason.WrongNode, error.Reason);
        Assert.Equal(configs["w1"].Reveal(), Fake.Nodes["w1"].Config!.Reveal());
    }

    private async Task InterruptAfterFirstConfigAsync(Func<CancellationToken, Task> run)
    {
        using var interruption = CancellationTokenSource.CreateLinkedTokenSource(Cancel);
        Fake.OnApply = _ => interruption.Cancel();

        var error = await Assert.ThrowsAsync<SlipwayException>(() => run(interruption.Token));

        Assert.Equal(FailureReason.Interrupted, error.Reason);
        Fake.OnApply = null;
    }

    private async Task AssertIs(DesiredState wanted)
    {
        Assert.All(Fake.Nodes, node => Assert.Equal(wanted.Configs[node.Key].Reveal(), node.Value.Config!.Reveal()));
        Assert.True(JsonNode.DeepEquals(wanted.CiliumValues, Fake.Release!.Values));
        var live = await Fake.ObjectsAsync("cilium.io/v2", "CiliumClusterwideNetworkPolicy", Cancel);
        Assert.Equal(
            wanted.Policies.Select(policy => policy.Content["spec"]?.ToJsonString()).Order(StringComparer.Ordinal),
            live.Select(policy => PolicyStamp.Remove(policy.Content)["spec"]?.ToJsonString()).Order(StringComparer.Ordinal)
        );
        Assert.Equal(wanted.Policies.Select(policy => policy.Id).ToHashSet(), live.Select(policy => policy.Id).ToHashSet());
    }

    private async Task<RunReport> RollBackAsync(string run) => await RunAsync(await PrepareAsync(run));

    private Task<Rollback> PrepareAsync(string run) => Rollback.PrepareAsync(Look(), run, Cancel);

    private RunContext Look() => Fake.Context(new ReadOnlyJournal(Fake.Folder.Path));

    private Task<RunReport> RunAsync(Rollback rollback)
    {
        Fake.Approved ??= rollback.Plan;
        return RunAsync(rollback.Desired, rollback.Phases, Cancel);
    }

    private async Task<RunReport> RunAsync(DesiredState desired, RunPhases phases, CancellationToken cancellationToken)
    {
        var now = Fake.Desired;
        Fake.Desired = desired;
        using var journal = FileJournal.Start(Fake.Folder, Fake.Time);
        try
        {
            return await new Runner(Fake.Context(journal), phases).RunAsync(cancellationToken);
        }
        finally
        {
            (Fake.Desired, Fake.Approved) = (now, null);
        }
    }

    private static Sensitive With(Sensitive config, string field, string value) =>
        new(config.Reveal().Replace("    token: secret\n", $"    token: secret\n    {field}: {value}\n", StringComparison.Ordinal));

    /// <summary>A rule more, which the former policy does not speak of.</summary>
    private static Manifest Added(Manifest policy)
    {
        var content = (JsonObject)policy.Content.DeepClone();
        content["spec"] ??= new JsonObject();
        content["spec"]!["ingressDeny"] = new JsonArray(new JsonObject());
        return policy with { Content = content };
    }

    private static Manifest Renamed(Manifest policy, string name)
    {
        var content = (JsonObject)policy.Content.DeepClone();
        content["metadata"]!["name"] = name;
        return new Manifest(policy.Id with { Name = name }, content);
    }
}
