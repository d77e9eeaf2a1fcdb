using Slipway.Core.Configs;
using Slipway.Core.Etcd.Effects;
using Slipway.Core.Failures;
using Slipway.Core.Guard.Effects;
using Slipway.Core.Journal;
using Slipway.Core.Observing;
using Slipway.Core.Planning;
using Slipway.Core.Refusals;
using Slipway.Core.Spec;
using Slipway.Testing.Clusters;
using Slipway.Testing.Simulation.Fakes;

namespace Slipway.Core.Tests.Engine.Guard;

/// <summary>A name belongs to one machine.</summary>
public sealed class NameRulesTests : RunTestBase
{
    private const string Own = "00000000-0000-0000-0000-000000000101";
    private const string Other = "0bad0bad-0000-0000-0000-000000000001";
    private const string Here = "10.0.0.101";
    private const string Private = "10.7.0.101";

    [Theory]
    [InlineData(true, "192.0.2.5", Other, false, "w1 is Ready at 192.0.2.5")]
    [InlineData(true, "192.0.2.5", null, false, "w1 is Ready at 192.0.2.5")]
    // Boards that share a UUID, and an entry that keeps the private address of its former machine.
    [InlineData(true, "192.0.2.5", Own, false, "w1 is Ready at 192.0.2.5")]
    [InlineData(true, Private, Other, false, $"w1 is Ready at {Private}")]
    [InlineData(true, Here, Other, false, $"w1 is Ready on the machine with the UUID {Other}")]
    // The node's own machine was wiped a moment ago.
    [InlineData(true, Here, Own, true, null)]
    [InlineData(true, Private, Own, true, null)]
    [InlineData(false, "192.0.2.5", Own, true, null)]
    [InlineData(false, "192.0.2.5", Other, false, null)]
    [InlineData(false, Here, Other, true, $"w1 was last seen on the machine with the UUID {Other}, and may still run")]
    [InlineData(false, "192.0.2.5", null, true, "w1 was last seen at 192.0.2.5, and may still run")]
    public void A_blank_machine_does_not_get_the_name_of_another(bool ready, string address, string? uuid, bool votes, string? found)
    {
        var desired = Change(Sample.Desired(), node => node with { Profile = votes ? "agave" : null, PrivateInterface = new InterfaceSpec
                {
                    Name = "eth1",
                    Addresses = [$"{Private}/24"],
                } });
        var seen = Blank(desired, "w1");
        var cluster = seen.Cluster with { Nodes = [new("w1", ready, null, "v1.34.1", [address]) { SystemUuid = uuid }] };

        var refusals = ChangeRefusals.Find(desired, seen with { Cluster = cluster });

        Assert.Equal(found, refusals.SingleOrDefault(refusal => refusal.Expected == $"w1 at {Here}")?.Found);
    }

    [Fact]
    public void A_silent_validator_keeps_its_name_although_the_spec_has_lost_its_profile()
    {
        var desired = Change(Sample.Desired(), node => node with { Profile = null });
        var seen = Blank(desired, "w1");
        var labels = new Dictionary<string, string> { ["slipway/role"] = "validator" };
        var cluster = seen.Cluster with { Nodes = [new("w1", false, null, "v1.34.1", [Here]) { SystemUuid = Other, Labels = labels }] };

        Assert.Contains(ChangeRefusals.Find(desired, seen with { Cluster = cluster }), refusal =>
            refusal.Message.EndsWith("may still run", StringComparison.Ordinal)
        );
    }

    [Fact]
    public void A_member_of_etcd_keeps_its_name_while_Kubernetes_does_not_answer()
    {
        var desired = Sample.Desired();
        var seen = Blank(desired, "cp3");
        var cluster = seen.Cluster with { Nodes = null, Etcd = [new("3", "cp3", ["https://192.0.2.5:2380"], false)] };

        var refusal = Assert.Single(ChangeRefusals.Find(desired, seen with { Cluster = cluster }));

        Assert.Equal("cp3 is a member of etcd at https://192.0.2.5:2380", refusal.Found);
    }

    [Fact]
    public void A_machine_that_runs_by_a_name_from_DHCP_does_not_get_the_name_of_another()
    {
        var desired = Sample.Desired();
        var seen = Sample.Converged(desired);
        var nodes = seen.Nodes.ToDictionary();
        nodes["w1"] = nodes["w1"] with { Hostname = "talos-abc", Config = new("version: v1alpha1\nmachine: {type: worker}\n") };
        var cluster = seen.Cluster with { Nodes = [new("w1", true, null, "v1.34.1", ["192.0.2.5"])] };

        var refusal = Assert.Single(ChangeRefusals.Find(desired, seen with { Nodes = nodes, Cluster = cluster }));

        Assert.Equal($"the machine at {Here} is talos-abc, but w1 is Ready at 192.0.2.5", refusal.Message);
    }

    [Fact]
    public async Task A_name_that_was_taken_after_the_plan_is_not_given()
    {
        var error = await InstallAfterAsync(() => Fake.RegisteredAs["w2"] = "w1");

        Assert.Equal((FailureReason.Unsafe, "w1 is Ready at 10.0.0.102"), (error.Reason, error.Found));
    }

    [Fact]
    public async Task No_restore_spares_a_member_whose_entry_describes_a_blank_machine()
    {
        await UpAsync();
        var path = Path.Combine(Fake.Folder.Path, "etcd.db");
        await SnapshotFile.SaveAsync(Fake.Nodes["cp1"], path, replace: false, Cancel);
        var snapshot = await SnapshotFile.CheckAsync(path, Cancel);
        (Fake.Nodes["cp1"].Config, Fake.Nodes["cp1"].HidesMemberId, Fake.Nodes["cp1"].PeerUrls) = (null, true, ["https://192.0.2.5:2380"]);

        var error = await Assert.ThrowsAsync<SlipwayException>(() =>
            EtcdRestore.PrepareAsync(Fake.Context(new ReadOnlyJournal("")), snapshot, [], Cancel)
        );

        Assert.Equal("cp1 is a member of etcd at https://192.0.2.5:2380", error.Found);
    }

    [Fact]
    public async Task A_validator_gets_no_name_while_nobody_can_tell_who_has_it()
    {
        var error = await InstallAfterAsync(() => Fake.ApiProblem = "connection refused");

        Assert.Equal("connection refused", error.Found);
    }

    /// <summary>Plans the install of the validator w1, whose name is free then.</summary>
    private async Task<SlipwayException> InstallAfterAsync(Action meanwhile)
    {
        await UpAsync();
        (Fake.Nodes["w1"].Config, Fake.RegisteredAs["w1"]) = (null, null);
        Fake.Desired = Change(Fake.Desired, node => node with { Profile = "agave" });
        var run = Fake.Context(new ReadOnlyJournal(""));
        await UpPhases.Gatherer(run).ObserveAllAsync(Cancel);
        var (node, action) = (run.Wanted.Spec.Workers.First(), Assert.Single(ConfigPlanner.Workers(run.Wanted, run.Facts.Snapshot())));
        await DataGuard.For(run).CheckConfigAsync(node, action, run.Desired.Configs[node.Name], Cancel);

        meanwhile();

        return await Assert.ThrowsAsync<SlipwayException>(() =>
            DataGuard.For(run).CheckConfigAsync(node, action, run.Desired.Configs[node.Name], Cancel)
        );
    }

    private static DesiredState Change(DesiredState desired, Func<NodeSpec, NodeSpec> change) =>
        desired with
        {
            Spec = desired.Spec with { Nodes = [.. desired.Spec.Nodes.Select(node => node.Name == "w1" ? change(node) : node)] },
        };

    private static ObservedState Blank(DesiredState desired, string name)
    {
        var seen = Sample.Converged(desired);
        var nodes = seen.Nodes.ToDictionary();
        nodes[name] = Sample.Maintenance(desired.Spec.Nodes.First(node => node.Name == name));
        return seen with { Nodes = nodes };
    }
}
