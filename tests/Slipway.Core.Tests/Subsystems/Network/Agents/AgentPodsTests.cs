using Slipway.Core.Evidence.Effects;
using Slipway.Core.Observing.Effects;
using Slipway.Testing.Clusters;
using Slipway.Testing.Simulation.Fakes;

namespace Slipway.Core.Tests.Subsystems.Network.Agents;

public sealed class AgentPodsTests : RunTestBase
{
    private readonly FactStore _facts = new();

    [Fact]
    public async Task A_node_keeps_its_own_agent_after_two_nodes_have_swapped_addresses()
    {
        await UpAsync();
        Fake.RegisteredAs["w1"] = "w2";
        Fake.RegisteredAs["w2"] = "w1";

        Assert.Equal("w1", await FindAgentNodeAsync("w1"));
    }

    [Theory]
    [InlineData("w2", null)]
    [InlineData("talos-abc", "talos-abc")]
    public async Task A_node_gets_the_agent_at_its_address_unless_another_spec_node_has_moved_there(string occupant, string? expected)
    {
        await UpAsync();
        Fake.RegisteredAs["w1"] = occupant;
        Fake.RegisteredAs["w2"] = null;
        _facts.Nodes["w2"] = Sample.Configured(Fake.Desired, Fake.Nodes["w2"].Spec);

        Assert.Equal(expected, await FindAgentNodeAsync("w1"));
    }

    /// <summary>Returns the Kubernetes Node whose agent answers for the spec node; null if no agent answers.</summary>
    private async Task<string?> FindAgentNodeAsync(string name)
    {
        string? asked = null;
        Fake.OnAgent = (node, _) =>
        {
            asked = node;
            return null;
        };
        _facts.Cluster = new() { Nodes = await Fake.NodesAsync(Cancel) };
        var agents = await new AgentPods(Fake, _facts).FindAsync([Fake.Nodes[name].Spec], Cancel);
        await agents[0].Agent.AskHostAsync(Cancel);
        return asked;
    }
}
