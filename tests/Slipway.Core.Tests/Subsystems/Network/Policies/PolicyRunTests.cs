using System.Text.Json.Nodes;
using Slipway.Core.Failures;
using Slipway.Core.Planning;
using Slipway.Core.Policies;
using Slipway.Testing.Simulation.Fakes;

namespace Slipway.Core.Tests.Subsystems.Network.Policies;

public sealed class PolicyRunTests : RunTestBase
{
    [Fact]
    public async Task A_namespace_is_not_counted_as_a_policy()
    {
        var id = new ManifestId("v1", "Namespace", "", "solana");
        var content = new JsonObject
        {
            ["apiVersion"] = "v1",
            ["kind"] = "Namespace",
            ["metadata"] = new JsonObject { ["name"] = "solana" },
        };
        Fake.Desired = Fake.Desired with { Policies = [new Manifest(id, content), .. Fake.Desired.Policies] };
        await UpAsync();

        var status = await JudgeAsync();

        Assert.Equal((2, 2), (status.PoliciesPresent, status.PoliciesWanted));
    }

    [Fact]
    public async Task A_namespace_that_is_being_deleted_is_waited_for_and_made_anew()
    {
        var home = new Manifest(
            new ManifestId("v1", "Namespace", "", "jupiter"),
            new JsonObject { ["metadata"] = new JsonObject { ["name"] = "jupiter" } }
        );
        var policy = new Manifest(
            new ManifestId("cilium.io/v2", "CiliumNetworkPolicy", "jupiter", "p"),
            new JsonObject { ["metadata"] = new JsonObject { ["name"] = "p" } }
        );
        Fake.Desired = Fake.Desired with { Policies = [home, policy] };
        var (homes, refusals) = (0, 0);
        Fake.OnManifest = manifest =>
        {
            homes += manifest == home ? 1 : 0;
            if (manifest == policy && homes < 2)
            {
                refusals++;
                throw new SlipwayException(FailureReason.NotYet, "being terminated");
            }
        };

        await UpAsync();

        Assert.Equal((2, 1), (homes, refusals));
        Assert.NotNull(await Fake.GetAsync(policy.Id, TestContext.Current.CancellationToken));
    }

    [Fact]
    public async Task A_policy_that_was_taken_out_of_the_spec_is_deleted_and_nothing_else()
    {
        await UpAsync();
        Fake.Desired = Fake.Desired with { Policies = [Fake.Desired.Policies[0]] };

        var report = await UpAsync();

        Assert.Equal((ActionKind.Delete, "CiliumClusterwideNetworkPolicy/b"), (Assert.Single(report.Done).Kind, report.Done[0].Target));
        Assert.True((await JudgeAsync()).Converged);
    }

    [Fact]
    public async Task A_run_for_one_node_does_not_wait_for_what_another_run_has_to_apply()
    {
        Fake.Desired = Fake.Desired with { Policies = [HostPolicy("guard", "a")] };
        await UpAsync();
        var values = (JsonObject)Fake.Desired.CiliumValues.DeepClone();
        values["policyAuditMode"] = true;
        Fake.Desired = Fake.Desired with
        {
            Scope = new HashSet<string> { "w2" },
            Policies = [HostPolicy("guard", "b"), HostPolicy("new", "b")],
            CiliumValues = values,
        };

        var report = await UpAsync();

        Assert.Empty(report.Done);
    }

    private static Manifest HostPolicy(string name, string text) =>
        new(
            new ManifestId("cilium.io/v2", "CiliumClusterwideNetworkPolicy", "", name),
            new JsonObject
            {
                ["metadata"] = new JsonObject { ["name"] = name },
                ["spec"] = new JsonObject { ["description"] = text, ["nodeSelector"] = new JsonObject() },
            }
        );
}
