using System.Text.RegularExpressions;
using Slipway.EndToEnd.Tests.Kills;
using Slipway.Rehearsal;

namespace Slipway.EndToEnd.Tests.Recovery;

/// <summary>What the commands that only read say of a cluster that came up well and then is not.</summary>
public sealed class UnwellClusterTests
{
    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Fact]
    public async Task A_slow_etcd_is_unknown_a_stopped_one_is_lost_and_a_lost_volume_is_shown()
    {
        string[] texts = ["slow-etcd@cp1!verify", "volume-fails@w1!verify", "etcd-exits@cp1!rollback"];
        Fault[] faults = [.. texts.Select(text => FaultText.Parse($"misconfig:{text}"))];
        await using var lab = await Lab.StartAsync(1, 1, faults, Cancel);
        var up = await lab.UpAsync();
        Assert.True(up.ExitCode == 0, up.Error);
        lab.Host.BeginPhase("verify");

        foreach (var command in (string[])["etcd status", "etcd snapshot etcd.db", "status", "doctor", "plan"])
        {
            var run = await lab.SlipwayAsync([.. command.Split(' '), "-o", "json", "--request-timeout", "20s"]);
            var said = $"{command}: {run.Out}{run.Error}";
            Assert.Contains("--request-timeout", said, StringComparison.Ordinal);
            Assert.DoesNotMatch("no quorum|etcd restore|--dead|--bootstrap-etcd|recover|start-over|rotate-leaked-keys", said);
            if (command is "status" or "doctor")
            {
                Assert.Contains("failed: error formatting XFS", said, StringComparison.Ordinal);
            }
        }

        Assert.Equal("unknown", (await EtcdStatusAsync(lab)).Quorum);
        lab.Host.BeginPhase("rollback");
        var stopped = await EtcdStatusAsync(lab);
        Assert.Equal("lost", stopped.Quorum);
        Assert.Matches("(?s)etcd restore.*etcd is not running: task", stopped.Said);
    }

    private static async Task<(string Quorum, string Said)> EtcdStatusAsync(Lab lab)
    {
        var run = await lab.SlipwayAsync("etcd", "status", "-o", "json");
        return (Regex.Match(run.Out, "\"quorum\": *\"(\\w+)\"").Groups[1].Value, run.Out);
    }
}
