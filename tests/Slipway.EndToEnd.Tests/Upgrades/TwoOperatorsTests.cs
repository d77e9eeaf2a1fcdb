using Slipway.EndToEnd.Tests.Kills;
using Slipway.Rehearsal;
using Slipway.Testing.Simulation.Commands;

namespace Slipway.EndToEnd.Tests.Upgrades;

/// <summary>The same spec and secrets in two folders, as on two people's machines.</summary>
public sealed class TwoOperatorsTests
{
    [Fact]
    public async Task Two_who_upgrade_at_the_same_time_install_no_node_twice()
    {
        var cancellationToken = TestContext.Current.CancellationToken;
        await using var lab = await Lab.StartAsync(3, 1, cancellationToken);
        var first = await lab.UpAsync();
        Assert.True(first.ExitCode == 0, first.Error);
        await lab.ChangeSpecAsync(spec => spec.Replace("v1.13.9", "v1.14.0", StringComparison.Ordinal), cancellationToken);
        using var other = CopyCheckout(lab);

        var runs = await Task.WhenAll(
            lab.UpAsync(),
            SlipwayProcess.RunAsync(new SlipwayProcess.Start { Folder = other.Path }, "up", "-f", "cluster.yaml", "--yes")
        );

        // Whoever is second is refused, or finds no pending changes.
        Assert.Contains(runs, run => run.ExitCode == 0);
        Assert.All(runs, run => Assert.True(run.ExitCode is 0 or 7, run.Error));
        Assert.Equal(4, lab.Count(LedgerKind.Upgraded));
    }

    [Fact]
    public async Task An_older_checkout_is_first_told_that_a_newer_spec_was_applied()
    {
        var cancellationToken = TestContext.Current.CancellationToken;
        await using var lab = await Lab.StartAsync(1, 1, cancellationToken);
        Assert.Equal(0, (await lab.UpAsync()).ExitCode);
        using var older = CopyCheckout(lab);
        await lab.ChangeSpecAsync(spec => spec + "\npatches: {all: [{machine: {sysctls: {vm.swappiness: '7'}}}]}\n", cancellationToken);
        var edited = await lab.PlanAsync();
        Assert.Equal(0, (await lab.UpAsync()).ExitCode);

        var status = await SlipwayProcess.RunAsync(new SlipwayProcess.Start { Folder = older.Path }, "status");
        var plan = await SlipwayProcess.RunAsync(new SlipwayProcess.Start { Folder = older.Path }, "plan");

        Assert.DoesNotContain("spec was applied", edited.Out, StringComparison.Ordinal);
        Assert.StartsWith("warning: this spec is out of date", status.Out, StringComparison.Ordinal);
        Assert.StartsWith("warning: this spec is out of date", plan.Out, StringComparison.Ordinal);
    }

    private static TemporaryFolder CopyCheckout(Lab lab)
    {
        var other = new TemporaryFolder();
        foreach (var file in (string[])["cluster.yaml", "secrets.yaml"])
        {
            File.Copy(Path.Combine(lab.Folder, file), other.At(file));
        }

        return other;
    }
}
