using System.Text;
using Slipway.Cli.Filter;
using Slipway.Core.Filter;
using Slipway.Core.Filter.Effects;
using Slipway.Testing.Simulation.Fakes;
using Slipway.Xdp;
using Slipway.Xdp.Status;

namespace Slipway.Integration.Tests.Cli.Filter;

public sealed class FilterReaderTests : IDisposable
{
    private readonly FakeCluster _world = new(controlPlanes: 1, workers: 1);

    [Theory]
    [InlineData(-120, 0, null)]
    [InlineData(120, 0, null)]
    [InlineData(0, 20, "the last status of the agent is 20 s old (expected every 5 s)")]
    [InlineData(120, 20, "the last status of the agent is 20 s old (expected every 5 s)")]
    public async Task An_agent_is_silent_by_the_clock_of_its_node_whatever_ours_says(int nodeIsAhead, int silentFor, string? problem)
    {
        var node = _world.Nodes["w1"];
        var ahead = TimeSpan.FromSeconds(nodeIsAhead);
        node.ClockAhead = ahead;

        var word = await ReadAsync(node, _world.Time.GetUtcNow() + ahead - TimeSpan.FromSeconds(silentFor));

        Assert.Equal(problem is null ? [] : [problem], word.Problems);
        Assert.Equal(silentFor, word.Age.TotalSeconds);
    }

    [Theory]
    [InlineData(-20, "20 s old")]
    [InlineData(0, null)]
    [InlineData(300, null)]
    [InlineData(400, "yet to come")]
    public async Task A_status_from_any_moment_of_a_slow_read_is_fresh(int writtenAfter, string? problem)
    {
        var node = _world.Nodes["w1"];
        node.WhileFilesAreRead = () => node.ClockAhead += TimeSpan.FromSeconds(300);

        var word = await ReadAsync(node, _world.Time.GetUtcNow() + TimeSpan.FromSeconds(writtenAfter));

        Assert.Equal(problem is null ? 0 : 1, word.Problems.Count);
        Assert.All(word.Problems, found => Assert.Contains(problem!, found, StringComparison.Ordinal));
    }

    [Theory]
    [InlineData(0, true)]
    [InlineData(44, true)]
    [InlineData(46, false)]
    public async Task A_silent_agent_is_noticed_after_45_seconds_at_the_latest(int silentFor, bool healthy)
    {
        var node = _world.Nodes["w1"];
        node.ClockLag = TimeSpan.FromSeconds(30);

        var word = await ReadAsync(node, _world.Time.GetUtcNow() - TimeSpan.FromSeconds(silentFor));

        Assert.Equal(healthy, word.Healthy);
        Assert.Equal(healthy, word.Protection.State != FilterState.Unknown);
    }

    [Fact]
    public async Task With_the_exact_time_a_silent_agent_is_noticed_without_the_lag()
    {
        var node = _world.Nodes["w1"];
        node.ClockLag = TimeSpan.FromSeconds(30);
        Assert.True((await ReadAsync(node, _world.Time.GetUtcNow() - TimeSpan.FromSeconds(20))).Healthy);

        var (file, now) = await FilterStatusReading.ReadAsync(node, _world.Time.GetUtcNow(), TestContext.Current.CancellationToken);

        Assert.Contains("20 s old", FilterJudge.DescribeProblem(file, now, out _), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_node_that_tells_no_time_is_judged_by_ours()
    {
        var node = _world.Nodes["w1"];
        node.ClockAhead = null;

        var word = await ReadAsync(node, _world.Time.GetUtcNow() - TimeSpan.FromSeconds(20));

        Assert.EndsWith("(by this machine's clock; the node's clock is unknown)", Assert.Single(word.Problems), StringComparison.Ordinal);
    }

    public void Dispose() => _world.Dispose();

    private async Task<NodeFilterReport> ReadAsync(FakeNode node, DateTimeOffset written)
    {
        node.Files[FilterExtension.StatusFile] = Encoding.UTF8.GetString(
            StatusJson.Write(
                new AgentStatus
                {
                    Version = "0.1.0",
                    WrittenAt = written,
                    StartedAt = written,
                    EverySeconds = 5,
                    Mode = FilterMode.Observe,
                    Config = new ConfigStatus
                    {
                        Path = "/x",
                        Generation = 1,
                        Missing = false,
                        LoadedAt = written,
                    },
                }
            )
        );

        return Assert.Single(
            await new FilterReader(_world, _world.Desired.Spec, _world.Time).ReadAsync(
                [node.Spec],
                tables: false,
                TestContext.Current.CancellationToken
            )
        );
    }
}
