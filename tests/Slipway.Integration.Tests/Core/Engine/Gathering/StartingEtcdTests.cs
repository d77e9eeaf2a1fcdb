using Slipway.Core.Etcd.Effects;
using Slipway.Integration.Tests.Rehearsal.Nodes;
using Slipway.Integration.Tests.Rehearsal.Serving;
using Slipway.Talos.Adapters;
using Slipway.Talos.Pki;
using Slipway.Testing.Clusters;
using Slipway.Testing.Simulation.Commands;

namespace Slipway.Integration.Tests.Core.Engine.Gathering;

public sealed class StartingEtcdTests
{
    [Fact]
    public async Task An_etcd_that_waits_for_its_bootstrap_is_starting_and_gets_no_advice_that_destroys()
    {
        await using var bench = await RehearsalBench.StartAsync("v1.13.2", 1, 0, []);
        await bench.ConfigureAsync("cp1", bench.ControlPlaneConfig("cp1"));
        var identity = ClientIdentity.Mint(ConfigText.Secrets.Os, ["os:admin"], TimeSpan.FromDays(1), TimeProvider.System.GetUtcNow()).Pair;
        await using var fleet = new TalosFleet(bench.Clock, ConfigText.Secrets.Os.Certificate, () => identity, TestChannels.Patient);
        var node = Sample.Desired().Spec.ControlPlanes.First() with { Address = bench.Host.Nodes[0].Address.ToString() };
        using var busy = bench.Clock.Busy();

        var health = await EtcdSurvey.AskAsync(fleet, [node], TestContext.Current.CancellationToken);

        var said = string.Join('\n', health.Problems());
        Assert.Equal((true, false, false), (health.IsStarting, health.HasQuorum, health.HasLostQuorum));
        Assert.Matches("(?s)'slipway up' continues.*#restore-etcd.*cp1: etcd is starting", said);
        Assert.DoesNotMatch("no quorum|etcd restore|--dead|--request-timeout", said);
    }
}
