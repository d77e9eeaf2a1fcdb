using Slipway.Core.Journal;
using Slipway.Rehearsal;

namespace Slipway.EndToEnd.Tests.Kills;

/// <summary>
/// Killed by SIGKILL right after any effect of a Kubernetes upgrade, before the journal knows of it, the next run converges. All effects,
/// in turn, on the same machines: patch releases go either way.
/// </summary>
[Trait("Needs", "clang")]
public sealed class KillInKubernetesUpgradeTests
{
    private const int Killed = 128 + 9;

    private string _version = "v1.33.5";

    [Fact]
    public async Task Killed_at_every_single_effect_of_a_Kubernetes_upgrade_in_turn_the_next_run_converges()
    {
        var cancellationToken = TestContext.Current.CancellationToken;
        await using var lab = await Lab.StartAsync(1, 1, cancellationToken);
        Assert.Equal(0, (await lab.UpAsync()).ExitCode);
        await WantAnotherAsync(lab, cancellationToken);
        var whole = await lab.UpAsync();
        Assert.True(whole.ExitCode == 0, whole.Error);
        var effects = JournalReader.Last(new StateFolder(Path.Combine(lab.Folder, ".slipway", "rehearsal")))!.Effects;
        // API server, managers, and the kubelets of both nodes.
        Assert.True(effects >= 4, $"only {effects} effects");

        foreach (var crash in Sweep.Select(Enumerable.Range(1, effects)).Select(effect => new CrashPoint(CrashStage.Effected, effect)))
        {
            await WantAnotherAsync(lab, cancellationToken);
            var killed = await lab.UpAsync(crash);
            var next = await lab.UpAsync();
            var plan = await lab.PlanAsync();

            Assert.True(killed.ExitCode == Killed, $"{crash}: ended with {killed.ExitCode}\n{killed.Error}");
            Assert.True(next.ExitCode == 0, $"{crash}: {next.Error}");
            Assert.True(plan.ExitCode == 0, $"{crash}: {plan.Out}");
        }
    }

    private async Task WantAnotherAsync(Lab lab, CancellationToken cancellationToken)
    {
        var (former, next) = (_version, _version == "v1.33.5" ? "v1.33.6" : "v1.33.5");
        await lab.ChangeSpecAsync(spec => spec.Replace(former, next, StringComparison.Ordinal), cancellationToken);
        _version = next;
    }
}
