using Slipway.Rehearsal.Nodes;
using Slipway.Rehearsal.Resources;

namespace Slipway.Integration.Tests.Rehearsal.Nodes;

public sealed class UserVolumeTests
{
    [Theory]
    [InlineData("maxSize: 100GB", "system_disk", "maxSize: 500GB", "u-a u-b")]
    [InlineData("maxSize: 100GB", "system_disk", "minSize: 500GB, maxSize: 500GB", "u-a")]
    [InlineData("maxSize: 50%", "system_disk", "minSize: 500GB", "")]
    [InlineData("maxSize: -250GB", "system_disk", "minSize: 200GB, maxSize: 200GB", "u-a")]
    [InlineData("minSize: 10GB", "system_disk", "maxSize: 500GB", "")]
    [InlineData("minSize: 10GB", "!system_disk", "minSize: 10GB", "u-a u-b")]
    [InlineData("minSize: 10GB", "disk.dev_path == \"/dev/nvme1n1\"", "maxSize: 1TB", "u-a u-b")]
    [InlineData("minSize: 10GB", "disk.dev_path == \"/dev/nvme1n1\"", "minSize: 1TB", "u-a")]
    public async Task Volumes_use_the_free_space_of_the_disks_that_match(string ephemeral, string selector, string sizes, string mounted)
    {
        using var bench = new NodeBench("v1.13.2");
        var provisioning = $"diskSelector: {{match: '{selector}'}}, {sizes}";
        var documents =
            Write("VolumeConfig", "EPHEMERAL", ephemeral)
            + Write("UserVolumeConfig", "a", provisioning)
            + Write("UserVolumeConfig", "b", provisioning);

        await bench.Configure(bench.Node, ConfigText.ControlPlane("n1", documents: documents));
        await bench.Until(() => bench.Node.Booted.IsInstalled && bench.Node.Api == NodeApiMode.Cluster);

        var mounts = bench.Node.List("runtime", ResourceTypes.MountStatus.Name, true);
        Assert.Equal(mounted, string.Join(' ', mounts.Select(mount => mount.Body.Id)));
    }

    private static string Write(string kind, string name, string provisioning) =>
        $"---\napiVersion: v1alpha1\nkind: {kind}\nname: {name}\nprovisioning: {{{provisioning}}}\n";
}
