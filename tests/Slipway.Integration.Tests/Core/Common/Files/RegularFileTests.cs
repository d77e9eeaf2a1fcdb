using System.Diagnostics;
using System.IO.Pipes;
using Slipway.Core.Files;

namespace Slipway.Integration.Tests.Core.Common.Files;

public sealed class RegularFileTests : IDisposable
{
    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("slipway-files-");

    [Fact]
    public void A_file_is_read_whole_and_without_its_byte_order_mark()
    {
        var path = Path.Combine(_folder.FullName, "a");
        File.WriteAllText(path, "größe: 1\n", new System.Text.UTF8Encoding(encoderShouldEmitUTF8Identifier: true));

        Assert.Equal("größe: 1\n", RegularFile.ReadText(path));
        Assert.Equal(14, RegularFile.ReadBytes(path, 14).Length);
        Assert.Throws<IOException>(() => RegularFile.ReadBytes(path, 13));
    }

    [Fact]
    public void A_read_after_a_seek_returns_the_bytes_at_that_position()
    {
        var path = Path.Combine(_folder.FullName, "a");
        File.WriteAllBytes(path, [.. new byte[100_000], 7]);
        using var file = RegularFile.Open(path);

        file.Position = 100_000;

        Assert.Equal(7, file.ReadByte());
    }

    [Theory]
    [InlineData("/dev/zero")]
    [InlineData("/dev/urandom")]
    [InlineData("/")]
    [InlineData("/proc/self/mem")]
    public void What_has_no_end_is_refused(string path) => Assert.ThrowsAny<IOException>(() => RegularFile.ReadText(path, 1024 * 1024));

    [Fact]
    public void A_pipe_that_nobody_writes_to_holds_nobody_up()
    {
        var path = Path.Combine(_folder.FullName, "pipe");
        Process.Start("mkfifo", path).WaitForExit();

        Assert.Contains("pipe", Assert.ThrowsAny<IOException>(() => RegularFile.ReadText(path)).Message, StringComparison.Ordinal);
        Assert.Contains("pipe", Assert.ThrowsAny<IOException>(() => RegularFile.Open(path)).Message, StringComparison.Ordinal);
    }

    [Fact]
    public void A_pipe_that_the_shell_opened_is_read_to_its_end()
    {
        using var pipe = new AnonymousPipeServerStream(PipeDirection.Out);
        pipe.Write("decrypted: true\n"u8);
        var path = $"/dev/fd/{pipe.ClientSafePipeHandle.DangerousGetHandle()}";
        pipe.Dispose();

        Assert.Equal("decrypted: true\n", RegularFile.ReadText(path));
    }

    [Fact]
    public void A_file_that_is_not_there_is_told_as_such() =>
        Assert.Throws<FileNotFoundException>(() => RegularFile.ReadText(Path.Combine(_folder.FullName, "none")));

    public void Dispose() => _folder.Delete(recursive: true);
}
