using System.Diagnostics;
using Slipway.Core.Failures;
using Slipway.Core.Files;
using Slipway.MachineConfig;

namespace Slipway.Integration.Tests.Core.Common.Files;

// Modes and owners are what these tests are about, and Windows has none.
[System.Runtime.Versioning.UnsupportedOSPlatform("windows")]
public sealed class FolderOwnerTests : IDisposable
{
    private const UnixFileMode All = (UnixFileMode)0b111_111_111;

    private readonly string _folder = Directory.CreateTempSubdirectory("slipway-owner-").FullName;

    private string State => Path.Combine(_folder, "prod");

    [Fact]
    public void A_folder_of_ours_is_taken_and_so_is_one_that_is_not_there_yet()
    {
        FolderOwner.ThrowIfNotPrivate(State);
        Directory.CreateDirectory(State);
        FolderOwner.ThrowIfNotPrivate(State);
    }

    [Theory]
    [InlineData(UnixFileMode.GroupWrite)]
    [InlineData(UnixFileMode.OtherWrite)]
    public void A_folder_that_others_may_write_to_is_refused(UnixFileMode others)
    {
        Directory.CreateDirectory(State);
        File.SetUnixFileMode(State, File.GetUnixFileMode(State) | others);

        var error = Assert.Throws<SlipwayException>(() => FolderOwner.ThrowIfNotPrivate(State));

        Assert.Equal(FailureReason.Unsafe, error.Reason);
        Assert.Contains(State, error.Found, StringComparison.Ordinal);
    }

    [Fact]
    public void Whoever_may_write_to_the_folder_above_may_put_another_in_its_place_unless_that_is_sticky()
    {
        Directory.CreateDirectory(State);
        File.SetUnixFileMode(_folder, All);
        Assert.Throws<SlipwayException>(() => FolderOwner.ThrowIfNotPrivate(State));

        File.SetUnixFileMode(_folder, All | UnixFileMode.StickyBit);
        FolderOwner.ThrowIfNotPrivate(State);
    }

    [Fact]
    [Trait("Needs", "root")]
    public void A_folder_of_another_user_is_refused()
    {
        Assert.SkipUnless(Environment.IsPrivilegedProcess, "only root can give a folder away");
        Directory.CreateDirectory(State);
        Process.Start("chown", ["65534", State]).WaitForExit();

        Assert.Contains(
            "65534",
            Assert.Throws<SlipwayException>(() => FolderOwner.ThrowIfNotPrivate(State)).Found,
            StringComparison.Ordinal
        );
    }

    [Fact]
    public void Somebodys_link_is_never_followed()
    {
        var victim = Path.Combine(_folder, "victim");
        File.WriteAllText(victim, "mine");
        Directory.CreateDirectory(State);
        File.SetUnixFileMode(State, All);
        File.CreateSymbolicLink(Path.Combine(State, ".gitignore"), victim);
        File.CreateSymbolicLink(Path.Combine(State, "crash.log"), victim);

        SecretFiles.Replace(Path.Combine(State, "crash.log"), new Sensitive("trace"));

        Assert.Equal("mine", File.ReadAllText(victim));
        Assert.Equal("trace", File.ReadAllText(Path.Combine(State, "crash.log")));
    }

    public void Dispose()
    {
        File.SetUnixFileMode(_folder, All);
        Directory.Delete(_folder, recursive: true);
    }
}
