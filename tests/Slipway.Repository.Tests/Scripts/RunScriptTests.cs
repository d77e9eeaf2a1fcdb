using System.Formats.Tar;
using System.IO.Compression;
using System.Security.Cryptography;
using System.Text;
using Slipway.Kubernetes.Helm;

namespace Slipway.Repository.Tests.Scripts;

public sealed class RunScriptTests : IAsyncDisposable
{
    private readonly Checkout _checkout = new();
    private readonly Dictionary<string, byte[]> _published = [];
    private readonly LoopbackServer _mirror;

    public RunScriptTests()
    {
        _mirror = new(async call =>
        {
            call.Response.StatusCode = _published.TryGetValue(call.Request.Url!.AbsolutePath, out var content) ? 200 : 404;
            await call.Response.OutputStream.WriteAsync(content);
        });
        _checkout.Variables.Add($"SLIPWAY_DOWNLOAD_MIRROR={_mirror.Address}");
        _checkout.Write("src/Slipway.Rehearsal/bin/Release/slipway", "\"$SLIPWAY_HELM\"");
    }

    [Theory]
    [InlineData("v2.17.0", false)]
    [InlineData("v3.9.4", false)]
    [InlineData("v3.13.3", false)]
    [InlineData("v3.14.0", true)]
    [InlineData("v3.19.0+g3d8990f", true)]
    [InlineData("v4.0.0-rc.1", true)]
    [InlineData("v5.0.0", true)]
    [InlineData("broken", false)]
    public async Task It_takes_the_helm_that_Slipway_takes_and_needs_nothing_else(string version, bool taken)
    {
        var helm = _checkout.Write("path/helm", $"echo {version}");

        var run = await _checkout.RunAsync("./run");
        var refusal = await Record.ExceptionAsync(() =>
            new HelmCli(helm, _checkout["work"], TimeProvider.System).VersionAsync(TestContext.Current.CancellationToken)
        );

        Assert.Equal((taken, taken), (run.IsSuccess, refusal is null));
        Assert.Equal(!taken, run.StandardError.Contains($"note: {helm} ", StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("curl", "x86_64", "amd64")]
    [InlineData("wget", "aarch64", "arm64")]
    [Trait("Needs", "curl")]
    [Trait("Needs", "wget")]
    public async Task An_old_helm_is_named_and_a_new_one_is_downloaded_once(string downloader, string machine, string arch)
    {
        _checkout.Install(downloader);
        _checkout.SetSystem("Linux", machine);
        _checkout.Write("path/helm", "echo v3.13.3");
        _checkout.Write("path/micromamba", "exit 1");
        PublishHelm(arch);

        var first = await _checkout.RunAsync("./run");
        _published.Clear();
        var second = await _checkout.RunAsync("./run");

        Assert.Contains("helm is version 3.13.3, and helm 3.14 or later is needed", first.StandardError, StringComparison.Ordinal);
        Assert.Equal(("v4.2.0\n", "v4.2.0\n"), (first.StandardOutput, second.StandardOutput));
    }

    [Fact]
    public async Task Without_curl_and_wget_the_SDK_downloads()
    {
        _checkout.Write("path/dotnet", $"[ $1 != msbuild ] || exec '{Checkout.FindProgram("dotnet")}' \"$@\"");
        _checkout.Variables.AddRange(["DOTNET_GENERATE_ASPNET_CERTIFICATE=false", "DOTNET_SKIP_WORKLOAD_INTEGRITY_CHECK=true"]);
        PublishHelm("amd64");

        var run = await _checkout.RunAsync("./run");

        Assert.True(run.StandardOutput == "v4.2.0\n", run.StandardError);
    }

    [Fact]
    public async Task Micromamba_is_used_where_it_is_installed()
    {
        _checkout.Write("packaged", "echo v4.2.0+conda");
        _checkout.Write("path/micromamba", "mkdir -p \"$4/bin\"; cp packaged \"$4/bin/helm\"");

        Assert.Equal("v4.2.0+conda\n", (await _checkout.RunAsync("./run")).StandardOutput);
    }

    [Theory]
    [Trait("Needs", "curl")]
    [InlineData("", "damaged", "does not match the checksum")]
    [InlineData(".sha256", "<html>", "has no checksum of")]
    [InlineData("", null, "could not download")]
    [InlineData(".sha256", null, "could not download")]
    public async Task A_download_that_is_not_verified_leaves_nothing(string suffix, string? content, string error)
    {
        _checkout.Install("curl");
        var path = PublishHelm("amd64") + suffix;
        _published.Remove(path);
        if (content is not null)
        {
            Publish(path, content);
        }

        var run = await _checkout.RunAsync("./run");

        Assert.Equal(1, run.ExitCode);
        Assert.Matches($"(?s){error}.*put helm 3.14 or later on the PATH", run.StandardError);
        AssertNothingIsLeft();
    }

    [Fact]
    public async Task An_interrupted_download_leaves_nothing()
    {
        _checkout.Write("path/curl", "until [ $1 = --output ]; do shift; done; echo half >\"$2\"; kill $PPID");

        Assert.Equal(143, (await _checkout.RunAsync("./run")).ExitCode);
        AssertNothingIsLeft();
    }

    [Fact]
    [Trait("Needs", "curl")]
    public async Task A_checksum_is_found_among_those_of_other_files()
    {
        const string Release = "/github.com/siderolabs/talos/releases/download/v1.12.6";
        _checkout.Install("curl");
        Publish($"{Release}/talosctl-linux-amd64", "#!/bin/sh\necho v1.12.6");
        var sum = Sum(_published.Values.Single());
        Publish($"{Release}/sha256sum.txt", $"{Sum([])}  talosctl-linux-amd64.bundle\n{sum}  talosctl-linux-amd64\n");

        var run = await _checkout.RunAsync("bash", "-ec", ". .ci/prepare.sh; require talosctl; \"$SLIPWAY_TALOSCTL\"");

        Assert.Equal("v1.12.6\n", run.StandardOutput);
    }

    [Fact]
    public async Task A_helm_that_the_user_names_is_never_replaced()
    {
        _checkout.Write("path/helm", "echo v4.2.0");
        _checkout.Write("old", "echo v3.1.0");

        var run = await _checkout.RunAsync("SLIPWAY_HELM=old", "./run");

        Assert.Equal(1, run.ExitCode);
        Assert.StartsWith("error: SLIPWAY_HELM=old is version 3.1.0", run.StandardError, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("./run")]
    [InlineData("./test")]
    public async Task On_macOS_a_script_says_at_once_what_works_there(string script)
    {
        _checkout.SetSystem("Darwin", "arm64");
        File.Delete(_checkout["path/dotnet"]);

        var run = await _checkout.RunAsync(script);

        Assert.Equal(1, run.ExitCode);
        Assert.Matches($"(?s)^error: {script} needs Linux.*on macOS", run.StandardError);
    }

    [Theory]
    [InlineData("./run", "tar")]
    [InlineData("./test", "flock")]
    public async Task A_missing_program_of_the_base_system_is_named(string script, string program)
    {
        File.Delete(_checkout[$"path/{program}"]);

        Assert.Contains($"error: {program} is missing", (await _checkout.RunAsync(script)).StandardError, StringComparison.Ordinal);
    }

    public async ValueTask DisposeAsync()
    {
        await _mirror.DisposeAsync();
        _checkout.Dispose();
    }

    private static string Sum(byte[] content) => Convert.ToHexStringLower(SHA256.HashData(content));

    private void AssertNothingIsLeft() =>
        Assert.Equal([_checkout[".tools/bin"]], Directory.GetFileSystemEntries(_checkout[".tools"], "*", SearchOption.AllDirectories));

    private void Publish(string path, string text) => _published[path] = Encoding.UTF8.GetBytes(text);

    private string PublishHelm(string arch)
    {
        using var archive = new MemoryStream();
        using (var tar = new TarWriter(new GZipStream(archive, CompressionLevel.Fastest)))
        {
            tar.WriteEntry(_checkout.Write("released", "echo v4.2.0"), $"linux-{arch}/helm");
        }

        var path = $"/get.helm.sh/helm-v4.2.0-linux-{arch}.tar.gz";
        _published[path] = archive.ToArray();
        Publish($"{path}.sha256", Sum(_published[path]));
        return path;
    }
}
