using Slipway.Cli;
using Slipway.Core.Etcd.Effects;
using Slipway.Core.Failures;
using Slipway.Core.Files;
using Slipway.Integration.Tests.Extension;
using Slipway.MachineConfig;
using Slipway.Testing.Simulation.Commands;

namespace Slipway.Integration.Tests.Core.Common.Files;

[Trait("Needs", "git")]
public sealed class GitIgnoreTests : IDisposable
{
    private readonly CommandFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData("700")]
    [InlineData("775")]
    [InlineData("777")]
    public async Task Git_does_not_see_a_secret_whoever_may_write_to_its_folder(string mode)
    {
        var said = await WriteKubeconfigAsync(mode);

        Assert.DoesNotContain(".gitignore", said, StringComparison.Ordinal);
        Assert.DoesNotContain("admin.conf", await GitAsync("status", "--porcelain"), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("1777", false)]
    [InlineData("775", true)]
    public async Task A_secret_that_git_would_see_is_not_written(string mode, bool hasLink)
    {
        if (hasLink)
        {
            File.CreateSymbolicLink(_folder.At(".gitignore"), _folder.At("cluster.yaml"));
        }

        Assert.Contains("cannot keep it out of Git", await WriteKubeconfigAsync(mode, ExitCodes.Failure), StringComparison.Ordinal);
        Assert.False(File.Exists(_folder.At("admin.conf")));
        Assert.Equal(CommandFolder.Spec, _folder.Read("cluster.yaml"));
    }

    [Theory]
    [InlineData("admin.conf", "kubeconfig admin.conf --force")]
    [InlineData("val-1.yaml", "config render --node val-1 --show-secrets --output-dir .")]
    public async Task Keys_do_not_replace_a_file_that_git_tracks(string file, string command)
    {
        await GitAsync("init", "-q");
        await File.WriteAllTextAsync(_folder.At(file), "masked", TestContext.Current.CancellationToken);
        await GitAsync("add", file);

        var refused = await _folder.Run(command.Split(' '));

        Assert.Contains($"git -C {_folder.Path} rm --cached {file}", refused.Error, StringComparison.Ordinal);
        Assert.Equal("masked", _folder.Read(file));

        await GitAsync("rm", "--cached", file);
        Assert.Equal(ExitCodes.Ok, (await _folder.Run(command.Split(' '))).ExitCode);
        Assert.DoesNotContain(file, await GitAsync("status", "--porcelain"), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_shared_directory_may_hold_keys_if_a_parent_ignores_it()
    {
        await GitAsync("init", "-q");
        await File.WriteAllTextAsync(_folder.At(".gitignore"), "/shared/\n", TestContext.Current.CancellationToken);
        Directory.CreateDirectory(_folder.At("shared")).UnixFileMode = (UnixFileMode)Convert.ToInt32("1777", 8);

        var run = await _folder.Run("kubeconfig", "shared/admin.conf");

        Assert.True(run.ExitCode == ExitCodes.Ok, run.Error);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task No_writer_of_secrets_restores_a_deleted_file_that_git_tracks(bool isThroughLink)
    {
        await GitAsync("init", "-q");
        var folder = Directory.CreateDirectory(_folder.At("below")).FullName;
        await File.WriteAllTextAsync(_folder.At("below/keys"), "masked", TestContext.Current.CancellationToken);
        await GitAsync("add", "below/keys");
        File.Delete(_folder.At("below/keys"));
        using var outside = new TemporaryFolder();
        var path = Path.Combine(isThroughLink ? Directory.CreateSymbolicLink(outside.At("link"), folder).FullName : folder, "keys");

        Action<string, Sensitive>[] writers = [SecretFiles.Create, SecretFiles.Replace];

        Assert.All(writers, write =>
            Assert.Contains("Git tracks it", Assert.Throws<SlipwayException>(() => write(path, new("key"))).Message)
        );
    }

    [Fact]
    public async Task An_etcd_snapshot_that_git_would_see_is_not_downloaded()
    {
        await GitAsync("init", "-q");
        File.CreateSymbolicLink(_folder.At(".gitignore"), _folder.At("cluster.yaml"));

        var error = await Assert.ThrowsAsync<SlipwayException>(() =>
            SnapshotFile.SaveAsync(_ => Task.CompletedTask, isCopy: false, _folder.At("etcd.db"), replace: false, CancellationToken.None)
        );

        Assert.Contains("cannot keep it out of Git", error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void Nothing_is_appended_through_a_link_that_was_laid_after_the_check()
    {
        File.CreateSymbolicLink(_folder.At("link"), _folder.At("cluster.yaml"));

        Assert.Throws<IOException>(() => RegularFile.OpenToAppend(_folder.At("link")));
    }

    private Task<string> GitAsync(params string[] args) => OtherProgram.RunAsync("git", ["-C", _folder.Path, .. args]);

    private async Task<string> WriteKubeconfigAsync(string mode, int exitCode = ExitCodes.Ok)
    {
        await GitAsync("init", "-q");
        File.SetUnixFileMode(_folder.Path, (UnixFileMode)Convert.ToInt32(mode, 8));

        var run = await _folder.Run("kubeconfig", "admin.conf");

        Assert.True(run.ExitCode == exitCode, run.Error);
        return run.Error;
    }
}
