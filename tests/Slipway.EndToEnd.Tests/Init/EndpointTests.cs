using System.Net;
using System.Text.RegularExpressions;
using Slipway.EndToEnd.Tests.Kills;
using Slipway.Rehearsal;
using Slipway.Testing.Simulation.Commands;

namespace Slipway.EndToEnd.Tests.Init;

/// <summary>A free address as the endpoint of three control planes.</summary>
public sealed class EndpointTests
{
    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Init_and_up_give_an_endpoint_that_outlives_its_holder()
    {
        await using var lab = await Lab.StartAsync(3, 0, Cancel);
        var (address, draft) = await InitAsync(lab);

        await lab.ChangeSpecAsync(_ => WithoutKey(draft), Cancel);
        Assert.Contains($"nothing raises the endpoint's address {address}", Said(await lab.UpAsync(), 7), StringComparison.Ordinal);
        Assert.Equal(0, lab.Count(LedgerKind.Installed));

        await lab.ChangeSpecAsync(_ => draft, Cancel);
        Said(await lab.UpAsync(), 0);
        await lab.ChangeSpecAsync(WithoutKey, Cancel);
        Assert.Contains("would lose their virtual IP", Said(await lab.UpAsync(), 7), StringComparison.Ordinal);

        await lab.ChangeSpecAsync(_ => draft, Cancel);
        var holder = lab.Host.Machines[0].Cluster!.VirtualIps.Holders[address].Node;
        await lab.WipeAsync(holder.Info.Index, Cancel);
        var plan = await lab.SlipwayAsync("plan");
        Assert.DoesNotMatch("the endpoint .*does not respond|Kubernetes API at", plan.Out + plan.Error);
        Assert.NotSame(holder, lab.Host.Machines[(holder.Info.Index + 1) % 3].Cluster!.VirtualIps.Holders[address].Node);
    }

    [Fact]
    public async Task Without_an_endpoint_a_run_does_its_work_through_a_control_plane_and_then_names_the_cause()
    {
        await using var lab = await Lab.StartAsync(1, 0, Cancel);
        var (address, draft) = await InitAsync(lab);
        // Outside the machines' network, so it may be a load balancer that is yet to be started.
        var elsewhere = draft.Replace($"//{address}:", $"//127.72.{address.GetAddressBytes()[2]}.100:", StringComparison.Ordinal);
        await lab.ChangeSpecAsync(_ => WithoutKey(elsewhere), Cancel);

        var said = Said(await lab.UpAsync(), 4);

        Assert.Contains("the endpoint does not respond, and nothing raises", said, StringComparison.Ordinal);
        Assert.Contains("verification failed: nothing raises", said, StringComparison.Ordinal);
        var doctor = Said(await lab.DoctorAsync("--brief"), 4);
        Assert.Contains("cluster.endpoint", doctor, StringComparison.Ordinal);
        Assert.DoesNotContain("pending", doctor, StringComparison.Ordinal);
    }

    private static async Task<(IPAddress Address, string Draft)> InitAsync(Lab lab)
    {
        var address = new IPAddress([.. lab.Host.Nodes[0].Address.GetAddressBytes()[..3], 100]);
        var nodes = string.Join(',', lab.Host.Nodes.Select(machine => machine.Address));
        var init = await lab.SlipwayAsync("init", "--nodes", nodes, "--filter", "off", "--endpoint", $"https://{address}:6443");
        Assert.Contains($"\n  virtualIP: {address}\n", Said(init, 0), StringComparison.Ordinal);
        return (address, init.Out);
    }

    private static string WithoutKey(string draft) => Regex.Replace(draft, "\n  virtualIP: .*", "");

    private static string Said(SlipwayProcess run, int exitCode)
    {
        Assert.True(run.ExitCode == exitCode, $"exit code {run.ExitCode}:\n{run.Out}{run.Error}");
        return run.Out + run.Error;
    }
}
