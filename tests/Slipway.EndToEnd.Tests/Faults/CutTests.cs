namespace Slipway.EndToEnd.Tests.Faults;

/// <summary>A connection that breaks around any call of a run, before its effect or after it: the run heals by itself.</summary>
public abstract class CutTests(string moment)
{
    /// <summary>
    /// Every method that a run calls. One that is asked often is cut several times in a row, so that more than one phase is struck; it
    /// shares its run with one that is cut once, at another moment.
    /// </summary>
    [Theory]
    [InlineData("Version@*x3", "DryRun@cp1")]
    [InlineData("Get@*x4", "ApplyConfiguration@cp1")]
    [InlineData("List@*x3", "ApplyConfiguration@w1")]
    [InlineData("Watch@*x2", "EtcdMemberList@cp1")]
    [InlineData("Disks@*x2", "Bootstrap@cp1")]
    public async Task A_run_survives_connections_cut_around(string often, string once)
    {
        using var folder = new TemporaryFolder();
        var run = await RehearsedRun.SmallAsync("--fault", $"{moment}:{often}", "--fault", $"{moment}:{once}", "--dir", folder.At("lab"));

        run.AssertConverged();
        var ledger = Ledger.Read(folder.At("lab"));
        Assert.All([often, once], call =>
            Assert.Contains(ledger, entry =>
                entry.Kind == "Fault" && entry.Detail.EndsWith($" {call.Split('@')[0]}", StringComparison.Ordinal)
            )
        );
        Assert.Equal(1, ledger.Count(entry => entry.Kind == "EtcdBootstrapped"));
        Assert.Equal(2, ledger.Count(entry => entry.Kind == "InstallStarted"));
    }
}

public sealed class CutBeforeTests() : CutTests("cut-before");

public sealed class CutAfterTests() : CutTests("cut-after");
