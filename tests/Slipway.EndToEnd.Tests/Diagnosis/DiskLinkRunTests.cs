using System.Text.RegularExpressions;
using Slipway.EndToEnd.Tests.Kills;

namespace Slipway.EndToEnd.Tests.Diagnosis;

public sealed class DiskLinkRunTests
{
    [Fact]
    public async Task Talos_and_a_volume_go_to_the_disks_that_their_links_name()
    {
        var cancel = TestContext.Current.CancellationToken;
        await using var lab = await Lab.StartAsync(1, 0, cancel);
        var disks = lab.Host.Machines[0].Info.Hardware.Disks;
        Task NameAsync(string link) =>
            lab.ChangeSpecAsync(
                spec =>
                    Regex.Replace(
                        spec,
                        "install: .*(\n  disks: .*)?",
                        $"install: {{disk: {link}}}\n  disks: {{data: {{disk: {disks[2].Symlinks[1]}}}}}"
                    ),
                cancel
            );

        await NameAsync("/dev/disk/by-id/nvme-of-another-machine");
        var refused = await lab.UpAsync();
        Assert.NotEqual(0, refused.ExitCode);
        Assert.Contains(disks[1].Symlinks[0], refused.Error, StringComparison.Ordinal);
        Assert.Null(lab.Host.Machines[0].Disk.System);

        await NameAsync(disks[1].Symlinks[0]);
        var up = await lab.UpAsync();

        Assert.True(up.ExitCode == 0, up.Error);
        Assert.Equal(disks[1], lab.Host.Machines[0].Disk.System);
        Assert.Contains(disks[2].Serial, up.Out + up.Error, StringComparison.Ordinal);
    }
}
