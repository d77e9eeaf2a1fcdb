using Slipway.Core.Failures;
using Slipway.Core.Planning;
using Slipway.Core.Ports;
using Slipway.MachineConfig;
using Slipway.Testing.Simulation.Fakes;

namespace Slipway.Core.Tests.Subsystems.Machines.Configs;

public sealed class NetworkChangeRunTests : RunTestBase
{
    [Fact]
    public async Task A_network_change_that_cannot_be_tried_ends_the_run_before_its_first_change_unless_the_operator_accepts_the_loss()
    {
        await UpAsync();
        var config = Fake.Desired.Configs["w2"].Reveal();
        Fake.Nodes["w2"].Config = new Sensitive(config.Replace("machine:", "machine:\n    env: {A: b}", StringComparison.Ordinal));
        // A field that this Talos does not know: the new network cannot go first.
        var unfit = new Sensitive(config + "---\napiVersion: v1alpha1\nkind: ResolverConfig\nhostDNS: {enabled: true}\n");
        Fake.Desired = Fake.Desired with { Configs = new Dictionary<string, Sensitive>(Fake.Desired.Configs) { ["w2"] = unfit } };
        Fake.Nodes["w1"].Config = new Sensitive(
            Fake.Desired.Configs["w1"].Reveal().Replace("machine:", "machine:\n    sysctls: {a.b: c}", StringComparison.Ordinal)
        );

        var error = await Assert.ThrowsAsync<SlipwayException>(UpAsync);
        Assert.Equal((FailureReason.Unsafe, "w2", PhaseIds.Preflight), (error.Reason, error.Node, error.Phase));
        Assert.Contains("machine.env", error.Message, StringComparison.Ordinal);
        Assert.Equal((1, 1), (Fake.Nodes["w1"].Applies, Fake.Nodes["w2"].Applies));

        Fake.Options = Fake.Options with { MayLoseNodes = true };
        Fake.OnApply = null;
        await UpAsync();
        Assert.Equal([ApplyMode.Auto, ApplyMode.Staged], Fake.Nodes["w2"].Modes);
    }

    [Fact]
    public async Task A_network_that_changes_together_with_what_needs_a_reboot_is_tried_and_kept_first()
    {
        await UpAsync();
        var node = Fake.Nodes["w2"];
        node.Config = new Sensitive(
            Fake.Desired.Configs["w2"]
                .Reveal()
                .Replace("machine:", "machine:\n    env: {A: b}\n    network: {nameservers: [1.1.1.1]}", StringComparison.Ordinal)
        );
        var kept = "";
        Fake.OnApply = applied =>
        {
            if (applied.Modes[^1] == ApplyMode.NoReboot)
            {
                kept = applied.Config!.Reveal();
            }
        };

        await UpAsync();

        Assert.Equal([ApplyMode.Auto, ApplyMode.Try, ApplyMode.NoReboot, ApplyMode.Staged], node.Modes);
        Assert.DoesNotContain("nameservers", kept, StringComparison.Ordinal);
        Assert.Contains("env:", kept, StringComparison.Ordinal);
        Assert.DoesNotContain("env:", node.Config!.Reveal(), StringComparison.Ordinal);
        Assert.Equal(["w2 cordoned", "w2 reboots", "w2 uncordoned"], Fake.Work.Log);
    }

    [Fact]
    public async Task A_change_of_names_alone_is_not_tried()
    {
        await UpAsync();
        Fake.Nodes["w1"].Config = new Sensitive(
            Fake.Desired.Configs["w1"]
                .Reveal()
                .Replace(
                    "machine:",
                    "machine:\n    network: {extraHostEntries: [{ip: 10.0.0.9, aliases: [other]}]}",
                    StringComparison.Ordinal
                )
        );

        await UpAsync();

        Assert.Equal([ApplyMode.Auto, ApplyMode.Auto], Fake.Nodes["w1"].Modes);
    }
}
