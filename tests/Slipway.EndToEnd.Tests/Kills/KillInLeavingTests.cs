using Slipway.Core.Journal;
using Slipway.EndToEnd.Tests.NodeLifecycle;
using Slipway.Rehearsal;

namespace Slipway.EndToEnd.Tests.Kills;

/// <summary>
/// The same promise for nodes that come and go: killed by SIGKILL right after any effect, before the journal knows of it, the same
/// command converges when it is run again, and no machine is wiped twice. All effects, in turn, on the same machines.
/// </summary>
[Trait("Needs", "clang")]
public sealed class KillInLeavingTests
{
    private const int Killed = 128 + 9;

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Killed_at_every_single_effect_of_a_reprovision_in_turn_the_next_run_converges()
    {
        await using var lab = await Lab.StartAsync(controlPlanes: 1, workers: 2, Cancel);
        Assert.Equal(0, (await lab.UpAsync()).ExitCode);

        // Drain with its steps, reset, delete the node, config.
        await DieEverywhereAsync(lab, least: 6, wipes: 1, _ => ["reprovision", "w2"], () => Task.CompletedTask);
    }

    [Fact]
    public async Task Killed_at_every_single_effect_of_a_removal_in_turn_the_next_run_converges()
    {
        await using var lab = await Lab.StartAsync(controlPlanes: 1, workers: 2, Cancel);
        Assert.Equal(0, (await lab.UpAsync()).ExitCode);
        var path = Path.Combine(lab.Folder, "cluster.yaml");
        var text = await File.ReadAllTextAsync(path, Cancel);

        // Drain with its steps, reset, delete the node, spec, policies.
        await DieEverywhereAsync(
            lab,
            least: 6,
            wipes: 1,
            _ => ["node", "remove", "w2"],
            async () =>
            {
                await File.WriteAllTextAsync(path, text, Cancel);
                await lab.PassAsync(TimeSpan.FromMinutes(1), Cancel);
                Assert.True(lab.Host.Machines[2].IsOff);
                lab.Host.Machines[2].PowerOn();
                var up = await lab.UpAsync();
                Assert.True(up.ExitCode == 0, up.Error);
            },
            // A node that is gone is in no spec any more, and the rest is as after any change of a spec.
            again: () => File.ReadAllText(path) == text ? ["node", "remove", "w2"] : ["up"]
        );
    }

    [Fact]
    public async Task Killed_at_every_single_effect_of_a_control_planes_replacement_in_turn_the_next_run_converges()
    {
        await using var lab = await SpareMachine.StartAsync(controlPlanes: 3, workers: 0, Cancel);
        var (dead, spare) = (1, 3);
        await DieAsync();

        // Leave etcd, delete the node, config, spec.
        await DieEverywhereAsync(
            lab,
            least: 4,
            wipes: 0,
            _ =>
            {
                var machine = lab.Host.Nodes[spare];
                return
                [
                    "node",
                    "replace",
                    "cp2",
                    "--with",
                    $"{machine.Address}",
                    "--trust-fingerprint",
                    $"cp2={machine.MaintenanceFingerprint}",
                ];
            },
            async () =>
            {
                // The dead one is repaired and becomes the next spare.
                lab.Host.Machines[dead].PowerOn();
                (dead, spare) = (spare, dead);
                await DieAsync();
            },
            // While a machine installs, it answers nobody, and the command says so.
            pause: TimeSpan.FromMinutes(5)
        );

        async Task DieAsync()
        {
            lab.Host.Machines[dead].Reset(graceful: false, reboot: false, ["STATE", "EPHEMERAL"]);
            await lab.PassAsync(TimeSpan.FromMinutes(3), Cancel);
        }
    }

    /// <param name="least">Effects that the command has at least.</param>
    /// <param name="wipes">Machines that it wipes.</param>
    /// <param name="command">Asked once for each round.</param>
    /// <param name="restore">Makes the cluster what it was before the command.</param>
    /// <param name="again">Goes on after a kill; null for the same command.</param>
    /// <param name="pause">Between the kill and the next run.</param>
    private static async Task DieEverywhereAsync(
        Lab lab,
        int least,
        int wipes,
        Func<int, string[]> command,
        Func<Task> restore,
        Func<string[]>? again = null,
        TimeSpan pause = default
    )
    {
        var whole = await lab.SlipwayAsync(Complete(command(0)));
        Assert.True(whole.ExitCode == 0, whole.Error);
        var effects = JournalReader.Last(new StateFolder(Path.Combine(lab.Folder, ".slipway", "rehearsal")))!.Effects;
        Assert.True(effects >= least, $"only {effects} effects");
        foreach (var crash in Sweep.Select(Enumerable.Range(1, effects)).Select(effect => new CrashPoint(CrashStage.Effected, effect)))
        {
            await restore();
            var (wiped, line) = (lab.Count(LedgerKind.Reset), Complete(command(crash.Effect)));
            var killed = await lab.RunAsync(crash, line);
            Assert.True(killed.ExitCode == Killed, $"{crash}: ended with {killed.ExitCode} instead of being killed\n{killed.Error}");
            await lab.PassAsync(pause, Cancel);
            var next = await lab.SlipwayAsync(again is null ? line : Complete(again()));
            Assert.True(next.ExitCode == 0, $"{crash}: the next run ended with {next.ExitCode}\n{next.Error}");
            var plan = await lab.PlanAsync();
            Assert.True(plan.ExitCode == 0, $"{crash}: something is left to do\n{plan.Out}\n{next.Error}");
            Assert.True(lab.Count(LedgerKind.Reset) - wiped == wipes, $"{crash}: {lab.Count(LedgerKind.Reset) - wiped} wipes");
        }

        Assert.Equal(1, lab.Count(LedgerKind.EtcdBootstrapped));
    }

    private static string[] Complete(string[] command) => [.. command, "--yes", "--progress", "plain"];
}
