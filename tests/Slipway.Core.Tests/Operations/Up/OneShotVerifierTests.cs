using Slipway.Core.Doctor.Effects;
using Slipway.Core.Failures;
using Slipway.Core.Running;

namespace Slipway.Core.Tests.Operations.Up;

public sealed class OneShotVerifierTests
{
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_problem_shows_the_display_text_and_keeps_the_description_for_JSON(bool checkThrows)
    {
        var result = checkThrows
            ? Task.FromException<Verdict>(new SlipwayException(FailureReason.Kubernetes, "no agent"))
            : Task.FromResult(Verdict.Waiting("no agent"));
        var condition = new Condition("policies are in force", "w1", _ => result) { DisplayText = "policies are loaded" };

        var problem = await OneShotVerifier.CheckAsync("verify", condition, TestContext.Current.CancellationToken);

        Assert.NotNull(problem);
        Assert.Equal("expected: policies are loaded; found: no agent", problem.ToString());
        Assert.Equal("policies are in force", problem.Expected);
    }
}
