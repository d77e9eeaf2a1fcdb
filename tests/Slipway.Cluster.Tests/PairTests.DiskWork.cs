namespace Slipway.Cluster.Tests;

public sealed partial class PairTests
{
    /// <summary>The holder's node is stopped, worked on, emptied and started, while the identity votes on the other.</summary>
    private async Task WorkOnTheDisksAsync()
    {
        const string Text = "$(NOTE) $$ * 'a";
        var node = Assert.Single(Holders);
        var keyFile = $"slipway-holder-{node}-{VoteAccount}-unstaked.json";
        Assert.Contains("started with", (await cluster.MustAsync("validator", "logs", node)).Out, StringComparison.Ordinal);
        await cluster.MustAsync("validator", "stop", node, "--yes");
        var (key, changes, vote) = (Ledger(node, keyFile), Chain("holders"), Chain("last-vote"));

        // The output can be read while the program runs, and the program goes on after Ctrl-C.
        using (var interrupt = CancellationTokenSource.CreateLinkedTokenSource(Cancel))
        {
            using var output = new InterruptingWriter("works", interrupt);
            await RunInProcessAsync(output, file => file, Run("trap exit TERM; echo work$1; sleep 240 & wait", "s"), interrupt.Token);
        }

        Assert.Contains(
            "still works on its disks",
            (await cluster.SlipwayAsync("validator", "start", node, "--yes")).Error,
            StringComparison.Ordinal
        );
        await cluster.MustAsync("validator", "stop", node, "--yes");

        var failed = await cluster.SlipwayAsync(Run("""printf %s "$1" | tee /data/ledger/junk; [ -e /keys ] || exit 3""", Text));
        Assert.Contains("exit code 3", failed.Error, StringComparison.Ordinal);
        Assert.Equal((1, Text, Text), (failed.ExitCode, failed.Out.Trim(), Ledger(node, "junk")));

        await cluster.MustAsync("validator", "empty", node, "--yes");
        await cluster.MustAsync("validator", "start", node, "--yes");

        await ExecAsync(node, "[[ ! -e junk ]]");
        Assert.Equal((Other(node), key, changes, ""), (Voter, Ledger(node, keyFile), Chain("holders"), Chain("harm")));
        Assert.NotEqual(vote, Chain("last-vote"));

        string[] Run(string script, string argument) => ["validator", "run", node, "--yes", "--", "sh", "-c", script, "sh", argument];
    }

    /// <summary>This writer presses Ctrl-C when a line has been printed.</summary>
    private sealed class InterruptingWriter(string line, CancellationTokenSource interrupt) : StringWriter
    {
        public override void Flush()
        {
            if (ToString().Contains($"\n{line}\n", StringComparison.Ordinal))
            {
                interrupt.Cancel();
            }
        }
    }
}
