using Slipway.MachineConfig.Validation.Expressions;

namespace Slipway.Tests.MachineConfig;

public sealed class ExpressionTyperTests
{
    [Fact]
    public async Task A_string_without_an_end_is_refused_without_delay()
    {
        var cancel = TestContext.Current.CancellationToken;
        var text = string.Concat(Enumerable.Repeat(@"'\", 200_000));

        var reading = Task.Run(() => new ExpressionTyper(text, ExpressionScope.Disk), cancel);

        await Assert.ThrowsAsync<ExpressionException>(() => reading.WaitAsync(TimeSpan.FromSeconds(30), cancel));
    }
}
