using Slipway.Core.Failures;
using Slipway.Core.Installers;
using Slipway.Core.Observing;
using Slipway.Core.Rollouts;
using Slipway.Core.Spec;
using Slipway.Core.Upgrades;
using Slipway.Testing.Clusters;

namespace Slipway.Core.Tests.Subsystems.Machines.Upgrades;

/// <summary>A kernel argument can contain a token, so messages and plans show only its name.</summary>
public sealed class SecretKernelArgumentTests
{
    private const string Wanted = "join.token=PLANTED-new";
    private const string Booted = "join.token=PLANTED-old";

    private static readonly ClusterSpec s_spec = Sample.Desired().Spec;
    private static readonly NodeSpec s_node = s_spec.Workers.First() with { KernelArgs = [Wanted] };

    private static readonly NodeObservation s_seen = Sample.Configured(Sample.Desired(), s_node) with
    {
        Boot = new() { Cmdline = Booted, SchematicId = NodeImage.Select(s_spec, s_node).SchematicId },
    };

    [Fact]
    public void A_missing_argument_and_the_value_that_replaces_it_are_masked() =>
        AssertMasked(KernelArgumentCheck.Describe(s_spec, s_node, s_seen));

    [Fact]
    public void An_argument_that_was_lost_in_a_reboot_is_masked() =>
        AssertMasked(BootLosses.Find(s_spec, s_node, s_seen with { Boot = new() { Cmdline = Wanted } }, s_seen, held: null));

    [Fact]
    public void Added_and_removed_arguments_are_masked() =>
        AssertMasked(string.Join('\n', ImageDifferences.Differences("kernelArguments", [Booted], [Wanted])));

    [Fact]
    public void The_description_of_a_new_schematic_is_masked()
    {
        var seen = s_seen with { Boot = new() { SchematicId = "other" } };

        var upgrade = UpgradePlanner.ForNode(UpgradeStage.BeforeConfig, s_spec, s_node, seen, new());

        AssertMasked(string.Join('\n', upgrade!.Changes));
    }

    [Fact]
    public void The_error_for_an_upgrade_without_its_arguments_is_masked()
    {
        var before = s_seen with { Talos = new(1, 12, 0), Boot = new() };

        var error = Assert.Throws<SlipwayException>(() =>
            UpgradeResult.ThrowIfNotUpgraded(UpgradeStage.BeforeConfig, s_spec, s_node, before, s_seen, new(), [])
        );

        AssertMasked(error.Expected);
    }

    private static void AssertMasked(string? text)
    {
        Assert.Contains("join.token=", text, StringComparison.Ordinal);
        Assert.DoesNotContain("PLANTED", text, StringComparison.Ordinal);
    }
}
