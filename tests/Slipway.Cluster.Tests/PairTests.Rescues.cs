using System.Text.Json.Nodes;
using Slipway.Cluster.Tests.Real;
using Slipway.Rehearsal.Kubernetes.Json;

namespace Slipway.Cluster.Tests;

/// <summary>These steps break the holder in each way that a real client has shown. One command must make the spare vote.</summary>
public sealed partial class PairTests
{
    private const string Freeze = "kill -STOP $(<pid)";

    private const string Kill = "kill -KILL $(<pid)";

    /// <summary>The kubelet starts a killed client again, and a real one then needs minutes until it votes.</summary>
    private const string KillAndReplay = $"touch long-replay; {Kill}";

    /// <summary>Without its vote history a holder fails at the end of each start.</summary>
    private const string CrashForGood = $"{Freeze}; rm vote_history-*; {Kill}";

    private async Task FailOverFromACrashAsync()
    {
        var spare = Spare;
        var holder = await StrikeHolderAsync(CrashForGood);
        await AwaitEndpointsAsync(spare);
        await AwaitStatusAsync("Unable to restore vote history");

        await SwitchAsync(holder);
    }

    /// <summary>Such a pod waits for its client without a deadline when it is told to end, and has ten minutes for that.</summary>
    private async Task FailOverFromAFrozenPodOfFormat4Async()
    {
        await RestartWithScriptsAsync(Spare, format: 4);
        await SwitchAtLeaderSlotsAsync();

        await SwitchAsync(await StrikeHolderAsync(Freeze));
    }

    /// <summary>The new holder would panic in these slots, or lack one of their blocks.</summary>
    private async Task SwitchAtLeaderSlotsAsync()
    {
        await AwaitSpareAsync();
        await ExecAsync(Voter, "slot=$(<chain/last-vote); echo $slot $((slot + 24)) >chain/leader");
        await TestCluster.UntilAsync("the holder makes a block", () => Task.FromResult(Chain("last-block") != ""));

        await SwitchAsync(Voter, "--skip-restart-window");
    }

    /// <summary>It starts from a snapshot that is older than the identity's last block. A pod of format 5 takes over.</summary>
    private async Task FailOverFromAStandingHolderAsync()
    {
        await RestartWithScriptsAsync(Spare, format: 5);
        var pod = await UidAsync(Spare);
        var holder = await StrikeHolderAsync($"{Freeze}; rm blockstore; {Kill}");
        await AwaitStatusAsync(" stalled");

        await SwitchAsync(holder);

        Assert.Equal(pod, await UidAsync(Voter));
    }

    private async Task FailOverFromAStartingHolderAsync()
    {
        var holder = await StrikeHolderAsync(KillAndReplay);
        await TestCluster.UntilAsync("the holder replays its ledger", () => TryExecAsync(holder, "[[ $(</tmp/progress) == *' 0' ]]"));

        var term = await ReadAsync("ConfigMap", "main-holder", "data", "term");
        await cluster.KubectlAsync("""patch -n pair configmap/main-holder -p {"immutable":true}""");
        await AssertSaysAsync(["validator", "switch", "--yes"], "refuses a new term", "immutable");
        Assert.StartsWith("holder ", Record(holder), StringComparison.Ordinal);

        await cluster.KubectlAsync("delete -n pair configmap/main-holder");
        await cluster.KubectlAsync($"create -n pair configmap main-holder --from-literal=term={term}");
        await SwitchAsync(holder);

        var logs = Directory.GetFiles(cluster.Folder.At(".slipway"), "w?-0-*.log", SearchOption.AllDirectories);
        Assert.Contains(logs, log => File.ReadAllText(log).Contains("starting as the holder", StringComparison.Ordinal));
    }

    private async Task SpareAVoterBehindADeafKubeletAsync()
    {
        await AwaitSpareAsync();
        var (process, cause) = (Chain("gossip"), $"cannot reach the kubelet of {Voter}");
        using var cut = TrafficCut.ToKubelet(cluster.HostOf(Voter));

        await AssertSaysAsync(["validator", "switch", "--yes"], "the identity of main votes", cause);

        Assert.Equal(process, Chain("gossip"));
    }

    private async Task AssertSaysAsync(string[] words, params string[] texts)
    {
        var run = await cluster.SlipwayAsync(words);
        Assert.All(texts, text => Assert.Contains(text, run.Out + run.Error, StringComparison.Ordinal));
    }

    /// <summary>
    /// The spare has the scripts of format 5, which read a missing term as 0. It gets the disk of a machine that was off at a switch.
    /// </summary>
    private async Task EndASecondHolderAsync()
    {
        await AwaitSpareAsync();
        var (holder, former) = (Voter, Spare);
        await ExecAsync(former, $"echo holder 1 old >slipway-holder-{former}-{VoteAccount}; echo 1 >vote_history-$(<staked).bin");
        await cluster.KubectlAsync($"delete -n pair configmap/main-holder pod/{former}-0 --now {TestCluster.Timeout}");
        await TestCluster.UntilAsync("one holder ends the other", () =>
            Task.FromResult(Chain("harm").Contains("duplicate", StringComparison.Ordinal))
        );
        await AwaitStatusAsync("two holders");

        await cluster.UpAsync();

        await TestCluster.UntilAsync($"{holder} votes", () => Task.FromResult(Voter == holder));
        await AwaitSpareAsync();
        Assert.Equal(Record(holder).Split(' ')[1], await ReadAsync("ConfigMap", "main-holder", "data", "term"));
        cluster.WriteChain("harm", "");
    }

    private async Task RestartWithScriptsAsync(string node, int format)
    {
        var sets = JsonNode.Parse(
            await File.ReadAllTextAsync(Path.Combine(AppContext.BaseDirectory, "Released", $"Format{format}", "statefulsets.json"), Cancel)
        )!;
        var old = sets.AsArray().Single(set => set.Text("metadata", "name") == node)!["spec"]!["template"]!["spec"]!["containers"]![0]!;
        var patch = $$"""
            {"spec": {"template": {"spec": {"containers": [
              {"name": "validator", "command": {{old["command"]}}, "readinessProbe": {{old["readinessProbe"]}} }]} } } }
            """;
        var generation = await cluster.KubectlAsync($"patch -n pair statefulset/{node} -o jsonpath={{.metadata.generation}} -p", patch);
        await cluster.WaitAsync("pair", $"statefulset/{node}", $"jsonpath={{.status.observedGeneration}}={generation}");
        await cluster.KubectlAsync($"delete -n pair pod/{node}-0 --now {TestCluster.Timeout}");
        await cluster.WaitAsync("pair", $"pod/{node}-0", "condition=PodScheduled");

        var script = await cluster.KubectlAsync($"get -n pair pod/{node}-0 -o jsonpath={{.spec.containers[0].command[2]}}");
        Assert.Equal($"{old["command"]![2]}".Trim(), script);
    }

    /// <returns>The holder's node.</returns>
    private async Task<string> StrikeHolderAsync(string script)
    {
        await AwaitSpareAsync();
        var holder = Voter;
        // The script may end with its container.
        await TryExecAsync(holder, script);
        return holder;
    }

    /// <summary>Waits until both clients run with the newest slots, and only one of them with the staked identity.</summary>
    private async Task AwaitSpareAsync()
    {
        const string KeepsUp = "read -r slot _ </tmp/progress && ((slot + 8 > $(<chain/last-vote)))";
        await TestCluster.UntilAsync("the former holder is a spare", async () => Holders.Count == 1 && await TryExecAsync(Spare, KeepsUp));
        Assert.DoesNotContain("holder", Record(Spare), StringComparison.Ordinal);
        HangWatch.NoteProgress();
    }

    private Task AwaitStatusAsync(string cause) => TestCluster.UntilAsync($"the status says '{cause}', and names the switch", async () =>
        {
            var status = await cluster.SlipwayAsync("validator", "status");
            return Array.TrueForAll([cause, "slipway validator switch"], (status.Out + status.Error).Contains);
        });

    /// <summary>Runs a switch, after which the other node must be the one that votes.</summary>
    private async Task SwitchAsync(string from, params string[] flags)
    {
        await cluster.MustAsync(["validator", "switch", "--yes", .. flags]);

        Assert.Equal((Other(from), ""), (Voter, Chain("harm")));
    }
}
