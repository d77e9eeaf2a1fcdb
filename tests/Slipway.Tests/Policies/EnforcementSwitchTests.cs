using Slipway.Core.Policies;

namespace Slipway.Tests.Policies;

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
    }

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    private string Calls => Path.Combine(_folder.FullName, "calls");

    public void Dispose() => _folder.Delete(recursive: true);

    [Fact]
    public async Task A_trial_ends_by_itself_and_not_by_the_timer_of_an_older_one()
    {
        await RunAsync(EnforcementSwitch.Begin(7, TimeSpan.FromSeconds(0.5), "a"));
        // Its timer ends after the first one's would have changed something.
        await RunAsync(EnforcementSwitch.Begin(8, TimeSpan.FromSeconds(1.5), "b"));
        string[] calls;
        while (!(calls = await File.ReadAllLinesAsync(Calls, Token)).Contains("8 PolicyAuditMode=Enabled"))
        {
            await Task.Delay(50, Token);
        }

        Assert.Equal(["7 PolicyAuditMode=Disabled", "8 PolicyAuditMode=Disabled", "8 PolicyAuditMode=Enabled"], calls);
    }

    /// <summary>In a container, /tmp is its own.</summary>
    private async Task RunAsync(IReadOnlyList<string> command) =>
        await CliWrap
            .Cli.Wrap(command[0])
            .WithArguments(command.Skip(1).Select(word => word.Replace("/tmp/", $"{_folder.FullName}/", StringComparison.Ordinal)))
            .WithEnvironmentVariables(set => set.Set("PATH", $"{_folder.FullName}:{Environment.GetEnvironmentVariable("PATH")}"))
            .ExecuteAsync(Token);
}
