using Slipway.Agent.Stake;
using Slipway.Testing.Clusters;

namespace Slipway.Xdp.Tests.Agent.Stake;

public sealed class StakeJoinTests
{
    [Fact]
    public void An_address_with_a_scope_is_refused()
    {
        var key = Answers.Key(1);
        var join = new StakeJoin(minimumSol: 0);
        var node = new ClusterNode
        {
            Pubkey = key,
            Gossip = "[2a00::1]:8001",
            Tvu = "[2a00::1%2]:8002",
        };
        join.Add(new VoteAccount(key, 5));
        join.Add(node);

        var table = join.Table(DateTimeOffset.UnixEpoch, "test");

        Assert.Equal("2a00::1", $"{Assert.Single(table.Stakes).Address}");
        Assert.Equal(8001, Assert.Single(OwnContact.Create(node).Ports).Port);
    }
}
