using System.Diagnostics;
using Slipway.EndToEnd.Tests.Kills;
using Slipway.Rehearsal;
using Slipway.Testing.Simulation.Commands;

namespace Slipway.EndToEnd.Tests.Consent;

public sealed class ConsentTests
{
    [Fact]
    public async Task Without_a_terminal_and_a_yes_the_plan_is_printed_and_no_machine_is_touched()
    {
        await using var lab = await Lab.StartAsync(1, 1, TestContext.Current.CancellationToken);

        var up = await SlipwayProcess.RunAsync(new SlipwayProcess.Start { Folder = lab.Folder }, "up", "-f", "cluster.yaml");

        Assert.True(up.ExitCode == 7, up.Error);
        Assert.Contains("overwritten with Talos", up.Error, StringComparison.Ordinal);
        Assert.Contains("--yes", up.Error, StringComparison.Ordinal);
        Assert.Equal(0, lab.Count(LedgerKind.Applied));

        var approved = await lab.UpAsync();
        Assert.True(approved.ExitCode == 0, approved.Error);
        Assert.Contains("overwritten with Talos", approved.Error, StringComparison.Ordinal);
    }

    /// <summary>On a real terminal, which keeps what is typed until somebody reads it.</summary>
    [Fact]
    [Trait("Needs", "script")]
    public async Task A_yes_that_was_typed_before_the_plan_appeared_approves_nothing()
    {
        var cancellationToken = TestContext.Current.CancellationToken;
        await using var lab = await Lab.StartAsync(1, 1, cancellationToken);
        var start = new ProcessStartInfo("script", ["-qec", $"'{SlipwayProcess.Program}' up -f cluster.yaml", "/dev/null"])
        {
            WorkingDirectory = lab.Folder,
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
        };
        start.Environment["TERM"] = "dumb";
        using var terminal = Process.Start(start)!;
        await terminal.StandardInput.WriteAsync("yes\n".AsMemory(), cancellationToken);
        await terminal.StandardInput.FlushAsync(cancellationToken);

        while (
            await terminal.StandardOutput.ReadLineAsync(cancellationToken) is { } line
            && !line.Contains("Only yes is accepted", StringComparison.Ordinal)
        ) { }

        await terminal.StandardInput.WriteAsync("no\n".AsMemory(), cancellationToken);
        terminal.StandardInput.Close();
        await terminal.StandardOutput.ReadToEndAsync(cancellationToken);
        await terminal.WaitForExitAsync(cancellationToken);

        Assert.Equal((7, 0), (terminal.ExitCode, lab.Count(LedgerKind.Applied)));
    }
}
