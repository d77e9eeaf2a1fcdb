using System.Globalization;
using System.Text.Json;
using Slipway.Cluster.Tests.Real;
using Slipway.Core.Failover;
using Slipway.Core.Ports;
using Slipway.Core.Validators.Effects;
using Slipway.Rehearsal.Kubernetes.Json;

namespace Slipway.Cluster.Tests;

/// <summary>In these steps two daemons watch the pair. The stand-in itself notes a second holder, also beside a frozen one.</summary>
public sealed partial class PairTests
{
    private const string Announcement = "the daemon is about to";

    private enum FailoverStep
    {
        Announced,
        SparePrepared,
        TermRaised,
        HolderEnded,
        Taken,
    }

    private ICluster Api => field ??= cluster.Api;

    private async Task FailOverUnattendedAsync(FailoverDaemons daemons)
    {
        await StepAsync(() => SwitchBesideTheDaemonAsync(daemons));
        await StepAsync(() => KillTheLeaderAsync(daemons, FailoverStep.HolderEnded));
        await StepAsync(() => LeaveAloneAsync(daemons, _ => TrafficCut.ToApi(cluster.Host.Endpoint)));
        await StepAsync(() => ReplaceAMutedHolderAsync(daemons));
        await StepAsync(() => FenceAHolderOutOfSightAsync(daemons));
    }

    /// <summary>These steps take too long for every run.</summary>
    private async Task FailOverInMoreWaysAsync(FailoverDaemons daemons)
    {
        foreach (var step in Enum.GetValues<FailoverStep>())
        {
            await KillTheLeaderAsync(daemons, step);
        }

        await LeaveAloneAsync(daemons, TrafficCut.To);
    }

    private async Task WithDaemonsAsync(Func<FailoverDaemons, Task> steps, DistantEndpoint? far = null)
    {
        await WriteVariantAsync("  rpcService:", "  failover: on\n  rpcService:");
        if (far is not null)
        {
            var spec = await File.ReadAllTextAsync(cluster.Folder.At(Variant), Cancel);
            await File.WriteAllTextAsync(
                cluster.Folder.At(Variant),
                spec.Replace(cluster.Host.Endpoint.Authority, $"{far.Address}", StringComparison.Ordinal),
                Cancel
            );
        }

        using var daemons = new FailoverDaemons(Api, cluster.Folder.At(Variant));
        try
        {
            await steps(daemons);
        }
        catch (Exception error)
        {
            throw new InvalidOperationException($"{error.Message}\n{daemons.Log}", error);
        }
        finally
        {
            daemons.KillAll();
            await cluster.KubectlAsync($"delete -n kube-system cm/slipway-daemon lease/{FailoverDaemons.Election} --ignore-not-found");
        }
    }

    /// <summary>The client is killed, and an operator asks for the same switch as the daemon. The identity is taken once.</summary>
    private async Task SwitchBesideTheDaemonAsync(FailoverDaemons daemons)
    {
        var (holder, takes) = (await AwaitCalmAsync(daemons), CountTakes());
        await TryExecAsync(holder, KillAndReplay);
        await daemons.AwaitMessageAsync(Announcement);

        await cluster.MustAsync("validator", "switch", "--to", Other(holder), "--yes");

        await AwaitFailoverAsync(daemons, holder);
        await daemons.AwaitMessageAsync("has resumed voting");
        Assert.Equal(takes + 1, CountTakes());

        int CountTakes() => Chain("holders").Split(' ').Count(word => word == "takes");
    }

    /// <summary>The client freezes, and the leader dies as soon as a step of its failover shows.</summary>
    private async Task KillTheLeaderAsync(FailoverDaemons daemons, FailoverStep step)
    {
        var holder = await AwaitCalmAsync(daemons);
        var before = await ReadSignAsync();
        await TryExecAsync(holder, Freeze);
        await TestCluster.UntilAsync($"the failover is at {step}", async () => await ReadSignAsync() != before, pauseMilliseconds: 100);

        await daemons.KillLeaderAsync();

        await AwaitFailoverAsync(daemons, holder);

        async Task<string?> ReadSignAsync() =>
            step switch
            {
                FailoverStep.Announced => $"{daemons.HasTold(Announcement)}",
                FailoverStep.SparePrepared => Record(Other(holder)),
                FailoverStep.TermRaised => await ReadAsync("ConfigMap", "main-holder", "data", "term"),
                FailoverStep.HolderEnded => await ReadAsync("Pod", $"{holder}-0", "metadata", "uid"),
                _ => Ledger(Other(holder), "identity"),
            };
    }

    private async Task LeaveAloneAsync(FailoverDaemons daemons, Func<NodeHost, TrafficCut> cut)
    {
        var holder = await AwaitCalmAsync(daemons);
        using (cut(cluster.HostOf(holder)))
        {
            await AssertVotesOnAsync(daemons, 2 * VoteTally.Limit);
        }

        // The slots that the daemons have missed must not count when they see again.
        await daemons.AwaitLeaderAsync();
        await AssertVotesOnAsync(daemons, VoteTally.Limit);
    }

    /// <summary>Only the votes are lost. The holder's machine answers, so its power is not cut.</summary>
    private async Task ReplaceAMutedHolderAsync(FailoverDaemons daemons)
    {
        var holder = await AwaitCalmAsync(daemons);
        await MuteAsync(holder);

        await AwaitFailoverAsync(daemons, holder);

        await daemons.AwaitMessageAsync($"{Other(holder)} is the holder");
        Assert.Empty(daemons.FenceCalls);
    }

    /// <summary>
    /// The holder's answers are lost, then its votes too, and at last its power. After a failed fence a daemon rests for a minute, so each
    /// attempt is a new leader's.
    /// </summary>
    private async Task FenceAHolderOutOfSightAsync(FailoverDaemons daemons)
    {
        var holder = await AwaitCalmAsync(daemons);
        var (host, changes) = (cluster.HostOf(holder), Chain("holders"));
        var forAPerson = $"slipway validator switch main --switched-off --to {Other(holder)}";
        using var detour = CutTheDetour();
        using var cut = TrafficCut.From(host);
        await AssertVotesOnAsync(daemons, 3 * VoteTally.Limit);

        await MuteAsync(holder);
        FailoverDaemons.AnswerFence(await AwaitFenceCallAsync(daemons, holder), exitCode: 1);
        await daemons.AwaitMessageAsync(forAPerson);

        await WithoutPowerAsync(holder, async () =>
        {
            await daemons.KillLeaderAsync();
            daemons.Messages.Clear();
            var late = await AwaitFenceCallAsync(daemons, holder);
            await daemons.AwaitMessageAsync(forAPerson);
            FailoverDaemons.AnswerFence(late, exitCode: 0);

            await daemons.KillLeaderAsync();
            var call = await AwaitFenceCallAsync(daemons, holder);
            Assert.Equal(changes, Chain("holders"));
            FailoverDaemons.AnswerFence(call, exitCode: 0);
            await AwaitFailoverAsync(daemons, holder);
        });
    }

    private async Task WithoutPowerAsync(string node, Func<Task> meanwhile)
    {
        // The rehearsed Talos goes on, and the kernel would refuse connections. A dead machine says nothing.
        var host = cluster.HostOf(node);
        using var detour = CutTheDetour();
        using var silence = TrafficCut.From(host);
        host.PowerOff();
        try
        {
            await meanwhile();
        }
        finally
        {
            host.PowerOn();
        }
    }

    /// <summary>The rehearsed control plane forwards Talos calls in memory, so it would reach a node that no packet reaches.</summary>
    private TrafficCut CutTheDetour() => TrafficCut.ToTalos(cluster.HostOf("cp1"));

    private Task MuteAsync(string node) => File.WriteAllTextAsync(cluster.HostOf(node).OnVolume("ledger", "muted"), "", Cancel);

    /// <returns>The holder's node, once both pods are ready and a daemon leads.</returns>
    private async Task<string> AwaitCalmAsync(FailoverDaemons daemons)
    {
        await AwaitReadyPairAsync();
        await daemons.AwaitLeaderAsync();
        daemons.Messages.Clear();
        return Voter;
    }

    private async Task AwaitReadyPairAsync()
    {
        await AwaitSpareAsync();
        await cluster.KubectlAsync($"wait -n pair node/w1 node/w2 pod/w1-0 pod/w2-0 --for=condition=Ready {TestCluster.Timeout}");
    }

    private async Task<string> AwaitFenceCallAsync(FailoverDaemons daemons, string node)
    {
        await daemons.UntilAsync("the fence command runs", () => daemons.FenceCalls.Count > 0);
        var call = Assert.Single(daemons.FenceCalls);
        Assert.Equal($"{node} {cluster.HostOf(node).Address}\n", await File.ReadAllTextAsync(call, Cancel));
        return call;
    }

    private async Task AwaitFailoverAsync(FailoverDaemons daemons, string from)
    {
        await daemons.UntilAsync($"{Other(from)} votes", () => Voter != from);
        await TestCluster.UntilAsync("the history says that the switch has ended well", async () =>
        {
            var history = await ReadAsync("ConfigMap", "main-switches", "data", "switches.json");
            return JsonSerializer.Deserialize(history!, SwitchJson.Default.SwitchEntryArray) is [var last, ..] && !last.IsOpen();
        });
        Assert.Equal((Other(from), ""), (Voter, Chain("harm")));
    }

    /// <summary>The same process votes for so many more slots, and no daemon begins a failover.</summary>
    private async Task AssertVotesOnAsync(FailoverDaemons daemons, int slots)
    {
        var (process, end) = (Chain("gossip"), ReadLastVote() + slots);
        await daemons.UntilAsync($"the holder has voted for {slots} more slots", () => ReadLastVote() >= end);
        Assert.Equal((process, false, 0), (Chain("gossip"), daemons.HasTold(Announcement), daemons.FenceCalls.Count));

        long ReadLastVote() => long.Parse(Chain("last-vote"), CultureInfo.InvariantCulture);
    }

    private async Task<string?> ReadAsync(string kind, string name, string section, string key) =>
        (await Api.GetAsync(new("v1", kind, "pair", name), Cancel)).Text(section, key);
}
