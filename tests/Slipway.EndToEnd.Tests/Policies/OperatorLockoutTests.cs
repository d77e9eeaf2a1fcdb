using System.Net;
using Slipway.EndToEnd.Tests.Kills;
using Slipway.MachineConfig.Versions;
using Slipway.Rehearsal;
using Slipway.Testing.Simulation.Commands;

namespace Slipway.EndToEnd.Tests.Policies;

/// <summary>No command sends a machine config whose firewall drops the computer that sends it.</summary>
public sealed class OperatorLockoutTests
{
    private const string Loopback = "127.0.0.0/8";
    private const string Office = "198.51.100.0/24";
    private const string Nat = "203.0.113.50";

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData("v1.13.9", null, Office)]
    [InlineData("v1.13.9", Nat, Loopback)]
    // This version does not report its clients in maintenance mode.
    [InlineData("v1.12.11", null, Office)]
    public async Task A_first_config_that_drops_this_computer_is_not_sent(string talos, string? nat, string operators)
    {
        await using var lab = await StartAsync(workers: 0, talos);
        await ReplaceAsync(lab, Loopback, operators);
        if (nat is not null)
        {
            lab.Host.PutClientsBehindNat(IPAddress.Parse(nat));
        }

        AssertLockout(await lab.PlanAsync(), nat ?? "127.0.0.1");
        AssertRefused(await lab.UpAsync(), nat ?? "127.0.0.1");
        Assert.Equal(0, lab.Count(LedgerKind.InstallStarted));
    }

    [Fact]
    public async Task A_running_node_is_neither_closed_to_this_computer_nor_wiped_for_such_a_config()
    {
        await using var lab = await StartAsync(workers: 1, "v1.13.9");
        var up = await lab.UpAsync();
        Assert.True(up.ExitCode == 0, up.Out + up.Error);
        await ReplaceAsync(lab, Loopback, Office);

        AssertRefused(await lab.UpAsync(), "127.0.0.1");
        AssertRefused(await lab.SlipwayAsync("reprovision", "w1", "--yes", "--allow-untested-network-change"), "127.0.0.1");
        Assert.Equal(0, lab.Count(LedgerKind.Reset));

        // The simulated nodes drop a client that their rules do not list.
        lab.Host.PutClientsBehindNat(IPAddress.Parse(Nat));
        var status = await lab.SlipwayAsync("status");
        Assert.Contains("no node responds", status.Out + status.Error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Init_behind_NAT_writes_the_address_that_the_machines_see()
    {
        await using var lab = await StartAsync(workers: 0, "v1.13.9");
        lab.Host.PutClientsBehindNat(IPAddress.Parse(Nat));

        var init = await lab.SlipwayAsync("init", "--nodes", $"{lab.Host.Nodes[0].Address}", "--control-planes", "1", "--offline");

        Assert.True(init.Out.Contains($"operatorCIDRs: [{Nat}/32]", StringComparison.Ordinal), init.Out + init.Error);
    }

    private static async Task<Lab> StartAsync(int workers, string talos)
    {
        var lab = await Lab.StartAsync(
            options => options with { ControlPlanes = 1, Workers = workers, Talos = ReleaseVersion.Parse(talos) },
            Cancel
        );
        await ReplaceAsync(lab, "nodes:\n", "policies: {hostFirewall: true, gossip: 8000-8030}\nnodes:\n");
        return lab;
    }

    private static Task ReplaceAsync(Lab lab, string before, string after) =>
        lab.ChangeSpecAsync(spec => spec.Replace(before, after, StringComparison.Ordinal), Cancel);

    private static void AssertRefused(SlipwayProcess run, string source)
    {
        AssertLockout(run, source);
        Assert.NotEqual(0, run.ExitCode);
    }

    private static void AssertLockout(SlipwayProcess run, string source)
    {
        var text = string.Join(' ', (run.Out + run.Error).Split([' ', '\n'], StringSplitOptions.RemoveEmptyEntries));
        Assert.True(text.Contains($"would lock out this computer, which connects from {source}", StringComparison.Ordinal), text);
    }
}
