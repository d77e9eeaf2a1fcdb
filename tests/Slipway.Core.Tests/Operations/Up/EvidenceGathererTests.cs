using System.Text.Json;
using Slipway.Core.Evidence.Effects;
using Slipway.Core.Filter;
using Slipway.Core.Journal;
using Slipway.Core.Policies;
using Slipway.Core.Spec;
using Slipway.Testing.Simulation.Fakes;

namespace Slipway.Core.Tests.Operations.Up;

public sealed class EvidenceGathererTests
{
    private const int Period = 10;

    /// <summary>The worst case: no filter's agent writes a second status.</summary>
    [Fact]
    public async Task All_filters_are_waited_for_at_the_same_time()
    {
        using var world = new FakeCluster(workers: 30);
        var labels = new Dictionary<string, string> { [ValidatorNodes.LabelKey] = ValidatorNodes.LabelValue };
        var spec = world.Desired.Spec;
        world.Desired = world.Desired with
        {
            Spec = spec with
            {
                Xdp = new XdpSpec { Mode = FilterMode.Observe },
                Nodes = [.. spec.Nodes.Select(node => node.Role == NodeRole.Worker ? node with { Labels = labels } : node)],
            },
        };
        foreach (var node in world.Nodes.Values)
        {
            node.Files[FilterExtension.StatusFile] = JsonSerializer.Serialize(
                new
                {
                    schema = 1,
                    config = new { missing = false },
                    everySeconds = Period,
                }
            );
        }

        var started = world.Time.Elapsed;
        var report = await EvidenceGatherer.GatherAsync(
            world.Context(new ReadOnlyJournal(world.Folder.Path)),
            program: null,
            suite: null,
            TestContext.Current.CancellationToken
        );

        Assert.Equal(
            "the filter's agent wrote no new status meanwhile: it may have ended",
            Assert.Single(report.Lines.Single(line => line.Id == "xdp.counters").Proofs).Value
        );
        Assert.Equal(30, (int)(world.Time.Elapsed - started).TotalSeconds);
    }
}
