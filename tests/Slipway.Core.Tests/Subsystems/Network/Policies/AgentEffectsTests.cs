using System.Text.Json.Nodes;
using Slipway.Core.Benchmarks.Effects;
using Slipway.Core.Evidence;
using Slipway.Core.Evidence.Answers;
using Slipway.Core.Failures;
using Slipway.Core.Journal;
using Slipway.Core.Policies;
using Slipway.Core.Policies.Effects;
using Slipway.Testing.Clusters;
using Slipway.Testing.Simulation.Fakes;

namespace Slipway.Core.Tests.Subsystems.Network.Policies;

/// <summary>A change of Cilium or of a policy is done when the agents show its effect.</summary>
public sealed class AgentEffectsTests : RunTestBase
{
    [Theory]
    [InlineData("old", "new", "lacks the present version of")]
    [InlineData(null, "new", "lacks the present version of")]
    [InlineData("old", null, "still has the deleted")]
    public async Task A_run_fails_while_an_agent_keeps_its_old_policies(string? before, string? after, string found)
    {
        await UpAsync(before);
        var kept = Fake.ListPolicies();
        Fake.OnAgent = (node, command) => node == "w2" && command.SequenceEqual(AgentQuestions.Policies) ? kept : null;

        var error = await Assert.ThrowsAsync<SlipwayException>(() => UpAsync(after));

        Assert.Contains($"w2: it {found} CiliumClusterwideNetworkPolicy/slipway-a", error.Found, StringComparison.Ordinal);
        Assert.Contains("restarts the agent", error.Hint, StringComparison.Ordinal);
        if (after is not null)
        {
            // The next run has no policy to change, and gets past the validators' phases.
            Assert.Equal("verify", (await Assert.ThrowsAsync<SlipwayException>(() => UpAsync(after))).Phase);
        }
    }

    [Fact]
    public async Task A_run_fails_while_an_endpoint_is_not_rebuilt_but_not_for_one_that_needs_no_new_revision()
    {
        Fake.OnAgent = (_, command) => command.SequenceEqual(AgentQuestions.Endpoints) ? EndpointText.Host("ingress", 1, 1) : null;
        await UpAsync("old");
        Fake.OnAgent = (_, command) => command.SequenceEqual(AgentQuestions.Endpoints) ? EndpointText.Host("ingress", 1, 2) : null;

        var error = await Assert.ThrowsAsync<SlipwayException>(() => UpAsync("new"));

        Assert.Contains("revision 1 of 2", error.Found, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_policy_without_a_stamp_is_not_written_again()
    {
        await UpAsync("old");
        await Fake.ApplyAsync(Fake.Desired.Policies[0], Cancel);

        Assert.Empty((await UpAsync()).Done);
    }

    [Theory]
    [InlineData("ingress", 2, false)]
    [InlineData("audit-ingress", 1, false)]
    [InlineData("audit-ingress", 2, true)]
    public async Task A_node_is_in_audit_mode_when_its_endpoints_are(string mode, int revision, bool isOpen)
    {
        await UpAsync("old");
        Fake.OnAgent = (node, command) =>
            node == "w2" && command.SequenceEqual(AgentQuestions.Endpoints) ? EndpointText.Host(mode, revision, revision) : null;
        using var journal = FileJournal.Start(Fake.Folder, Fake.Time);

        var stopped = await EnforcementStop.For(Fake.Context(journal)).RunAsync(dead: [], Cancel);

        Assert.Equal((isOpen, isOpen ? 0 : 1), (stopped.Nodes.Contains("w2"), stopped.Problems.Count));
    }

    [Fact]
    public async Task Audit_mode_also_ends_the_trial_of_a_killed_run()
    {
        await UpAsync("old");
        var isInTrial = true;
        Fake.OnAgent = (node, command) =>
            (node, command) switch
            {
                ("w2", [_, "endpoint", "config", _, "PolicyAuditMode=Enabled"]) => $"{isInTrial = false}",
                ("w2", [_, "endpoint", ..]) => EndpointText.Host(isInTrial ? "ingress" : "audit-ingress", 2, 2),
                _ => null,
            };
        using var journal = FileJournal.Start(Fake.Folder, Fake.Time);

        var stopped = await EnforcementStop.For(Fake.Context(journal)).RunAsync(dead: [], Cancel);

        Assert.Equal((false, 0), (isInTrial, stopped.Problems.Count));
    }

    [Fact]
    public async Task No_trial_begins_while_an_agent_has_the_former_policies()
    {
        Fake.Desired = Fake.Desired with { CiliumValues = new JsonObject { ["policyAuditMode"] = true } };
        await UpAsync("old");
        var kept = Fake.ListPolicies();
        Fake.OnAgent = (_, command) =>
        {
            Assert.DoesNotContain(EnforcementSwitch.Name, command);
            return command.SequenceEqual(AgentQuestions.Policies) ? kept : null;
        };
        Fake.Desired = Fake.Desired with { CiliumValues = new JsonObject { ["policyAuditMode"] = false } };

        var error = await Assert.ThrowsAsync<SlipwayException>(() => UpAsync("new"));

        Assert.Equal("cilium", error.Phase);
        Assert.Contains("lacks the present version", error.Found, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(3, 2, true)]
    [InlineData(3, 3, false)]
    [InlineData(2, 2, false)]
    public async Task The_trial_fails_when_enforcement_breaks_DNS(int codeInAudit, int codeEnforced, bool fails)
    {
        await UpAsync("old");
        Fake.PodsBeside.Add(new("kube-system", "coredns-1", "cp2", "10.244.1.5", Ready: true));
        var enforced = Fake.Nodes.Keys.ToDictionary(node => node, _ => false);
        Fake.OnAgent = (node, command) =>
            command switch
            {
                [_, _, _, EnforcementSwitch.Name, ..] => $"{enforced[node] = true}",
                [.., "PolicyAuditMode=Enabled"] => $"{enforced[node] = false}",
                [_, _, _, DnsLookup.ScriptName, ..] => $"81 27 129 {128 + (enforced[node] ? codeEnforced : codeInAudit)}",
                _ => EndpointText.Host(enforced[node] ? "ingress" : "audit-ingress", 2, 2),
            };
        using var journal = FileJournal.Start(Fake.Folder, Fake.Time);

        var error = await Record.ExceptionAsync(() => EnforcementTrial.For(Fake.Context(journal)).RunAsync(Cancel));

        Assert.Equal(fails ? "they break the cluster's DNS" : null, error?.Message.Split("because ")[^1]);
        Assert.DoesNotContain(true, enforced.Values);
    }

    [Fact]
    public async Task Only_a_change_gives_the_measured_network_another_checksum()
    {
        var checksums = new List<string?>();
        foreach (var text in (string[])["old", "old", "new"])
        {
            await UpAsync(text);
            checksums.Add(await NetworkChecksum.ReadAsync(Fake, Fake, Fake.Desired.Spec, ProvenCluster.Bench(1), Cancel));
        }

        Assert.Equal([true, true, false], checksums.Select(checksum => checksum == checksums[0]));
    }

    /// <param name="description">That of the one policy; null for no policy.</param>
    private async Task UpAsync(string? description)
    {
        var spec = new JsonObject { ["description"] = description, ["nodeSelector"] = new JsonObject() };
        Fake.Desired = Fake.Desired with { Policies = description is null ? [] : [PolicyJson.ClusterPolicy("slipway-a", spec)] };
        await UpAsync();
    }
}
