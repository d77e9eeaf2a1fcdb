using Microsoft.Extensions.Time.Testing;
using Slipway.Rehearsal;
using Slipway.Testing.Simulation.Commands;

namespace Slipway.EndToEnd.Tests.Kills;

/// <summary>
/// Killed by SIGKILL between the trial of a new network and its confirmation: the node goes back, and the next run goes on.
/// </summary>
[Trait("Needs", "clang")]
public sealed class KilledInTrialTests
{
    /// <summary>A trial ends when the test says so, however long a command takes to start.</summary>
    private readonly FakeTimeProvider _trials = new();

    [Fact]
    public async Task A_network_on_trial_is_taken_back_by_the_node_and_tried_again_by_the_next_run()
    {
        var cancellationToken = TestContext.Current.CancellationToken;
        await using var lab = await Lab.StartAsync(1, 1, cancellationToken);
        lab.Host.ServeClientsOn(_trials);
        Assert.Equal(0, (await lab.UpAsync()).ExitCode);
        var spec = Path.Combine(lab.Folder, "cluster.yaml");
        await File.WriteAllTextAsync(
            spec,
            (await File.ReadAllTextAsync(spec, cancellationToken)).Replace("mtu: 9000", "mtu: 8000", StringComparison.Ordinal),
            cancellationToken
        );

        var plan = await lab.PlanAsync();
        Assert.Contains("mtu = 9000 -> 8000  (tested for 1m first)", plan.Out, StringComparison.Ordinal);

        // The third effect is the trial on the first node: etcd is saved before, and the change of its config begins.
        var killed = await lab.UpAsync(new CrashPoint(CrashStage.Effected, 3));
        Assert.Equal(137, killed.ExitCode);
        Assert.Equal(["Try"], Applied(lab, "cp1"));
        _trials.Advance(TimeSpan.FromMinutes(2));
        using var patience = new CancellationTokenSource(SlipwayProcess.Patience);
        while (lab.Count(LedgerKind.TryReverted) == 0)
        {
            await Task.Delay(TimeSpan.FromSeconds(1), patience.Token);
        }

        Assert.Equal(2, (await lab.PlanAsync()).ExitCode);

        var next = await lab.UpAsync();
        Assert.True(next.ExitCode == 0, next.Error);
        Assert.Contains("was interrupted", next.Error, StringComparison.Ordinal);
        Assert.Equal(["Try", "Try", "NoReboot"], Applied(lab, "cp1"));
        Assert.Equal(["Try", "NoReboot"], Applied(lab, "w1"));
        Assert.Equal(0, (await lab.PlanAsync()).ExitCode);
    }

    [Fact]
    public async Task A_run_within_the_trial_of_a_killed_one_saves_what_is_on_trial()
    {
        var cancellationToken = TestContext.Current.CancellationToken;
        await using var lab = await Lab.StartAsync(1, 0, cancellationToken);
        lab.Host.ServeClientsOn(_trials);
        Assert.Equal(0, (await lab.UpAsync()).ExitCode);
        await lab.ChangeSpecAsync(spec => spec.Replace("mtu: 9000", "mtu: 8000", StringComparison.Ordinal), cancellationToken);
        Assert.Equal(137, (await lab.UpAsync(new CrashPoint(CrashStage.Effected, 3))).ExitCode);

        var plan = await lab.PlanAsync();
        Assert.Contains("being tested", plan.Out, StringComparison.Ordinal);
        Assert.Equal(0, (await lab.UpAsync()).ExitCode);

        Assert.Equal(["Try", "Try", "NoReboot"], Applied(lab, "cp1"));
        Assert.Equal(0, (await lab.PlanAsync()).ExitCode);
    }

    /// <summary>Without the config of the install.</summary>
    private static IEnumerable<string> Applied(Lab lab, string node) =>
        lab.Host.Ledger.Where(entry => entry.Node == node && entry.Kind == LedgerKind.Applied).Skip(1).Select(entry => entry.Detail);
}
