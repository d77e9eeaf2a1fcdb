using Slipway.Core.Doctor;
using Slipway.Core.Failures;
using Slipway.Core.Installers;
using Slipway.Core.Observing;
using Slipway.Core.Planning;
using Slipway.Core.Rollouts;
using Slipway.Core.Spec;
using Slipway.Core.Tests.Subsystems.Machines.Upgrades;
using Slipway.Core.Upgrades;
using Slipway.Testing.Clusters;

namespace Slipway.Core.Tests.Spec.Secrets;

/// <summary>A kernel argument may hold a password, so no plan, error or record quotes an unknown value.</summary>
public sealed class KernelArgumentMaskTests
{
    private const string Wanted = "own.token=Hunter1";
    private const string Running = "own.token=Hunter2";

    private static readonly ProfileSpec s_profile = new() { Name = "p", KernelArgs = [Wanted] };
    private static readonly DesiredState s_desired = UpgradePlannerTests.Desired(profile: s_profile);

    private static ClusterSpec Spec => s_desired.Spec;

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void The_plan_of_an_upgrade_masks_the_arguments_of_both_schematics(bool isSchematicKnown)
    {
        var boot = new BootObservation
        {
            SchematicId = new string('a', 64),
            Schematic = isSchematicKnown ? new Schematic { KernelArguments = [Running] } : null,
        };

        var action = UpgradePlanner.ForNode(UpgradeStage.BeforeConfig, Spec, Spec.Nodes[0], Observe(boot), new());

        AssertMasked(string.Join('\n', action!.Changes.Select(change => $"{change.Before} {change.After} {change.Note}")));
    }

    [Fact]
    public void The_plan_and_the_mark_of_a_GRUB_node_mask_its_arguments()
    {
        var desired = UpgradePlannerTests.Desired("1.11.6", s_profile with { BootLoader = BootLoader.Grub });
        var node = desired.Spec.Nodes[0];
        var seen = UpgradePlannerTests.Seen(desired, Boot(Running) with { Uki = false }, "1.11.6");

        var action = UpgradePlanner.ForNode(UpgradeStage.AfterConfig, desired.Spec, node, seen, new());
        var mark = RollbackRules.CreateMark(UpgradeStage.AfterConfig, desired.Spec, node, seen, new());

        AssertMasked(Assert.Single(action!.Changes).After);
        Assert.Equal(BootedSystem.Hash(["own.token=***"]), mark.Arguments);
    }

    [Fact]
    public void The_checksum_on_a_Node_does_not_depend_on_a_secret() =>
        Assert.Equal(BootedSystem.From(Observe(Boot(Wanted))), BootedSystem.From(Observe(Boot(Running))));

    [Fact]
    public void An_argument_that_is_missing_after_an_upgrade_is_masked()
    {
        var seen = Observe(Boot(Running));

        var error = Assert.Throws<SlipwayException>(() =>
            UpgradeResult.ThrowIfNotUpgraded(UpgradeStage.BeforeConfig, Spec, Spec.Nodes[0], seen, seen, new(), [])
        );

        AssertMasked(error.Expected);
        AssertMasked(error.Found);
    }

    [Fact]
    public void An_argument_that_a_reboot_lost_is_masked() =>
        AssertMasked(BootLosses.Find(Spec, Spec.Nodes[0], Observe(Boot(Wanted)), Observe(Boot("")), held: null));

    [Fact]
    public void Doctor_masks_the_wanted_and_the_running_argument()
    {
        var line = CheckCommandLine(Wanted);

        AssertMasked(line.Expected);
        AssertMasked(line.Got);
    }

    private static CheckLine CheckCommandLine(string argument)
    {
        var subject = Subjects.Worker() with { Intent = NodeIntent.Nothing with { KernelArguments = [argument] } };
        return subject.WithFile("/proc/cmdline", new FileContent(Running, null)).Line("kernel.cmdline", "own.token");
    }

    private static BootObservation Boot(string cmdline) =>
        new()
        {
            Cmdline = cmdline,
            Uki = true,
            SchematicId = new Schematic { KernelArguments = [Wanted] }.Id,
        };

    private static NodeObservation Observe(BootObservation boot) => UpgradePlannerTests.Seen(s_desired, boot);

    private static void AssertMasked(string? text)
    {
        Assert.Contains("own.token=***", text, StringComparison.Ordinal);
        Assert.DoesNotContain("Hunter", text, StringComparison.Ordinal);
    }
}
