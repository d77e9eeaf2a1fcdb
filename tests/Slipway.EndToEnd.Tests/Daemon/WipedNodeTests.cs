using System.Diagnostics;
using Slipway.Core.Daemon;
using Slipway.EndToEnd.Tests.Kills;
using Slipway.EndToEnd.Tests.Upgrades;
using Slipway.Rehearsal;
using Slipway.Testing.Simulation.Commands;

namespace Slipway.EndToEnd.Tests.Daemon;

public sealed class WipedNodeTests
{
    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Fact]
    public async Task A_wiped_worker_is_only_reported_under_observe_and_Ready_again_after_one_approval_under_manage()
    {
        await using var lab = await Lab.StartAsync(controlPlanes: 1, workers: 2, Cancel);
        Assert.Equal(0, (await lab.UpAsync()).ExitCode);
        var (kubectl, stale) = (new UpgradeLab(lab), ReadPinnedFingerprint(lab));
        using var daemon = SlipwayProcess.Launch(
            new() { Folder = lab.Folder },
            "serve",
            "--interval",
            "2s",
            "--listen",
            DaemonAddress.Next()
        );
        daemon.BeginErrorReadLine();
        var log = new List<string>();
        try
        {
            await AwaitLineAsync(daemon, log, "matches the spec");
            await lab.WipeAsync(2, Cancel);
            var (console, before) = (lab.Host.Nodes[2].MaintenanceFingerprint!, lab.Host.Ledger.Count);
            await AwaitLineAsync(daemon, log, "differs from the spec: w2: in maintenance mode");
            AssertRefused(await lab.SlipwayAsync("approve", "w2", "--fingerprint", console), "only daemon.policy: manage");

            await lab.ChangeSpecAsync(spec => spec + "daemon: {policy: manage}\n", Cancel);
            await AwaitLineAsync(daemon, log, "slipway approve w2 --fingerprint");
            var waiting = await lab.SlipwayAsync("approve");
            var status = await lab.SlipwayAsync("status");
            Assert.Contains("a reinstall needs approval: slipway approve w2", status.Out, StringComparison.Ordinal);
            var record = await kubectl.KubectlAsync("-n", "kube-system", "get", "configmap/slipway-daemon", "-o", "yaml");
            var wrong = await lab.SlipwayAsync("approve", "w2", "--fingerprint", stale);
            AssertRefused(wrong, "has another fingerprint");
            AssertRefused(await lab.SlipwayAsync("approve", "w1", "--fingerprint", console), "not in maintenance mode");
            Assert.Contains($"serial {lab.Host.Nodes[2].DataDiskSerials[0]}: kept", waiting.Out, StringComparison.Ordinal);
            AssertRefused(
                await lab.SlipwayAsync("approve", "w2", "--fingerprint", console, "--plan", "0123456789ab"),
                "a different plan is waiting"
            );
            Assert.Empty(Changed(lab, before));

            var plan = waiting.Out.Split("--plan ")[1][..12];
            var approved = await lab.SlipwayAsync("approve", "w2", "--fingerprint", console, "--plan", plan, "--wait", "5m");
            Assert.True(approved.ExitCode == 0, approved.Error);
            Assert.Contains($"Approved: plan {plan}.", approved.Out, StringComparison.Ordinal);
            await AwaitLineAsync(daemon, log, " succeeded: ");

            await kubectl.KubectlAsync("wait", "--for=condition=Ready", "node/w2", "--timeout=5m");
            Assert.Equal(["w2"], Changed(lab, before));
            Assert.Equal(1, lab.Count(LedgerKind.Reset));
            Assert.Equal(0, (await lab.PlanAsync()).ExitCode);
            // JSON may escape the + of base64.
            var shown = string.Join('\n', [.. log, record, waiting.Out, status.Out, wrong.Error])
                .Replace("\\u002B", "+", StringComparison.Ordinal);
            Assert.DoesNotContain(console, shown, StringComparison.Ordinal);
        }
        finally
        {
            daemon.Kill();
            await daemon.WaitForExitAsync(CancellationToken.None);
        }
    }

    [Fact]
    public async Task Automatic_brings_back_a_lost_worker_but_no_control_plane_no_reset_worker_and_no_other_machine()
    {
        await using var lab = await Lab.StartAsync(controlPlanes: 3, workers: 1, [FaultText.Parse("wrong-uuid:w1!swapped")], Cancel);
        await lab.ChangeSpecAsync(spec => spec + "daemon: {policy: manage, reinstallWorkers: automatic}\n", Cancel);
        Assert.Equal(0, (await lab.UpAsync()).ExitCode);
        var daemon = new SteppedDaemon(lab);
        await WipeAsync(lab, 1);
        await WipeAsync(lab, 3);
        var (console, before) = (lab.Host.Nodes[1].MaintenanceFingerprint!, lab.Host.Ledger.Count);
        AssertRefused(await lab.SlipwayAsync("approve", "w1"), "no daemon has worked");

        await daemon.SettleAsync();
        Assert.Equal(["w1"], Changed(lab, before));
        Assert.Equal("cp2", Assert.Single(daemon.State.Approvals).Node);

        var unheard = await lab.SlipwayAsync("approve", "cp2", "--fingerprint", console, "--wait", "1s");
        Assert.NotEqual(0, unheard.ExitCode);
        Assert.Contains("no daemon has begun", unheard.Error, StringComparison.Ordinal);
        await daemon.SettleAsync();
        Assert.Equal(["w1", "cp2"], Changed(lab, before));
        Assert.Equal((0, 1), ((await lab.PlanAsync()).ExitCode, lab.Count(LedgerKind.EtcdBootstrapped)));

        Assert.Equal(0, (await lab.SlipwayAsync("node", "reset", "w1", "--yes", "--progress", "plain")).ExitCode);
        (console, before) = (lab.Host.Nodes[3].MaintenanceFingerprint!, lab.Host.Ledger.Count);
        await daemon.SettleAsync();
        AssertRefused(await lab.SlipwayAsync("approve", "w1", "--fingerprint", console), "node reset");
        await using var session = await daemon.OpenAsync();
        await DaemonRecords.For(session.ReadOnlyContext()).UpdateAsync(record => record with { Holds = [] }, Cancel);
        await daemon.SettleAsync();
        Assert.Equal(0, (await lab.SlipwayAsync("approve", "w1", "--fingerprint", console, "--wait", "0s")).ExitCode);

        // The machine keeps the approved key, and claims other marks.
        lab.Host.BeginPhase("swapped");
        await daemon.SettleAsync();
        AssertRefused(await lab.SlipwayAsync("approve", "w1", "--fingerprint", console), "another machine responds");
        Assert.Empty(Changed(lab, before));
    }

    private static async Task WipeAsync(Lab lab, int node)
    {
        await lab.WipeAsync(node, Cancel);
        await new UpgradeLab(lab).KubectlAsync(
            "wait",
            "--for=condition=Ready=Unknown",
            $"node/{lab.Host.Nodes[node].Name}",
            "--timeout=5m"
        );
    }

    /// <summary>Nodes that got a config, or were wiped, installed or upgraded.</summary>
    private static List<string?> Changed(Lab lab, int since) =>
        [
            .. lab
                .Host.Ledger.Skip(since)
                .Where(entry => entry.Kind is LedgerKind.Applied or LedgerKind.Reset or LedgerKind.Upgraded or LedgerKind.Rebooted)
                .Select(entry => entry.Node)
                .Distinct(),
        ];

    private static void AssertRefused(SlipwayProcess run, string reason)
    {
        Assert.True(run.ExitCode == 7, run.Error);
        Assert.Contains(reason, run.Error, StringComparison.Ordinal);
    }

    private static string ReadPinnedFingerprint(Lab lab) =>
        File.ReadLines(Path.Combine(lab.Folder, "cluster.yaml"))
            .Last(line => line.Contains("maintenanceFingerprint", StringComparison.Ordinal))
            .Split('"')[1];

    private static async Task AwaitLineAsync(Process daemon, List<string> log, string text)
    {
        using var patience = CancellationTokenSource.CreateLinkedTokenSource(Cancel);
        patience.CancelAfter(SlipwayProcess.Patience);
        await using var stop = patience.Token.Register(daemon.Kill);
        while (await daemon.StandardOutput.ReadLineAsync(Cancel) is { } line)
        {
            log.Add(line);
            Assert.DoesNotMatch(@"run \w+ failed: ", line);
            if (line.Contains(text, StringComparison.Ordinal))
            {
                return;
            }
        }

        Assert.Fail($"the daemon never logged '{text}':\n{string.Join('\n', log)}");
    }
}
