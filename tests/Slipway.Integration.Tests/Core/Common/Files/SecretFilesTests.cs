using System.Diagnostics;
using Slipway.Core.Failures;
using Slipway.Core.Files;
using Slipway.MachineConfig;
using Slipway.MachineConfig.Diagnostics;

namespace Slipway.Integration.Tests.Core.Common.Files;

// File modes are what these tests are about, and Windows has none.
[System.Runtime.Versioning.UnsupportedOSPlatform("windows")]
public sealed class SecretFilesTests : IDisposable
{
    private const int Writers = 8;

    private readonly string _folder = Directory.CreateTempSubdirectory("slipway-files-").FullName;

    // Without a disk to wait for, writers meet more often.
    private readonly string _memory = Directory
        .CreateDirectory($"{(Directory.Exists("/dev/shm") ? "/dev/shm" : Path.GetTempPath())}/slipway-{Guid.NewGuid():N}")
        .FullName;

    [Fact]
    public void A_new_secret_is_for_its_owner_only_in_a_folder_for_its_owner_only_and_git_ignores_it()
    {
        var path = Path.Combine(_folder, "prod", "secrets.yaml");
        SecretFiles.Create(path, new Sensitive("a: b\n"));
        Assert.Equal("a: b\n", File.ReadAllText(path));
        Assert.Equal(UnixFileMode.UserRead | UnixFileMode.UserWrite, File.GetUnixFileMode(path));
        Assert.Equal(
            UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute,
            File.GetUnixFileMode(Path.GetDirectoryName(path)!)
        );
        Assert.Equal("/secrets.yaml\n/.secrets.yaml.*\n", File.ReadAllText(Path.Combine(_folder, "prod", ".gitignore")));
        Assert.Equal(
            [".gitignore", "secrets.yaml"],
            Directory.GetFiles(Path.GetDirectoryName(path)!).Select(file => Path.GetFileName(file)!).Order()
        );
    }

    [Fact]
    public void What_is_there_is_never_overwritten()
    {
        var path = Path.Combine(_folder, "secrets.yaml");
        SecretFiles.Create(path, new Sensitive("first"));
        var error = Assert.Throws<SlipwayException>(() => SecretFiles.Create(path, new Sensitive("second")));
        Assert.Equal(FailureReason.Unsafe, error.Reason);
        Assert.DoesNotContain("second", error.ToString(), StringComparison.Ordinal);
        Assert.Equal("first", File.ReadAllText(path));
        Assert.Equal(2, Directory.GetFiles(_folder).Length);
    }

    // Threads are to the kernel what processes are. Of File.Move(overwrite: false) two thought within these rounds that they had won.
    [Fact]
    public void Only_one_of_many_writers_wins()
    {
        using var start = new Barrier(Writers);
        for (var round = 0; round < 300; round++)
        {
            var path = Path.Combine(_memory, $"secrets-{round}.yaml");
            var winners = Race(start, writer => TryCreate(path, $"writer {writer}"));
            Assert.Equal($"writer {Assert.Single(winners)}", File.ReadAllText(path));
        }

        Assert.Empty(Directory.GetFiles(_memory, ".secrets*"));
    }

    // Where a file system cannot do one, the other is used; this one can do both.
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Renaming_and_linking_each_give_a_name_once(bool rename)
    {
        using var start = new Barrier(Writers);
        for (var round = 0; round < 100; round++)
        {
            var path = Path.Combine(_memory, $"file-{round}");
            var winners = Race(start, writer =>
            {
                File.WriteAllText($"{path}.{writer}", $"writer {writer}");
                return (rename ? ExclusiveRename.TryRename($"{path}.{writer}", path) : ExclusiveRename.TryLink($"{path}.{writer}", path))
                    == 0;
            });
            Assert.Equal($"writer {Assert.Single(winners)}", File.ReadAllText(path));
            Assert.Equal(Writers, Directory.GetFiles(_memory, $"file-{round}*").Length);
            Array.ForEach(Directory.GetFiles(_memory), File.Delete);
        }
    }

    [Fact]
    public void Replacing_leaves_the_mode_and_the_users_own_gitignore_alone()
    {
        var path = Path.Combine(_folder, "kubeconfig");
        File.WriteAllText(Path.Combine(_folder, ".gitignore"), "mine");
        SecretFiles.Replace(path, new Sensitive("one"));
        SecretFiles.Replace(path, new Sensitive("two"));
        Assert.Equal("two", File.ReadAllText(path));
        Assert.Equal(UnixFileMode.UserRead | UnixFileMode.UserWrite, File.GetUnixFileMode(path));
        Assert.Equal("mine\n/kubeconfig\n/.kubeconfig.*\n", File.ReadAllText(Path.Combine(_folder, ".gitignore")));
    }

    [Theory]
    [InlineData(UnixFileMode.UserRead | UnixFileMode.UserWrite, null)]
    [InlineData(UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.GroupRead | UnixFileMode.OtherRead, "mode 0644")]
    public void Reading_warns_when_others_can_read_it_too(UnixFileMode mode, string? told)
    {
        var path = Path.Combine(_folder, "secrets.yaml");
        SecretFiles.Create(path, new Sensitive("text"));
        File.SetUnixFileMode(path, mode);
        var (content, findings) = SecretFiles.Read(path);
        Assert.Equal("text", content.Reveal());
        if (told is null)
        {
            Assert.Empty(findings);
        }
        else
        {
            var finding = Assert.Single(findings);
            Assert.Equal(Severity.Warning, finding.Severity);
            Assert.Contains(told, finding.Message, StringComparison.Ordinal);
        }
    }

    [Theory]
    [InlineData(UnixFileMode.GroupWrite)]
    [InlineData(UnixFileMode.OtherWrite)]
    public void What_others_may_have_written_is_refused(UnixFileMode others)
    {
        var path = Path.Combine(_folder, "secrets.yaml");
        SecretFiles.Create(path, new Sensitive("text"));
        File.SetUnixFileMode(path, File.GetUnixFileMode(path) | others);

        Assert.Equal(FailureReason.Unsafe, Assert.Throws<SlipwayException>(() => SecretFiles.Read(path)).Reason);
    }

    [Fact]
    [Trait("Needs", "root")]
    public void Another_users_file_is_refused()
    {
        Assert.SkipUnless(Environment.IsPrivilegedProcess, "only root can give a file away");
        var path = Path.Combine(_folder, "secrets.yaml");
        SecretFiles.Create(path, new Sensitive("text"));
        Process.Start("chown", ["65534", path]).WaitForExit();

        Assert.Contains("65534", Assert.Throws<SlipwayException>(() => SecretFiles.Read(path)).Found, StringComparison.Ordinal);
    }

    [Fact]
    public void A_file_that_is_not_there_and_a_folder_that_is_a_file_are_told_plainly()
    {
        Assert.Equal(FailureReason.BadInput, Assert.Throws<SlipwayException>(() => SecretFiles.Read(Path.Combine(_folder, "none"))).Reason);
        File.WriteAllText(Path.Combine(_folder, "file"), "");
        var error = Assert.Throws<SlipwayException>(() =>
            SecretFiles.Create(Path.Combine(_folder, "file", "secrets.yaml"), new Sensitive("x"))
        );
        Assert.Equal(FailureReason.LocalState, error.Reason);
    }

    /// <summary>The writers that say they won.</summary>
    private static int[] Race(Barrier start, Func<int, bool> wins)
    {
        var won = new bool[Writers];
        var threads = Enumerable
            .Range(0, Writers)
            .Select(writer => new Thread(() =>
            {
                start.SignalAndWait();
                won[writer] = wins(writer);
            }))
            .ToList();
        threads.ForEach(thread => thread.Start());
        threads.ForEach(thread => thread.Join());
        return [.. Enumerable.Range(0, Writers).Where(writer => won[writer])];
    }

    private static bool TryCreate(string path, string content)
    {
        try
        {
            SecretFiles.Create(path, new Sensitive(content));
            return true;
        }
        catch (SlipwayException error) when (error.Reason == FailureReason.Unsafe)
        {
            return false;
        }
    }

    public void Dispose()
    {
        Directory.Delete(_folder, recursive: true);
        Directory.Delete(_memory, recursive: true);
    }
}
