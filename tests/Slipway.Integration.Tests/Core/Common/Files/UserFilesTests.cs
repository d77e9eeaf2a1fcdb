using System.Diagnostics;
using Slipway.Core.Files;

namespace Slipway.Integration.Tests.Core.Common.Files;

public sealed class UserFilesTests : IDisposable
{
    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("slipway-private-");

    public void Dispose() => _folder.Delete(recursive: true);

    [Theory]
    [InlineData(UnixFileMode.UserRead | UnixFileMode.UserWrite)]
    [InlineData(UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.GroupRead | UnixFileMode.OtherRead)]
    public void A_file_of_the_users_keeps_its_mode_and_the_links_to_it(UnixFileMode mode)
    {
        var (file, link) = (Path.Combine(_folder.CreateSubdirectory("deep").FullName, "file"), Path.Combine(_folder.FullName, "link"));
        File.WriteAllText(file, "old");
        File.SetUnixFileMode(file, mode);
        File.CreateSymbolicLink(link, "deep/file");

        UserFiles.Rewrite(link, "new");

        Assert.Equal(("new", mode, "deep/file"), (File.ReadAllText(file), File.GetUnixFileMode(file), new FileInfo(link).LinkTarget));
        Assert.Equal(["file", "link"], _folder.EnumerateFiles("*", SearchOption.AllDirectories).Select(left => left.Name).Order());
    }

    [Fact]
    [Trait("Needs", "root")]
    public void A_rewritten_file_keeps_its_owner_and_group()
    {
        Assert.SkipUnless(Environment.IsPrivilegedProcess, "only root can give a file away");
        var file = Path.Combine(_folder.FullName, "cluster.yaml");
        File.WriteAllText(file, "old");
        using (var chown = Process.Start("chown", ["1234:5678", file]))
        {
            chown.WaitForExit();
        }

        UserFiles.Rewrite(file, "new");

        Assert.Equal(new FileStatus(1234, 5678, IsRegular: true), FileStatus.Read(file, followLinks: false));
    }

    [Fact]
    public void An_output_file_is_replaced_whole_and_never_truncated()
    {
        var file = Path.Combine(_folder.FullName, "report.html");
        UserFiles.Write(file, "old");
        using var reader = new StreamReader(new FileStream(file, FileMode.Open, FileAccess.Read, FileShare.ReadWrite));

        UserFiles.Write(file, "new");

        Assert.Equal(("old", "new"), (reader.ReadToEnd(), File.ReadAllText(file)));
    }

    [Fact]
    public void Output_to_a_link_goes_through_it()
    {
        var link = File.CreateSymbolicLink(Path.Combine(_folder.FullName, "stdout"), "/dev/null");

        UserFiles.Write(link.FullName, "text");

        Assert.Equal("/dev/null", new FileInfo(link.FullName).LinkTarget);
    }
}
