using System.Runtime.Versioning;
using Slipway.Testing.Simulation.Fakes;

namespace Slipway.Core.Tests.Engine.Journal;

public sealed class AccessFilesTests : RunTestBase
{
    [Fact]
    [UnsupportedOSPlatform("windows")]
    public async Task The_talosconfig_of_another_cluster_is_replaced_and_both_files_are_private()
    {
        Directory.CreateDirectory(Fake.Folder.Path);
        await File.WriteAllTextAsync(Fake.Folder.Talosconfig, "ca: b3RoZXI=", Cancel);

        await UpAsync();

        Assert.Equal(Fake.Desired.Talosconfig.Reveal(), await File.ReadAllTextAsync(Fake.Folder.Talosconfig, Cancel));
        Assert.Equal(UnixFileMode.UserRead | UnixFileMode.UserWrite, File.GetUnixFileMode(Fake.Folder.Talosconfig));
        Assert.Equal(UnixFileMode.UserRead | UnixFileMode.UserWrite, File.GetUnixFileMode(Fake.Folder.Kubeconfig));
    }
}
