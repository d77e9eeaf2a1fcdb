using Slipway.Core.Configs;
using Slipway.Core.Observing;

namespace Slipway.Core.Tests.Engine.Plans;

public sealed class ConfigVolumeTests
{
    [Theory]
    [InlineData("system_disk", false)]
    [InlineData("disk.size > 100u * GB && system_disk", false)]
    [InlineData("!system_disk", true)]
    [InlineData("system_disk || disk.rotational", true)]
    public void A_volume_for_the_system_disk_selects_no_data_disk(string selector, bool maySelect)
    {
        var volume = ConfigVolume.CreateUserVolume("scratch") with { Selector = selector };
        var dataDisk = new DiskObservation("/dev/sdb", "DATA", null, null, 500_000_000_000, false, false);

        Assert.Equal(maySelect, volume.MaySelect(dataDisk));
    }
}
