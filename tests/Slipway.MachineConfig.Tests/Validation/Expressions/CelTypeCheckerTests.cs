using Slipway.MachineConfig.Validation.Expressions;

namespace Slipway.MachineConfig.Tests.Validation.Expressions;

public sealed class CelTypeCheckerTests
{
    [Fact]
    public void A_string_without_an_end_is_refused_without_delay()
    {
        var text = string.Concat(Enumerable.Repeat(@"'\", 200_000));

        var error = CpuTime.AssertShort(() => Record.Exception(() => new CelTypeChecker(text, ExpressionScope.Disk)));

        Assert.IsType<ExpressionException>(error);
    }
}
