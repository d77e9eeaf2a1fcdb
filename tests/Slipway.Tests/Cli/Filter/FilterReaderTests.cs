using System.Text;
using Slipway.Cli.Filter;
using Slipway.Core.Filter;
using Slipway.Tests.Running;
using Slipway.Xdp;
using Slipway.Xdp.Status;

namespace Slipway.Tests.Cli.Filter;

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
        var written = _world.Time.GetUtcNow() + ahead - TimeSpan.FromSeconds(silentFor);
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

        var word = Assert.Single(
            await new FilterReader(_world, _world.Time).ReadAsync([node.Spec], tables: false, TestContext.Current.CancellationToken)
        );

        Assert.Equal(problem is null ? [] : [problem], word.Problems);
        Assert.Equal(silentFor, word.Age.TotalSeconds, tolerance: 1);
    }

    public void Dispose() => _world.Dispose();
}
