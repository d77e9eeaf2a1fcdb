using Slipway.Core.Failures;
using Slipway.Core.Observing;
using Slipway.Core.Policies;
using Slipway.Core.Reboots.Effects;
using Slipway.Core.Reporting;
using Slipway.Core.Spec;
using Slipway.Core.Tests.Subsystems.Machines.Upgrades;

namespace Slipway.Core.Tests.Engine.Rollout;

/// <summary>Reboots that an operator asks for keep the rules of an upgrade.</summary>
public sealed class RebootRolloutTests : FourWorkers
{
    private IEnumerable<string> Warnings => World.Reporter.Events.OfType<Notice>().Select(notice => notice.Message);

    [Theory]
    [InlineData("as it is")]
    [InlineData("without a record")]
    [InlineData("with another installer in the spec")]
    public async Task A_node_that_is_still_wrong_after_a_reboot_keeps_its_cordon_and_stops_the_rest(string way)
    {
        WantArgument();
        await Assert.ThrowsAsync<SlipwayException>(UpAsync);
        if (way == "without a record")
        {
            File.Delete(World.Folder.UpgradeRecord);
        }
        else if (way != "as it is")
        {
            Want(node => node with { InstallerImage = "registry.example/mended:v1.14.0", Extensions = ["agent"] }, "w1");
        }

        var error = await Assert.ThrowsAsync<SlipwayException>(() => RebootAsync("w1", "w2"));

        Assert.Equal((FailureReason.Rejected, "w1"), (error.Reason, error.Node));
        Assert.Contains("nowatchdog", error.Found, StringComparison.Ordinal);
        Assert.Equal(["w1"], Rebooted.Keys);
        Assert.True(Work.IsOurs("w1"));
    }

    [Fact]
    public async Task Up_does_not_uncordon_a_node_that_is_still_wrong_and_its_former_system_does()
    {
        WantArgument();
        await Assert.ThrowsAsync<SlipwayException>(UpAsync);
        World.Desired = World.Desired with { Scope = new HashSet<string> { "w1" } };

        await Record.ExceptionAsync(UpAsync);
        Assert.True(Work.IsOurs("w1"));

        await BootFormerAsync();
        Assert.Empty(Work.Cordons);
    }

    [Theory]
    [InlineData("nowatchdog")]
    [InlineData("nvme-cli")]
    public async Task A_node_that_loses_something_in_a_reboot_stops_the_rest(string lost)
    {
        WantArgument();
        var boot = new BootObservation { Cmdline = "pti=on nowatchdog", Extensions = [new("nvme-cli", "1")] };
        World.Nodes["w1"].Boot = boot;
        World.OnReboot = node => node.Boot = lost == "nvme-cli" ? boot with { Extensions = [] } : boot with { Cmdline = "pti=on" };

        var error = await Assert.ThrowsAsync<SlipwayException>(() => RebootAsync("w1", "w2"));

        Assert.Equal($"w1 lacks {lost}", error.Found);
        Assert.Equal(["w1 cordoned", "w1 reboots"], Work.Log);
    }

    [Fact]
    public async Task A_node_whose_upgrade_is_pending_can_be_rebooted_also_after_an_interrupted_drain()
    {
        WantArgument();
        Work.Cordon("w1");

        await RebootAsync("w1", "w2");

        Assert.Equal(["w1", "w2"], Rebooted.Keys);
        Assert.Empty(Work.Cordons);
    }

    [Theory]
    [InlineData("a.efi", "b.efi", false)]
    [InlineData("a.efi", "a.efi", true)]
    [InlineData(null, null, false)]
    public async Task Two_systems_that_look_alike_are_told_apart_by_their_boot_entries(string? entry, string? other, bool isSame)
    {
        var w1 = World.Nodes["w1"];
        await UpgradeByHandAsync(w1, "registry.example/own:v1.14.0");
        var boot = w1.Boot = w1.Boot! with { Entry = entry };
        World.OnReboot = node => (node.Talos, node.Boot) = (Next, boot with { Entry = other });

        var error = await Record.ExceptionAsync(BootFormerAsync);

        Assert.Equal(isSame, error is not null);
        Assert.Equal(entry is null, Warnings.Any(warning => warning.Contains("other system is unknown", StringComparison.Ordinal)));
    }

    [Theory]
    [InlineData("w2", true, true)]
    [InlineData("w2", true, false)]
    [InlineData("w2", false, true)]
    [InlineData("w1", false, true)]
    [InlineData("w1", false, false)]
    public async Task A_validator_that_only_the_cluster_knows_counts(string unknown, bool isLeftOut, bool hasStatefulSet)
    {
        await RunValidatorsAsync(hasStatefulSet);
        World.Nodes[unknown].Labels[ValidatorNodes.LabelKey] = hasStatefulSet ? "" : ValidatorNodes.LabelValue;
        Rebooted["w2"] = World.Time.GetUtcNow();
        var behind = Rebooted["w2"];
        Want(node => node with { Profile = null }, unknown);
        var spec = World.Desired.Spec;
        World.Desired = World.Desired with
        {
            Spec = spec with { Nodes = [.. spec.Nodes.Where(node => !isLeftOut || node.Name != unknown)] },
        };
        World.Options = World.Options with { Drain = new() { RestartWindow = new() { Skip = true } } };

        await RebootAsync("w1");

        Assert.Equal(10, (Rebooted["w1"] - behind).TotalMinutes, precision: 1);
    }

    [Theory]
    [InlineData(true, """{"result":9000000}""")]
    [InlineData(false, """{"error":{"code":-32601,"message":"Method not found"}}""")]
    public async Task A_healthy_validator_is_not_down_for_an_early_shred_or_for_telling_little(bool votes, string shreds)
    {
        await RunValidatorsAsync();
        var usual = World.OnExec!;
        World.OnExec = (node, words) =>
            Asks(words, "getMaxShredInsertSlot") ? new(0, $"HTTP/1.0 200 OK\r\n\r\n{shreds}")
            : Asks(words, "getAccountInfo") ? new(0, "HTTP/1.0 200 OK\r\n\r\n" + """{"error":{"code":-32601}}""")
            : !votes && Asks(words, "getVoteAccounts") ? new(0, "HTTP/1.0 200 OK\r\n\r\n" + """{"result":{"current":[],"delinquent":[]}}""")
            : usual(node, words);
        World.Options = World.Options with { Drain = new() { RestartWindow = new() { Skip = true } } };

        await RebootAsync("w1");

        // A current vote does not show that it has caught up.
        Assert.Single(Warnings, warning => warning.StartsWith("w2: its validator tells", StringComparison.Ordinal));

        static bool Asks(IReadOnlyList<string> words, string method) => words.Any(word => word.Contains(method, StringComparison.Ordinal));
    }

    [Theory]
    [InlineData(1, 2)]
    [InlineData(2, 1)]
    public async Task A_node_that_left_the_installer_of_the_spec_is_upgraded_again(int rollbacks, int upgrades)
    {
        // Only the mark tells the two systems apart.
        const string Old = "    install: {image: registry.example/old:v1.14.0}\n    token";
        (W1.Talos, W1.Config) = (Next, new(W1.Config!.Reveal().Replace("    token", Old, StringComparison.Ordinal)));
        Want(node => node with { InstallerImage = Own }, "w1");
        await UpAsync();
        for (var i = 0; i < rollbacks; i++)
        {
            await BootFormerAsync();
        }

        await UpAsync();

        Assert.Equal(upgrades, World.Nodes["w1"].UpgradedTo.Count);
    }

    private void WantArgument()
    {
        var layout = new ProfileSpec
        {
            Name = "p",
            Client = ValidatorClient.Rpc,
            KernelArgs = ["nowatchdog"],
        };
        Want(node => node with { Layout = layout, InstallerImage = "registry.example/own:v1.14.0" }, "w1", "w2");
    }

    private async Task RebootAsync(params string[] names) =>
        await RunAsync(
            await NodeReboots.PrepareAsync(Look, [.. World.Desired.Spec.Nodes.Where(node => names.Contains(node.Name))], Cancel)
        );
}
