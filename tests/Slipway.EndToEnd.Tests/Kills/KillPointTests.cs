using System.Text.Json.Nodes;
using Slipway.Core.Journal;
using Slipway.Rehearsal;
using Slipway.Testing.Simulation.Commands;

namespace Slipway.EndToEnd.Tests.Kills;

/// <summary>The other tests of kills rely on the program dying where they ask. The first effect here configures the machine.</summary>
public sealed class KillPointTests
{
    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Theory]
    [Trait("Needs", "clang")]
    [InlineData(CrashStage.Intended)]
    [InlineData(CrashStage.Effected)]
    public async Task The_program_is_killed_right_before_or_after_the_effect(CrashStage stage)
    {
        await using var lab = await Lab.StartAsync(controlPlanes: 1, workers: 0, Cancel);

        await AssertDiedAsync(lab, stage, await lab.UpAsync(new CrashPoint(stage, 1)));
    }

    [Theory]
    [InlineData(CrashStage.Intended)]
    [InlineData(CrashStage.Effected)]
    public async Task The_rehearsal_kills_itself_at_the_same_point_by_its_variable(CrashStage stage)
    {
        await using var lab = await Lab.StartAsync(controlPlanes: 1, workers: 0, Cancel);
        var start = new SlipwayProcess.Start
        {
            Program = $"{SlipwayProcess.Program}-rehearsal",
            Folder = lab.Folder,
            Variables = new Dictionary<string, string> { [CrashPoint.Variable] = $"{new CrashPoint(stage, 1)}" },
        };

        await AssertDiedAsync(lab, stage, await SlipwayProcess.RunAsync(start, "up", "--yes"));
    }

    private static async Task AssertDiedAsync(Lab lab, CrashStage stage, SlipwayProcess run)
    {
        Assert.True(run.ExitCode == 128 + 9, run.Error);
        var journal = Assert.Single(Directory.GetFiles(lab.Folder, FileJournal.FileName, SearchOption.AllDirectories));
        Assert.Equal(["intend"], File.ReadLines(journal).Select(line => $"{JsonNode.Parse(line)!["kind"]}").Where(kind => kind != "note"));
        await lab.PassAsync(TimeSpan.FromMinutes(1), Cancel);
        Assert.Equal(stage == CrashStage.Effected ? 1 : 0, lab.Count(LedgerKind.InstallStarted));
    }
}
