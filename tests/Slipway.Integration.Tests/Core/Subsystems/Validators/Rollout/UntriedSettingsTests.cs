using Slipway.Core;
using Slipway.Core.Failures;
using Slipway.Core.Planning;
using Slipway.Core.Reporting;
using Slipway.Core.Running;
using Slipway.Core.Spec;
using Slipway.Core.Validators.Effects;
using static Slipway.Integration.Tests.Core.Subsystems.Validators.Rollout.DeployedPair;

namespace Slipway.Integration.Tests.Core.Subsystems.Validators.Rollout;

/// <summary>The node that runs the only proven settings must get them back whenever its pod is recreated.</summary>
public sealed class UntriedSettingsTests : IDisposable
{
    private const string Old = "registry.example/agave:v4.5.0";
    private const string New = "registry.example/agave:v4.5.1";

    private static readonly PhaseDefinition s_observe = new(PhaseIds.Connect, "Observe", null, run =>
        ValidatorsPhase.For(run, ValidatorStage.Objects)
    );

    private readonly DeployedPair _pair = new();

    public UntriedSettingsTests()
    {
        _pair.ChangeSpec(Validator with { Image = New });
        _pair.World.OnDeleted = pod => _pair.RecreatePod(pod.Name[..2]);
    }

    private bool HasPassedTrial =>
        _pair.World.Reporter.Events.OfType<Notice>().Any(notice => notice.Message.Contains("w2 has proven", StringComparison.Ordinal));

    public void Dispose() => _pair.Dispose();

    [Fact]
    public async Task Each_pod_restarts_once_and_the_holders_StatefulSet_changes_after_the_trial()
    {
        List<(string Pod, string? ImageOfW1, bool HasPassedTrial)> deletions = [];
        _pair.World.OnDeleted += pod => deletions.Add((pod.Name, FindImage("w1"), HasPassedTrial));

        await UpAsync();

        Assert.Equal([("w2-0", Old, false), ("w1-0", New, true)], deletions);
    }

    [Fact]
    public async Task A_spare_that_does_not_start_leaves_the_holders_StatefulSet_unchanged()
    {
        _pair.World.OnDeleted = _ => _pair.RecreatePod("w2", PairNode.Crashing);

        await Assert.ThrowsAsync<SlipwayException>(UpAsync);

        Assert.Equal((Old, New), (FindImage("w1"), FindImage("w2")));
    }

    [Fact]
    public async Task A_run_that_resumes_after_the_switch_still_waits_for_the_trial()
    {
        await StopAfterSpareAsync();
        _pair.SwitchToW2();

        await RunAsync(PhaseIds.ValidatorSettings, PhaseIds.Validators);
        Assert.Equal(Old, FindImage("w1"));

        await UpAsync();
        Assert.Equal((New, true), (FindImage("w1"), HasPassedTrial));
    }

    [Fact]
    public async Task A_reboot_after_an_interrupted_upgrade_tests_the_new_image_and_changes_no_StatefulSet()
    {
        await StopAfterSpareAsync();

        await ValidatorGate.For(await _pair.ObserveAsync()).AwaitTurnAsync(W1, Cancel);

        Assert.Equal((Old, true), (FindImage("w1"), HasPassedTrial));
    }

    [Fact]
    public async Task A_holder_whose_pod_is_missing_for_a_moment_keeps_its_settings()
    {
        _pair.World.OnDeleted = null;
        await _pair.World.DeleteAsync(CreateSet("w1").PodId, Cancel);

        await RunAsync(PhaseIds.ValidatorSettings, PhaseIds.Validators);

        Assert.Equal(Old, FindImage("w1"));
    }

    [Fact]
    public async Task Only_new_tolerations_reach_the_holders_StatefulSet_at_once()
    {
        var patch = new PatchRef(null, "{spec: {tolerations: [{key: added, operator: Exists}]}}", 0);
        _pair.ChangeSpec(Validator with { Image = New, Patch = patch });

        await RunAsync(PhaseIds.ValidatorSettings);

        Assert.True((await _pair.ReadSetAsync("w1")).Tolerates(new("added", "", "NoSchedule")));
        Assert.Equal(Old, FindImage("w1"));
    }

    [Fact]
    public async Task A_StatefulSet_that_ignores_its_record_is_restored_at_once()
    {
        await _pair.World.ApplyAsync(CreateSet("w2", PairNode.IgnoresRecord).Manifest, Cancel);

        await RunAsync(PhaseIds.ValidatorSettings);

        Assert.True((await _pair.ReadSetAsync("w2")).Template.ObeysRecord);
    }

    private async Task StopAfterSpareAsync()
    {
        _pair.World.OnDeleted = _ => _pair.RecreatePod("w2", PairNode.Crashing);
        await Assert.ThrowsAsync<SlipwayException>(UpAsync);
        _pair.World.OnDeleted = pod => _pair.RecreatePod(pod.Name[..2]);
        _pair.RecreatePod("w2");
    }

    private string? FindImage(string node) => _pair.ReadSetAsync(node).Result.Template.Image;

    private Task UpAsync() => RunAsync(PhaseIds.ValidatorSettings, PhaseIds.Validators, PhaseIds.ValidatorRestart);

    private Task RunAsync(params string[] phases) =>
        _pair.RunAsync(new RunPhases([s_observe, .. UpPhases.Phases.Where(phase => phases.Contains(phase.Id))]));
}
