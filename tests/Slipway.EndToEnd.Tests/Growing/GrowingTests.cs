using Slipway.EndToEnd.Tests.Kills;
using Slipway.Rehearsal;
using Slipway.Testing.Simulation.Commands;

namespace Slipway.EndToEnd.Tests.Growing;

/// <summary>A cluster gets more control planes, one by one.</summary>
public sealed class GrowingTests
{
    [Fact]
    public async Task Named_control_planes_join_past_the_firewalls_of_the_others_and_wait_for_no_further_one()
    {
        var cancel = TestContext.Current.CancellationToken;
        await using var lab = await Lab.StartAsync(3, 1, cancel);
        await lab.ChangeSpecAsync(
            spec => spec.Replace("nodes:\n", "policies: {hostFirewall: true, gossip: 8000-8030}\nnodes:\n", StringComparison.Ordinal),
            cancel
        );
        var whole = "";
        await lab.ChangeSpecAsync(
            spec =>
            {
                whole = spec;
                var (second, workers) = (Place(spec, "cp2"), Place(spec, "w1"));
                return spec[..second] + spec[workers..];
            },
            cancel
        );
        Ended(await lab.UpAsync());
        await lab.ChangeSpecAsync(_ => whole, cancel);

        var run = await lab.UpWithAsync("--node", "cp2");

        Ended(run);
        Assert.Matches(@"let cp2 \([0-9.]+\) in through Talos' firewall", run.Out + run.Error);
        Ended(await lab.UpWithAsync("--node", "cp3"));
        Assert.Equal(2, lab.Count(LedgerKind.EtcdJoined));
        // Policies wait for a run for the whole cluster.
        Assert.DoesNotContain("machine config", (await lab.PlanAsync()).Out, StringComparison.Ordinal);
    }

    private static int Place(string spec, string node) => spec.IndexOf($"- name: {node}\n", StringComparison.Ordinal);

    private static void Ended(SlipwayProcess run) => Assert.True(run.ExitCode == 0, $"{run.Out}\n{run.Error}");
}
