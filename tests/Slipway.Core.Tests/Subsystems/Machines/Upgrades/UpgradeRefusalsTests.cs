using Slipway.Core.Observing;
using Slipway.Core.Refusals;
using Slipway.Core.Upgrades;
using Slipway.MachineConfig;

namespace Slipway.Core.Tests.Subsystems.Machines.Upgrades;

public sealed class UpgradeRefusalsTests
{
    private static readonly BootObservation s_boot = new()
    {
        Extensions = [new InstalledExtension("nvme-cli", "1"), new InstalledExtension("amd-ucode", "2")],
    };

    [Fact]
    public void An_upgrade_that_drops_extensions_is_refused_with_their_names()
    {
        var refusal = Find("1.14.0", s_boot)!;

        Assert.EndsWith("would remove the extensions amd-ucode, nvme-cli", refusal.Message, StringComparison.Ordinal);
        Assert.Contains("talos.dropExtensions", refusal.Hint, StringComparison.Ordinal);
    }

    [Fact]
    public void Extensions_that_the_spec_names_or_gives_up_are_no_obstacle() =>
        Assert.Null(Find("1.14.0", s_boot, extensions: ["siderolabs/nvme-cli"], drop: ["amd-ucode"]));

    [Theory]
    [InlineData("1.13.9", "1.13.2", null)]
    [InlineData("1.13.2", "1.13.9", null)]
    [InlineData("1.12.0", "1.14.0", null)]
    [InlineData("1.11.6", "1.14.0", "Talos 1.11 cannot be upgraded directly")]
    [InlineData("1.13.9", "1.12.11", "is older than")]
    public void Only_steps_that_Talos_takes_are_taken(string from, string to, string? refusal)
    {
        var found = Find(to, new BootObservation(), from);

        Assert.Equal(refusal is null, found is null);
        Assert.Contains(refusal ?? "", found?.Message ?? "", StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("1.13.9", "1.14.0", "v1.31.4", "Talos v1.14.0 does not support Kubernetes v1.31.4, which the node runs")]
    [InlineData("1.13.9", "1.14.0", "v1.32.0", null)]
    [InlineData("1.14.0", "1.15.0", "v1.32.0", "Talos v1.15.0 does not support Kubernetes v1.32.0, which the node runs")]
    [InlineData("1.13.2", "1.13.9", "v1.20.0", null)]
    public void Kubernetes_comes_first_when_the_new_Talos_does_not_support_the_old_one(
        string from,
        string to,
        string kubernetes,
        string? refusal
    )
    {
        var desired = UpgradePlannerTests.Desired(to);
        var seen = UpgradePlannerTests.Seen(desired, new BootObservation(), from) with
        {
            Config = new Sensitive($"machine: {{kubelet: {{image: \"ghcr.io/siderolabs/kubelet:{kubernetes}\"}}}}"),
        };

        Assert.Equal(refusal, UpgradeRefusals.Find(desired.Spec, desired.Spec.Nodes[0], seen)?.Message);
    }

    private static ChangeRefusal? Find(
        string talos,
        BootObservation boot,
        string runs = "1.13.9",
        string[]? extensions = null,
        string[]? drop = null
    )
    {
        var desired = UpgradePlannerTests.Desired(talos);
        var spec = desired.Spec with { Extensions = extensions ?? [], DropExtensions = drop ?? [] };
        return UpgradeRefusals.Find(spec, spec.Nodes[0], UpgradePlannerTests.Seen(desired, boot, runs));
    }
}
