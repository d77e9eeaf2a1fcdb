using Slipway.EndToEnd.Tests.Kills;
using Slipway.Testing.Credentials;
using Slipway.Testing.Simulation.Commands;

namespace Slipway.EndToEnd.Tests.Rehearse;

public sealed class OneScreenTests
{
    [Fact]
    public async Task The_first_rehearsal_fits_one_screen_and_has_no_warning()
    {
        var run = await SlipwayProcess.InMemoryAsync(
            Path.GetTempPath(),
            "rehearse",
            "--progress",
            "brief",
            "--secrets",
            SharedSecrets.File
        );

        var screen = run.Error + run.Out;
        Assert.True(run.ExitCode == 0 && screen.Split('\n').Length <= 30, screen);
        Assert.DoesNotContain("warning", screen, StringComparison.Ordinal);
        Assert.Matches("✓  Install and reboot +[0-9]+ min", screen);
    }

    [Fact]
    public async Task A_failed_rehearsal_names_no_journal_that_it_has_deleted()
    {
        var options = "rehearse --control-planes 1 --workers 1 --fault misconfig:policies-late@w1 --progress none --secrets";

        var run = await SlipwayProcess.InMemoryAsync(Path.GetTempPath(), [.. options.Split(' '), SharedSecrets.File]);

        Assert.True(run.ExitCode != 0, run.Error + run.Out);
        Assert.Contains("Add --dir to keep them", run.Error, StringComparison.Ordinal);
        Assert.DoesNotMatch("journal: |to undo this run", run.Error);
    }

    [Fact]
    public async Task A_changed_sysctl_gets_no_tick_for_work_that_was_not_done()
    {
        var cancellationToken = TestContext.Current.CancellationToken;
        await using var lab = await Lab.StartAsync(1, 1, cancellationToken);
        Assert.Equal(0, (await lab.UpAsync()).ExitCode);
        await lab.ChangeSpecAsync(spec => spec + "patches: {worker: [{machine: {sysctls: {vm.swappiness: '10'}}}]}\n", cancellationToken);

        var run = await lab.SlipwayAsync("up", "--yes", "--progress", "brief");

        Assert.Equal(
            ["Configure workers", "Verify"],
            run.Error.Split('\n').Where(line => line.StartsWith('✓')).Select(line => line.Split("  ")[1])
        );
    }
}
