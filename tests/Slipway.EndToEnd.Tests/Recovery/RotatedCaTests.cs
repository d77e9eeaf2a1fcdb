using System.Text.RegularExpressions;
using Slipway.Core.Failures;
using Slipway.EndToEnd.Tests.Daemon;
using Slipway.EndToEnd.Tests.Kills;
using Slipway.Rehearsal;
using Slipway.Testing.Simulation.Commands;

namespace Slipway.EndToEnd.Tests.Recovery;

public sealed class RotatedCaTests
{
    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Fact]
    [Trait("Needs", "talosctl")]
    public async Task After_talosctl_rotate_ca_every_view_names_the_way_on_and_it_ends_in_an_empty_plan()
    {
        await using var lab = await Lab.StartAsync(controlPlanes: 1, workers: 1, Cancel);
        await lab.ChangeSpecAsync(spec => spec + "daemon: {policy: repair}\n", Cancel);
        await ExpectAsync(0, lab.UpAsync());
        var (plane, worker) = (lab.Host.Nodes[0].Address, lab.Host.Nodes[1].Address);

        var page = await File.ReadAllTextAsync(Path.Combine(AppContext.BaseDirectory, "how-to/back-up-and-restore.md"), Cancel);
        var blocks = Regex
            .Matches(page, "(?s)```sh\n(.*?)```")
            .Select(block => Regex.Replace(block.Groups[1].Value, @"192\.0\.2\.[\d.,]+|solana", word => word.Value switch
                    {
                        "solana" => "rehearsal",
                        "192.0.2.4" => $"{worker}",
                        _ => $"{plane}",
                    }))
            .ToList();
        await RunShellAsync(blocks[0]);
        var applied = lab.Count(LedgerKind.Applied);
        foreach (var (command, code) in new[] { ("status", 5), ("plan", 0), ("up --yes", 5), ("doctor", 4) })
        {
            var text = await ExpectAsync(code, lab.SlipwayAsync(command.Split(' ')));
            Assert.Contains(CaRotation.WayOn, text, StringComparison.Ordinal);
            Assert.DoesNotContain("No changes", text, StringComparison.Ordinal);
        }

        var daemon = new SteppedDaemon(lab);
        await daemon.SettleAsync();
        Assert.Contains(CaRotation.WayOn, daemon.State.Blocked, StringComparison.Ordinal);
        Assert.Equal(applied, lab.Count(LedgerKind.Applied));

        await RunShellAsync(blocks[1]);
        await ExpectAsync(0, lab.UpAsync());
        await ExpectAsync(0, lab.PlanAsync());

        Task RunShellAsync(string script) =>
            ExpectAsync(
                0,
                SlipwayProcess.RunAsync(
                    new SlipwayProcess.Start { Program = "sh", Folder = lab.Folder },
                    "-ec",
                    "state=.slipway/rehearsal; talosctl() { \"$0\" \"$@\"; }; " + script,
                    Tools.FindTalosctl()
                )
            );
    }

    private static async Task<string> ExpectAsync(int code, Task<SlipwayProcess> running)
    {
        var ended = await running;
        Assert.True(ended.ExitCode == code, $"{ended}");
        return ended.Out + ended.Error;
    }
}
