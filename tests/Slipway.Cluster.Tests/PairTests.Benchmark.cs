using System.Globalization;
using System.Net;
using Slipway.Cluster.Tests.Real;

namespace Slipway.Cluster.Tests;

/// <summary>The benchmark of a switch takes its times from the stand-in's own clock. It runs only with SLIPWAY_SWITCHES.</summary>
public sealed partial class PairTests
{
    private static readonly int s_rounds = int.Parse(
        Environment.GetEnvironmentVariable("SLIPWAY_SWITCHES") ?? "0",
        CultureInfo.InvariantCulture
    );

    private double LastGap => MeasureLastGap("holders");

    private double MeasureLastGap(string file) =>
        Chain(file).Split('\n')[^2..].Select(ParseTime).Aggregate((began, ended) => ended - began);

    private static double ParseTime(string line) => double.Parse(line.Split(' ')[0], CultureInfo.InvariantCulture);

    private static async Task PrintAsync(string what, Func<Task<double>> measure)
    {
        List<double> times = [];
        while (times.Count < s_rounds)
        {
            times.Add(await measure());
        }

        times.Sort();
        var load = (await File.ReadAllTextAsync("/proc/loadavg", Cancel)).Split(' ')[0];
        TestContext.Current.TestOutputHelper!.WriteLine(
            $"{what}: median {times[s_rounds / 2]:0.00} s, at most {times[^1]:0.00} s, load {load}"
        );
    }

    /// <summary>The benchmark has the slots of Alpenglow. The longer ones leave a busy test machine more time.</summary>
    private void SetSlotTime() => cluster.WriteChain("slot-centiseconds", s_rounds > 0 ? "20" : "25");

    private async Task MeasureAsync()
    {
        await AwaitReadyPairAsync();
        var near = IPEndPoint.Parse(cluster.Host.Endpoint.Authority);
        using var far = new DistantEndpoint(near, TimeSpan.FromMilliseconds(150));
        await WriteVariantAsync($"{near}", $"{far.Address}");

        await PrintAsync("without a holder, from near", () => MeasureGapAsync("cluster.yaml"));
        await PrintAsync("without a holder, from 150 ms away", () => MeasureGapAsync(Variant));
        await PrintAsync("without a holder, by kubectl from near", MeasureKubectlAsync);
        await MeasureRescuesAsync();
        await WithDaemonsAsync(daemons => MeasureFailoversAsync(daemons, "by the daemon"));
        await WithDaemonsAsync(daemons => MeasureFailoversAsync(daemons, "by the daemon from 150 ms away"), far);
        await WithDaemonsAsync(FailOverInMoreWaysAsync);
    }

    /// <summary>The operator gives the command at the moment of the failure, and waits for a dead machine as long as by default.</summary>
    private Task MeasureRescuesAsync() =>
        MeasureOutagesAsync(
            "by hand",
            holder => SwitchAsync(holder),
            holder => SwitchAsync(holder, "--switched-off", "--to", Other(holder), "--request-timeout", "10s")
        );

    private async Task MeasureFailoversAsync(FailoverDaemons daemons, string how)
    {
        // The first check of a daemon that has just started would be measured too.
        await AwaitCalmAsync(daemons);
        await AssertVotesOnAsync(daemons, slots: 64);
        await MeasureOutagesAsync(
            how,
            holder => AwaitFailoverAsync(daemons, holder),
            async holder =>
            {
                FailoverDaemons.AnswerFence(await AwaitFenceCallAsync(daemons, holder), exitCode: 0);
                await AwaitFailoverAsync(daemons, holder);
            }
        );
    }

    /// <summary>Each rescue replaces the pod that was struck, so no round meets the kubelet's backoff after a crash.</summary>
    private async Task MeasureOutagesAsync(string how, Func<string, Task> rescue, Func<string, Task> rescueWithoutPower)
    {
        await PrintOutageAsync("killed", async () => await rescue(await StrikeHolderAsync(KillAndReplay)));
        await PrintOutageAsync("frozen", async () => await rescue(await StrikeHolderAsync(Freeze)));
        await PrintOutageAsync("without power", () => WithoutPowerAsync(Voter, () => rescueWithoutPower(Voter)));

        Task PrintOutageAsync(string what, Func<Task> outage) => PrintAsync($"from the last vote to the next, {what}, {how}", async () =>
            {
                await AwaitReadyPairAsync();
                await outage();
                return MeasureLastGap("vote-gaps");
            });
    }

    private async Task<double> MeasureGapAsync(string spec)
    {
        await SwitchAsync(Voter, "-f", spec);
        return LastGap;
    }

    /// <summary>Goes there and back, so that the records are right again.</summary>
    private async Task<double> MeasureKubectlAsync()
    {
        var (holder, file) = (Assert.Single(Holders), $"vote_history-{Ledger("w1", "staked")}.bin");
        foreach (var (from, to) in new[] { (holder, Other(holder)), (Other(holder), holder) })
        {
            await ExecAsync(from, "agave-validator -l . set-identity slipway-holder-*-unstaked.json");
            await ExecAsync(to, $"echo {await ExecAsync(from, $"cat {file}")} >{file}");
            await ExecAsync(to, "agave-validator -l . set-identity /keys/identity.json");
            await TestCluster.UntilAsync($"{to} votes", () => Task.FromResult(Voter == to));
        }

        return LastGap;
    }
}
