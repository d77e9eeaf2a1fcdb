using Slipway.Cli.Composition;
using Slipway.Core.Daemon;
using Slipway.Core.Observing.Effects;
using Slipway.Core.Operating;
using Slipway.EndToEnd.Tests.Kills;
using Slipway.Testing.Simulation.Commands;

namespace Slipway.EndToEnd.Tests.Daemon;

/// <summary>The daemon's rounds in this process, so that a test knows when nothing more will happen.</summary>
internal sealed class SteppedDaemon : TimeProvider
{
    private readonly Lab _lab;
    private readonly Repairer _repairer;
    private TimeSpan _ahead;

    public SteppedDaemon(Lab lab) => (_lab, _repairer) = (lab, new Repairer(this));

    public RepairState State => _repairer.State;

    /// <summary>Of the last round.</summary>
    public ClusterStatus? Seen { get; private set; }

    public override DateTimeOffset GetUtcNow() => base.GetUtcNow() + _ahead;

    public async Task<ClusterSession> OpenAsync() =>
        ClusterSession.Load(
            new SpecInput
            {
                File = "cluster.yaml",
                Text = await File.ReadAllTextAsync(Path.Combine(_lab.Folder, "cluster.yaml"), TestContext.Current.CancellationToken),
                Folder = _lab.Folder,
                StateFolder = Path.Combine(_lab.Folder, ".slipway"),
                RequestTimeout = SlipwayProcess.RequestTimeout,
            }
        );

    /// <summary>Repairs until nothing is due, also after a new spec has settled, and fails the test when a run fails.</summary>
    public async Task SettleAsync(bool leads = true)
    {
        var cancel = TestContext.Current.CancellationToken;
        for (var round = 0; round < 5; round++, _ahead += TimeSpan.FromSeconds(11))
        {
            await using var session = await OpenAsync();
            var check = session.ReadOnlyContext();
            Seen = await ClusterStatus.GatherAsync(check, cancel);
            if (await _repairer.ReviewAsync(check, Seen, leads, cancel))
            {
                await _repairer.RepairAsync(new(session.Desired, check.Ports, session.Options, session.Folder, new CostPolicy()), cancel);
                Assert.All(State.LastRuns, run => Assert.True(run.Result == RepairResult.Succeeded, run.Message));
            }
            else if (round > 0)
            {
                return;
            }
        }

        Assert.Fail("the daemon still finds something to do");
    }
}
