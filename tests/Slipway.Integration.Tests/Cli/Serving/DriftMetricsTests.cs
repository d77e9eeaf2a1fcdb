using Slipway.Cli.Serving;
using Slipway.Core.Journal;

namespace Slipway.Integration.Tests.Cli.Serving;

public sealed class DriftMetricsTests
{
    private static readonly DateTimeOffset s_start = new(2026, 12, 17, 16, 0, 0, TimeSpan.Zero);

    [Theory]
    [InlineData(true, true, 600, "slipway_last_run_success 1")]
    [InlineData(true, false, 1, "slipway_last_run_success 0")]
    // It goes on; and it was killed.
    [InlineData(false, false, 10, "slipway_last_run_success 1")]
    [InlineData(false, false, 60, "slipway_last_run_success 0")]
    public async Task The_last_run_is_told_as_it_ended(bool finished, bool succeeded, int minutesAgo, string expected)
    {
        var run = new RunRecord("", 1, [], finished, 0) { Succeeded = succeeded, Times = (s_start, s_start.AddMinutes(5)) };

        var text = await RenderAsync(run, s_start.AddMinutes(5 + minutesAgo));

        Assert.Contains($"\n{expected}\n", text, StringComparison.Ordinal);
        Assert.Contains($"\nslipway_last_run_timestamp_seconds {s_start.ToUnixTimeSeconds()}\n", text, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Without_a_run_none_has_failed() =>
        Assert.DoesNotContain("\nslipway_last_run_success ", await RenderAsync(null, s_start), StringComparison.Ordinal);

    private static async Task<string> RenderAsync(RunRecord? run, DateTimeOffset now)
    {
        var metrics = new DriftMetrics();
        metrics.Set(run, now);
        using var stream = new MemoryStream();
        await metrics.Registry.CollectAndExportAsTextAsync(stream, TestContext.Current.CancellationToken);
        return System.Text.Encoding.UTF8.GetString(stream.ToArray());
    }
}
