using Slipway.MachineConfig.Formats;

namespace Slipway.MachineConfig.Tests.Validation;

public sealed class SlowPatternTests
{
    [Fact]
    public void A_text_that_backtracking_would_never_finish_gets_its_answer()
    {
        var format = new TextFormat("a name", "letters", "^((a+)+b|a+c)$", "ab");

        Assert.True(format.IsValid(new string('a', 200) + "c"));
        Assert.False(format.IsValid(new string('a', 200)));
    }
}
