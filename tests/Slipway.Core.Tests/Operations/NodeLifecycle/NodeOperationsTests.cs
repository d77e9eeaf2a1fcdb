using Slipway.Core.Configs.Effects;
using Slipway.Core.Failures;
using Slipway.Core.Identity;
using Slipway.Core.Journal;
using Slipway.Core.Leaving.Effects;
using Slipway.Core.Operating;
using Slipway.Core.Policies;
using Slipway.Core.Ports;
using Slipway.Core.Running;
using Slipway.Core.Spec;
using Slipway.Core.Tests.Engine.Plans;
using Slipway.Core.Validators;
using Slipway.MachineConfig;
using Slipway.MachineConfig.Diagnostics;
using Slipway.Testing.Clusters;
using Slipway.Testing.Simulation.Fakes;

namespace Slipway.Core.Tests.Operations.NodeLifecycle;

/// <summary>The refusals with which the node commands end before a run starts.</summary>
public sealed class NodeOperationsTests : RunTestBase
{
    private const string SpareAddress = "10.0.0.50";

    private const string NotSwitchedOff = "no one has confirmed that the old machine is switched off";

    private readonly Dictionary<string, FakeNode> _machinesByAddress;

    /// <summary>A blank machine that is not in the spec.</summary>
    private readonly FakeNode _spare;

    public NodeOperationsTests()
    {
        _machinesByAddress = Fake.Nodes.Values.ToDictionary(node => node.Spec.Address);
        _spare = new(Worker.Spec with { MaintenanceFingerprint = null }, Fake)
        {
            Uuid = "11111111-2222-3333-4444-555555555555",
            Fingerprint = Convert.ToBase64String(new byte[32]),
        };
        _machinesByAddress[SpareAddress] = _spare;
        foreach (var (name, node) in Fake.Nodes)
        {
            node.Config = Fake.Desired.Configs[name];
        }

        Fake.EtcdStarted(Fake.Nodes["cp1"]);
    }

    private FakeNode Worker => Fake.Nodes["w1"];

    private ClusterSpec Spec
    {
        get => Fake.Desired.Spec;
        set => Fake.Desired = Fake.Desired with { Spec = value };
    }

    [Fact]
    public async Task A_second_plan_does_not_wipe_a_machine_that_was_installed_after_the_first()
    {
        var reprovision = NodeOperations.Reprovision("w1");
        Worker.Config = null;
        Assert.Null(await RefuseAsync(reprovision));

        Worker.Config = Fake.Desired.Configs["w1"];

        Assert.Contains("someone has installed the machine since this command began", await RefuseAsync(reprovision));
    }

    [Theory]
    [InlineData("w1", true, false, true)]
    [InlineData("w1", true, true, false)]
    [InlineData("w1", false, false, false)]
    [InlineData("cp2", true, false, false)]
    public async Task Only_a_worker_with_an_identity_gets_a_new_fingerprint_unasked(string name, bool hasIdentity, bool isGiven, bool gets)
    {
        var machine = Fake.Nodes[name];
        Edit(name, node => node with { Identity = hasIdentity ? node.Identity : new() });
        machine.Spec = machine.Spec with { MaintenanceFingerprint = null };
        machine.Config = null;
        machine.Fingerprint = "new";

        var proposal = await ProposeAsync(NodeOperations.Reprovision(name, hasFingerprint: isGiven));

        Assert.Equal(gets, proposal.Desired!.Spec.Nodes.Any(node => node.MaintenanceFingerprint == "new"));
    }

    [Fact]
    public async Task A_blank_machine_that_never_was_the_node_does_not_get_its_fingerprint_accepted()
    {
        _machinesByAddress[Worker.Spec.Address] = _spare;

        Assert.Null(await DepartingMachines.PinToBlankMachineAsync(CreateContext(), Worker.Spec, Cancel));
    }

    [Fact]
    public async Task A_wiped_control_plane_is_refused_until_its_fingerprint_is_confirmed()
    {
        Fake.Nodes["cp2"].Config = null;
        Fake.Nodes["cp2"].Fingerprint = "new";

        var proposal = await ProposeAsync(NodeOperations.Reprovision("cp2"));

        Assert.Equal("cp2=new", proposal.Refusal?.Found);
    }

    [Fact]
    public async Task A_dead_node_is_refused_without_waiting_for_it()
    {
        Worker.IsDead = true;

        Assert.Equal(FailureReason.Unreachable, (await ProposeAsync(NodeOperations.Reset("w1"))).Refusal?.Reason);
    }

    [Fact]
    public async Task A_reinstall_does_not_bring_an_untested_network_change()
    {
        WantOnWorker("network: {interfaces: [{interface: eth0, addresses: [10.0.0.101/25]}]}");

        Assert.Contains("this network change cannot be tested first", await RefuseAsync(NodeOperations.Reprovision("w1")));
    }

    [Fact]
    public async Task The_preview_of_a_reinstall_asks_the_node_whether_it_accepts_the_config()
    {
        WantOnWorker("sysctls: {vm.swappiness: '1'}");
        Worker.ConfigProblem = "no such module";

        var proposal = await ProposeAsync(NodeOperations.Reprovision("w1"));

        Assert.Equal("no such module", (await proposal.Preview!(Cancel))?.Found);
    }

    [Theory]
    [InlineData("w1")]
    [InlineData("cp2")]
    public async Task The_preview_of_a_reinstall_sends_no_config_to_a_blank_machine(string name)
    {
        var machine = Fake.Nodes[name];
        machine.Config = null;
        machine.EtcdMember = false;
        machine.ConfigProblem = "was asked";

        var proposal = await ProposeAsync(NodeOperations.Reprovision(name));

        Assert.Null(proposal.Refusal);
        Assert.Null(await proposal.Preview!(Cancel));
    }

    [Fact]
    public async Task A_possible_holder_is_not_wiped_if_the_spec_gives_it_no_spare()
    {
        await Fake.ApplyAsync(PairBench.Sets[0], Cancel);
        await Fake.ApplyAsync(
            PolicyJson.Object(
                "v1",
                "ConfigMap",
                PairBench.Validator.Namespace,
                "main-holder",
                "data",
                new() { [HolderScripts.TermKey] = "7" }
            ),
            Cancel
        );

        Assert.Contains("may be the holder of main", await RefuseAsync(NodeOperations.Reset("w1")));
    }

    [Fact]
    public async Task A_node_is_neither_reinstalled_nor_rebooted_if_its_validator_would_start_as_a_second_holder()
    {
        var options = new ValidatorRequest { Image = "agave", Arguments = [$"--vote-account={PairBench.Validator.VoteAccount}"] };
        await Fake.ApplyAsync(ValidatorManifest.Create(Spec, Worker.Spec with { Profile = "agave" }, options)[^1], Cancel);
        await Fake.ApplyAsync(PairBench.Sets[1], Cancel);

        Assert.Contains("could become a second holder", await RefuseAsync(NodeOperations.Reprovision("w1")));
        Assert.Contains("could become a second holder", await RefuseAsync(RebootOperation.Create([Worker.Spec])));
    }

    [Theory]
    [InlineData("cp3", "2 control planes would be left")]
    [InlineData("cp1 cp2 cp3", "0 control planes would be left")]
    [InlineData("w1", "the spec runs the validator main on w1 and w2")]
    public async Task Nodes_that_etcd_or_a_validator_needs_are_not_removed(string names, string message)
    {
        Spec = Spec with { Validators = [PairBench.Validator] };
        var remove = NodeOperations.Remove(CreateSource(), names.Split(' '), dead: names != "cp3");

        var error = await Assert.ThrowsAsync<BadInputException>(() => ProposeAsync(remove));

        Assert.Equal(message, Assert.Single(error.Diagnostics).Message);
    }

    [Fact]
    public async Task A_node_is_not_removed_with_a_spec_whose_versions_up_would_refuse()
    {
        Spec = Spec with { Cilium = Spec.Cilium with { Version = new(1, 99, 0) } };

        Assert.Contains("is newer than this Slipway knows", await RefuseAsync(NodeOperations.Remove(CreateSource(), ["w2"])));
    }

    [Theory]
    [InlineData("remove")]
    [InlineData("replace")]
    [InlineData("replace before the bootstrap")]
    public async Task The_operator_must_confirm_that_a_dead_validator_is_switched_off(string command)
    {
        Edit("w1", node => node with { Profile = "agave" });
        Worker.IsDead = true;
        foreach (var node in Fake.Nodes.Values.Where(_ => command == "replace before the bootstrap"))
        {
            node.Config = null;
            node.EtcdMember = false;
        }

        Assert.Contains(NotSwitchedOff, (await ProposeAsync(Create(switchedOff: false))).Unconfirmed?.Message);
        Assert.Null((await ProposeAsync(Create(switchedOff: true))).Unconfirmed);

        Operation Create(bool switchedOff) =>
            command == "remove"
                ? NodeOperations.Remove(CreateSource(), ["w1"], dead: true, switchedOff)
                : NodeOperations.Replace(CreateSource(), "w1", SpareAddress, switchedOff);
    }

    [Fact]
    public async Task A_new_control_plane_machine_needs_the_confirmation_of_its_own_fingerprint()
    {
        Fake.Nodes["cp2"].IsDead = true;
        _spare.Spec = _spare.Spec with { Name = "cp2" };

        Assert.Contains("no one has confirmed its fingerprint", (await ReplaceAsync("cp2=another")).Unconfirmed?.Message);
        Assert.Null((await ReplaceAsync($"cp2={_spare.Fingerprint}")).Unconfirmed);

        Task<Proposal> ReplaceAsync(string confirmed) =>
            ProposeAsync(NodeOperations.Replace(CreateSource(), "cp2", SpareAddress, fingerprints: [confirmed]));
    }

    [Theory]
    [InlineData("the old machine runs", "not dead: it responds at 10.0.0.101")]
    [InlineData("unreachable", "no machine responds at 10.0.0.50")]
    [InlineData("runs as another node", "the machine at 10.0.0.50 runs as w9")]
    [InlineData("hardware of another node", "the machine at 10.0.0.50 is w2 in the spec")]
    [InlineData("address of another node", "10.0.0.50 is the address of w2 in the spec")]
    public async Task Only_a_free_blank_machine_replaces_a_dead_one(string problem, string refusal)
    {
        Worker.IsDead = problem != "the old machine runs";
        _spare.IsDead = problem == "unreachable";
        switch (problem)
        {
            case "runs as another node":
                _spare.Config = Worker.Config;
                _spare.Hostname = "w9";
                break;
            case "hardware of another node":
                _spare.Uuid = Fake.Nodes["w2"].Uuid;
                break;
            case "address of another node":
                Edit("w2", node => node with { Address = SpareAddress });
                break;
        }

        var replace = NodeOperations.Replace(CreateSource(), "w1", SpareAddress);

        Assert.EndsWith(refusal, (await Assert.ThrowsAsync<SlipwayException>(() => ProposeAsync(replace))).Message);
    }

    [Fact]
    public async Task A_second_plan_of_a_replacement_starts_from_the_spec_that_the_first_run_wrote()
    {
        Worker.IsDead = true;
        var replace = NodeOperations.Replace(CreateSavedSource(), "w1", SpareAddress);
        await WriteSpecAsync(await ProposeAsync(replace));
        _spare.Config = Worker.Config;

        var second = await ProposeAsync(replace);

        Assert.DoesNotContain(second.Plan.Actions, action => action.Phase == LeavingRun.SpecId);
        Assert.Equal(SpareAddress, second.Desired?.Spec.Nodes.Single(node => node.Name == "w1").Address);
    }

    [Fact]
    public async Task A_second_plan_of_a_removal_starts_from_the_spec_that_the_first_run_wrote()
    {
        var remove = NodeOperations.Remove(CreateSavedSource(), ["w2"]);
        await WriteSpecAsync(await ProposeAsync(remove));

        var second = await ProposeAsync(remove);

        Assert.DoesNotContain(second.Plan.Actions, action => action.Phase == LeavingRun.SpecId);
        Assert.DoesNotContain(second.Desired!.Spec.Nodes, node => node.Name == "w2");
    }

    [Fact]
    public async Task Without_etcd_a_control_plane_is_replaced_only_in_the_spec()
    {
        _spare.Spec = _spare.Spec with { Name = "cp2" };
        foreach (var node in Fake.Nodes.Values)
        {
            node.IsDead = true;
        }

        var proposal = await ProposeAsync(NodeOperations.Replace(CreateSource(), "cp2", SpareAddress));

        Assert.Equal(LeavingRun.SpecId, Assert.Single(proposal.Plan.Actions).Phase);
        Assert.StartsWith("cp2 is replaced only in the spec", proposal.Ending?.Message);
    }

    [Fact]
    public void A_spec_that_was_edited_during_the_run_is_not_overwritten()
    {
        var path = Path.Combine(Directory.CreateDirectory(Fake.Folder.Path).FullName, "cluster.yaml");
        File.WriteAllText(path, "edited");

        Assert.Throws<SlipwayException>(new SpecEdit(path, "before", "after", "delete w1").Write);
        Assert.Equal("edited", File.ReadAllText(path));
    }

    [Fact]
    public async Task The_filter_mode_is_not_sent_to_another_machine()
    {
        Worker.Uuid = "another";

        var error = await Assert.ThrowsAsync<SlipwayException>(() =>
            ProposeAsync(FilterModeOperation.Create(CreateSource(), FilterMode.Off))
        );

        Assert.Equal((FailureReason.WrongNode, "w1"), (error.Reason, error.Node));
    }

    [Theory]
    [InlineData("unreachable", true)]
    [InlineData("blank", true)]
    [InlineData("runs in the cluster", false)]
    [InlineData("unreachable", false, "w2")]
    public async Task An_admitted_address_is_vacant_unless_a_machine_of_the_cluster_may_have_it(
        string machine,
        bool isVacant,
        string? unseen = null
    )
    {
        var withSpare = FirewallSpecs.Desired(
            Spec with
            {
                Nodes = [.. Spec.Nodes, Worker.Spec with { Name = "w9", Address = SpareAddress }],
            }
        );
        Fake.Desired = FirewallSpecs.Desired(Spec);
        _spare.IsDead = machine == "unreachable";
        _spare.Config = machine == "blank" ? null : withSpare.Configs["w9"];
        var run = CreateContext();
        foreach (var node in Spec.Nodes.Where(node => node.Name != unseen))
        {
            run.Facts.Nodes[node.Name] = Sample.Converged(withSpare).Nodes[node.Name] with { Links = [Subjects.Nic("eth0", null, 1500)] };
        }

        run.Facts.Cluster = run.Facts.Cluster with { Nodes = [] };

        await VacantAddressFacts.For(run).ObserveAsync(Cancel);

        Assert.Equal(isVacant ? [$"{SpareAddress}/32"] : [], run.Facts.Cluster.VacantAddresses);
    }

    private void Edit(string name, Func<NodeSpec, NodeSpec> edit) =>
        Fake.Desired = Fake.Desired.WithNode(edit(Spec.Nodes.Single(node => node.Name == name)));

    private void WantOnWorker(string setting)
    {
        var config = Worker.Config!.Reveal().Replace("machine:", $"machine:\n    {setting}", StringComparison.Ordinal);
        Fake.Desired = Fake.Desired with { Configs = new Dictionary<string, Sensitive>(Fake.Desired.Configs) { ["w1"] = new(config) } };
    }

    private async Task WriteSpecAsync(Proposal proposal)
    {
        using var journal = FileJournal.Start(Fake.Folder, Fake.Time);
        var run = Fake.Context(journal);
        proposal.Phases.Begin?.Invoke(run.Effects);
        var phase = proposal.Phases.All.Single(phase => phase.Id == LeavingRun.SpecId).Create(run);
        await phase.ApplyAsync([.. proposal.Plan.Actions.Where(action => action.Phase == LeavingRun.SpecId)], Cancel);
    }

    private SpecSource CreateSavedSource()
    {
        var source = CreateSource();
        Directory.CreateDirectory(Fake.Folder.Path);
        File.WriteAllText(source.Path!, source.Text);
        return source;
    }

    private SpecSource CreateSource()
    {
        var nodes = Spec.Nodes.Select(node =>
            $$"""
                  - name: {{node.Name}}
                    address: {{node.Address}}
                    role: {{NodeIdentityCheck.TalosName(node.Role)}}
                    install: {serial: {{node.Install.Serial}} }
                    {{(node.Profile is null ? "" : $"profile: {node.Profile}")}}
                """
        );
        var text = $$"""
            name: sample
            endpoint: https://10.0.0.10:6443
            talos: {version: v1.13.9}
            kubernetes: {version: v1.34.1}
            policies: {gossip: 8000-8030}
            nodes:
            {{string.Join('\n', nodes)}}
            """;
        var path = Path.Combine(Fake.Folder.Path, "cluster.yaml");
        return new("cluster.yaml", path, text, edited => Task.FromResult(Fake.Desired with { Spec = Spec with { Nodes = edited.Nodes } }));
    }

    private async Task<string?> RefuseAsync(Operation operation) => (await ProposeAsync(operation)).Refusal?.Message;

    private Task<Proposal> ProposeAsync(Operation operation) => operation(CreateContext(), Cancel);

    private RunContext CreateContext()
    {
        var fleet = Stub.Create<ITalosFleet>((_, arguments) => _machinesByAddress[((NodeSpec)arguments[0]!).Address]);
        var run = Fake.Context(new ReadOnlyJournal(""));
        return new()
        {
            Desired = run.Desired,
            Ports = run.Ports with { Fleet = fleet },
            Options = run.Options,
            Folder = run.Folder,
            Journal = run.Journal,
        };
    }
}
