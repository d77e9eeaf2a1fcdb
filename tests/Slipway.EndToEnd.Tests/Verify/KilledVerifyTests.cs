using Slipway.Cli.Reporting;
using Slipway.Core.Journal;
using Slipway.Core.Ports;
using Slipway.Core.Probes;
using Slipway.Core.Probes.Effects;
using Slipway.Core.Running;
using Slipway.MachineConfig.Versions;
using Slipway.Rehearsal;
using Slipway.Rehearsal.Commands;
using Slipway.Testing.Simulation.Commands;

namespace Slipway.EndToEnd.Tests.Verify;

/// <summary>A run removes the pods and namespaces of a 'verify' that was killed, and never those of one that still goes on.</summary>
public sealed class KilledVerifyTests
{
    [Fact]
    public async Task The_next_run_removes_what_a_killed_verify_left()
    {
        var cancellationToken = TestContext.Current.CancellationToken;
        var folder = Directory.CreateTempSubdirectory("slipway-killed-verify-");
        try
        {
            await using var session = await RehearsalSession.StartAsync(
                new RehearsalOptions
                {
                    ControlPlanes = 1,
                    Workers = 1,
                    Talos = new ReleaseVersion(1, 13, 9),
                    Kubernetes = new ReleaseVersion(1, 33, 5),
                    Time = VirtualClock.Leaping(),
                    RequestTimeout = SlipwayProcess.RequestTimeout,
                },
                folder.FullName,
                null,
                null,
                cancellationToken
            );
            await RunAsync(session, cancellationToken);
            using var cluster = session.Cluster.Clusters.Connect(session.Cluster.Desired.Kubernetes);
            // Nobody disposes of them.
            _ = await PlaceAsync(cluster, session, cancellationToken);
            await Task.Delay(TimeSpan.FromMinutes(50), session.Cluster.Time, cancellationToken);
            await using var running = await PlaceAsync(cluster, session, cancellationToken);
            await Task.Delay(TimeSpan.FromMinutes(5), session.Cluster.Time, cancellationToken);
            var young = await NamespacesAsync(cluster, cancellationToken);
            Assert.Single(young);

            await RunAsync(session, cancellationToken);
            Assert.Equal(young, await NamespacesAsync(cluster, cancellationToken));

            await Task.Delay(TimeSpan.FromMinutes(6), session.Cluster.Time, cancellationToken);
            await RunAsync(session, cancellationToken);
            Assert.Empty(await NamespacesAsync(cluster, cancellationToken));
        }
        finally
        {
            folder.Delete(recursive: true);
        }
    }

    private static async Task RunAsync(RehearsalSession session, CancellationToken cancellationToken)
    {
        using var journal = FileJournal.Start(session.Cluster.Folder, session.Cluster.Time);
        await new Runner(session.Cluster.Context(journal, new NoReporter())).RunAsync(cancellationToken);
    }

    private static Task<ProbePods> PlaceAsync(ICluster cluster, RehearsalSession session, CancellationToken cancellationToken) =>
        ProbePods.PlaceAsync(cluster, new byte[1], [new ProbePod("client", "w1")], alone: false, session.Cluster.Time, cancellationToken);

    private static async Task<IReadOnlyList<string>> NamespacesAsync(ICluster cluster, CancellationToken cancellationToken) =>
        [
            .. (await cluster.OwnedAsync("v1", "Namespace", cancellationToken))
                .Where(found => ProbeMarks.IsOfProbes(found.Live) && !ProbeMarks.IsEnding(found.Live))
                .Select(found => found.Id.Name),
        ];
}
