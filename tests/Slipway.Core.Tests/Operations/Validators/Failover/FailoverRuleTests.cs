using Slipway.Core.Failover;
using Slipway.Core.Observing;
using Slipway.Core.Validators;
using Slipway.Testing.Simulation.Fakes;

namespace Slipway.Core.Tests.Operations.Validators.Failover;

public sealed class FailoverRuleTests
{
    [Theory]
    [InlineData("w1", "w2")]
    [InlineData("w2", "w1")]
    public void A_new_leader_does_not_give_the_identity_back_to_the_ended_holder(string from, string to)
    {
        var spares = PairBench.Sets.Select(set => new PairMember(set.Id.Name, set, null) { Identity = set.Id.Name });
        var pair = new PairObservation("main", "validators", "account", [.. spares]) { Identity = "staked", Term = 2 };
        var killed = new SwitchEntry(default, from, to, "no votes", "daemon") { IsFailover = true };

        Assert.Equal(to, FailoverRule.ChooseTarget(pair, ["w1", "w2"], killed));
    }
}
