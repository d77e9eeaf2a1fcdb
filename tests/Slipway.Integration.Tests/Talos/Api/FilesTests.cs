using Slipway.Core.Failures;
using Slipway.Integration.Tests.Talos.Rehearsed;
using Slipway.Talos.Api;

namespace Slipway.Integration.Tests.Talos.Api;

[Collection(SharedControlPlanesCollection.Name)]
public sealed class FilesTests(SharedControlPlanes planes)
{
    private static CancellationToken Cancel => ControlPlane.Cancel;

    [Fact]
    public async Task A_file_is_read_by_administrators_over_both_kinds_of_tls()
    {
        var plane = await planes.GetAsync("v1.13.2");
        Assert.Equal("cp1\n", await new FilesApi(plane.Admin).ReadTextAsync("/etc/hostname", Cancel));
        Assert.Equal("2\n", await new FilesApi(plane.AsTalosctl("os:admin")).ReadTextAsync("/proc/sys/net/core/bpf_jit_harden", Cancel));
        await ControlPlane.Refused(FailureReason.PermissionDenied, () => new FilesApi(plane.Reader).ReadTextAsync("/etc/hostname", Cancel));
        await ControlPlane.Refused(FailureReason.NotFound, () => new FilesApi(plane.Admin).ReadTextAsync("/etc/none", Cancel));
    }

    [Theory]
    [InlineData("v1.13.2")]
    [InlineData("v1.14.0")]
    public async Task A_file_is_copied_and_a_missing_one_is_not_found_in_either_way_of_saying_so(string talos)
    {
        var files = new FilesApi((await planes.GetAsync(talos)).Admin);
        using var copy = new MemoryStream();

        await files.CopyAsync("/etc/hostname", copy, Cancel);

        Assert.Equal("cp1\n"u8, copy.ToArray());
        await ControlPlane.Refused(FailureReason.NotFound, () => files.CopyAsync("/etc/none", copy, Cancel));
    }

    [Fact]
    public async Task A_folder_is_listed_to_readers_with_itself_first()
    {
        var files = new FilesApi((await planes.GetAsync("v1.12.6")).Reader);
        var entries = await files.ListAsync("/etc", depth: 1, Cancel);
        Assert.Equal([".", "cri", "hostname", "os-release", "resolv.conf"], entries.Select(entry => entry.RelativePath));
        Assert.Equal(["/etc", "/etc/cri", "/etc/hostname"], entries.Take(3).Select(entry => entry.Path));
        Assert.Equal([true, true, false], entries.Take(3).Select(entry => entry.IsFolder));
        // Talos sends the mode bits of Go, whose lowest nine are those of Unix.
        Assert.Equal(0b110_100_100u, entries[2].Mode & 0x1FF);
        Assert.Null(entries[2].Link);
        await ControlPlane.Refused(FailureReason.NotFound, () => files.ListAsync("/none", depth: 1, Cancel));
    }

    [Theory]
    [InlineData("v1.12.6")]
    [InlineData("v1.13.2")]
    public async Task A_blank_node_gives_no_files_out(string talos)
    {
        await using var plane = await ControlPlane.BlankAsync(talos);
        var files = new FilesApi(plane.Insecure());
        await ControlPlane.Refused(FailureReason.MaintenanceMode, () => files.ReadTextAsync("/etc/hostname", Cancel));
    }
}
