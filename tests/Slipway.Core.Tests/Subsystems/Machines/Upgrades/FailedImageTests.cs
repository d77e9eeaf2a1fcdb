using Slipway.Core.Failures;
using Slipway.Core.Observing.Effects;
using Slipway.Core.Operating;

namespace Slipway.Core.Tests.Subsystems.Machines.Upgrades;

public sealed class FailedImageTests : FourWorkers
{
    private static readonly ManualStep.EditSpec s_correctImage = new("w1", "talos.installer", null);

    [Fact]
    public async Task A_reprovision_with_the_failed_image_is_refused_before_the_wipe()
    {
        await FailUpgradeAsync();

        var proposal = await World.Operations().PlanAsync(NodeOperations.Reprovision("w1"), Cancel);

        Assert.Contains("has booted on w1 and failed", proposal.Refusal?.Message, StringComparison.Ordinal);
        Assert.Equal(s_correctImage, proposal.Refusal!.Step!.Options[0].Manual);
    }

    [Fact]
    public async Task The_failure_and_the_status_both_ask_for_another_image()
    {
        var error = await FailUpgradeAsync();

        var status = await ClusterStatus.JudgeAsync(Look, checkups: true, Cancel);

        Assert.Equal(s_correctImage, error.Step?.Options[0].Manual);
        Assert.Equal(s_correctImage, status.Findings[0].Step?.Options[0].Manual);
    }

    [Fact]
    public async Task An_image_that_does_not_boot_leads_back_to_the_running_version()
    {
        Want(node => node, "w1");
        W1.FallsBack = true;

        var error = await Assert.ThrowsAsync<SlipwayException>(UpAsync);

        Assert.Equal(new ManualStep.EditSpec("w1", "talos.version", "v1.13.9"), error.Step?.Options[0].Manual);
    }

    [Fact]
    public async Task The_way_back_keeps_the_nodes_that_are_upgraded_already()
    {
        World.Desired = World.Desired with { Spec = World.Desired.Spec with { Talos = Next } };
        W1.FallsBack = true;

        var error = await Assert.ThrowsAsync<SlipwayException>(UpAsync);

        Assert.Contains("nodes[].talos of the upgraded nodes (cp1", error.Hint, StringComparison.Ordinal);
    }

    private Task<SlipwayException> FailUpgradeAsync()
    {
        W1.Disks = [new("/dev/sda", "Sw1", null, null, 500_000_000_000, false, false) { IsSystemDisk = true }];
        Want(node => node with { InstallerImage = Own, KernelArgs = ["mitigations=off"] }, "w1");
        return Assert.ThrowsAsync<SlipwayException>(UpAsync);
    }
}
