using Slipway.Core.Observing;
using Slipway.MachineConfig.Versions;

namespace Slipway.Core.Tests.Engine.Facts;

public sealed class DefaultBootEntryTests
{
    [Theory]
    [InlineData("talos-v1.13.9.efi", "Talos-v1.13.9.efi", true, null)]
    [InlineData("talos-v1.13.9.efi", "Talos-v1.13.9~1.efi", true, "other")]
    [InlineData("talos-v1.13.9.efi", "Talos-v1.12.6.efi", false, "unexplained")]
    // After a kexec, Talos may report the entry of an earlier boot.
    [InlineData("talos-v1.13.8.efi", "Talos-v1.13.9.efi", true, null)]
    [InlineData("talos-v1.13.9.efi", "Talos-v1.13.9~1.efi", false, null)]
    [InlineData("talos-v1.13.9.efi", null, true, null)]
    public void Another_default_entry_is_repaired_only_if_an_upgrade_explains_it(
        string booted,
        string? next,
        bool wasUpgraded,
        string? kind
    )
    {
        var seen = new NodeObservation
        {
            Name = "w1",
            Mode = NodeMode.Configured,
            Talos = ReleaseVersion.Parse("v1.13.9"),
            Boot = new() { Entry = booted, DefaultEntry = next },
        };
        var mark = new UpgradeMark
        {
            Image = "example/installer",
            Talos = "v1.13.9",
            IsWritten = true,
            Former = BootedSystem.From(seen),
        };
        var local = new LocalObservation { Marks = wasUpgraded ? new Dictionary<string, UpgradeMark> { ["w1"] = mark } : null };

        Assert.Equal(kind == "other" ? next : null, DefaultBootEntry.FindOther(seen, local));
        Assert.Equal(kind == "unexplained" ? next : null, DefaultBootEntry.FindUnexplained(seen, local));
    }
}
