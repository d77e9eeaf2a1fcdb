using Slipway.Core.Policies;

namespace Slipway.Integration.Tests.Core.Subsystems.Network.Policies;

/// <summary>The commands run in a real bash, with a cilium-dbg that writes down what it is asked.</summary>
public sealed class EnforcementSwitchTests : IDisposable
{
    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("slipway-trial-");

    public EnforcementSwitchTests()
    {
        var program = Path.Combine(_folder.FullName, "cilium-dbg");
        // Busy when it is first asked to go back, as an agent that builds programs.
        Executables.Write(
            program,
            $"#!/bin/bash\n[[ $4 == *Enabled && ! -e {Calls}.busy ]] && {{ touch {Calls}.busy; exit 1; }}\necho \"$3 $4\" >> {Calls}\n"
        );
        // The pause between two tries is left out. A trial's timer sleeps until the test deletes its link.
        Executables.Write(
            Path.Combine(_folder.FullName, "sleep"),
            $"""
            #!/bin/bash
            link="{_folder.FullName}/sleeps-$1"
            [[ $1 == 2 ]] || ln -s /proc/$PPID "$link"
            while [[ -L $link ]]; do command -p sleep 0.05; done
            """
        );
    }

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    private string Calls => Path.Combine(_folder.FullName, "calls");

    public void Dispose() => _folder.Delete(recursive: true);

    [Fact]
    public async Task A_trial_ends_by_itself_and_not_by_the_timer_of_an_older_one()
    {
        await RunAsync(EnforcementSwitch.Begin(7, TimeSpan.FromSeconds(70), "a"));
        await RunAsync(EnforcementSwitch.Begin(8, TimeSpan.FromSeconds(80), "b"));
        string[] begun = ["7 PolicyAuditMode=Disabled", "8 PolicyAuditMode=Disabled"];

        await FireTimerAsync(seconds: 70);
        Assert.Equal(begun, await File.ReadAllLinesAsync(Calls, Token));

        await FireTimerAsync(seconds: 80);
        Assert.Equal(begun.Append("8 PolicyAuditMode=Enabled"), await File.ReadAllLinesAsync(Calls, Token));
    }

    /// <summary>Wakes the shell that sleeps this long, and waits for its end.</summary>
    private async Task FireTimerAsync(int seconds)
    {
        var link = Path.Combine(_folder.FullName, $"sleeps-{seconds}");
        await UntilAsync(() => Directory.Exists(link));
        var shell = new FileInfo(link).LinkTarget;
        File.Delete(link);
        // A process that has ended has no working folder, also while nobody has reaped it.
        await UntilAsync(() => !Directory.Exists($"{shell}/cwd"));
    }

    private static async Task UntilAsync(Func<bool> isMet)
    {
        using var patience = CancellationTokenSource.CreateLinkedTokenSource(Token);
        patience.CancelAfter(TimeSpan.FromMinutes(2));
        while (!isMet())
        {
            await Task.Delay(50, patience.Token);
        }
    }

    /// <summary>In a container, /tmp is its own.</summary>
    private async Task RunAsync(IReadOnlyList<string> command) =>
        await CliWrap
            .Cli.Wrap(command[0])
            .WithArguments(command.Skip(1).Select(word => word.Replace("/tmp/", $"{_folder.FullName}/", StringComparison.Ordinal)))
            .WithEnvironmentVariables(set => set.Set("PATH", $"{_folder.FullName}:{Environment.GetEnvironmentVariable("PATH")}"))
            .ExecuteAsync(Token);
}
