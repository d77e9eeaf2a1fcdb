using System.Net;
using System.Security.Cryptography;
using Microsoft.Extensions.Time.Testing;
using Slipway.Core.Failures;
using Slipway.Core.Files;
using Slipway.Core.Ports;
using Slipway.Core.Spec;
using Slipway.Integration.Tests.Pitfalls;
using Slipway.Kubernetes.Helm;
using Slipway.MachineConfig;
using Slipway.Testing.Credentials;

namespace Slipway.Integration.Tests.Kubernetes.Helm;

/// <summary>What helm might do to us, played by small shell scripts.</summary>
public sealed class HelmProcessTests : IDisposable
{
    private static CancellationToken Token => TestContext.Current.CancellationToken;

    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("slipway-helm-");

    private readonly KubernetesTestPki _pki = new();

    [Fact]
    public async Task Cancelling_interrupts_helm_and_lets_it_write_its_release_down()
    {
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(Token);
        var marker = Path.Combine(_folder.FullName, "said-bye");
        // A shell cannot trap what was ignored when it started, as SIGINT is in everything that nohup started.
        var helm = Script(
            $"exec env --default-signal=INT sh -c \"trap 'touch {marker}; exit 1' INT; echo started; while :; do sleep 0.02; done\""
        );

        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => helm.UpgradeAsync(Target(), Upgrade(_ => stop.Cancel()), stop.Token));

        Assert.True(File.Exists(marker));
    }

    [Fact]
    public async Task Helm_does_not_depend_on_the_users_working_folder()
    {
        var lines = new List<string>();

        await Script("pwd -P").UpgradeAsync(Target(), Upgrade(lines.Add), Token);

        Assert.Equal(["/"], lines);
    }

    [Fact]
    public async Task A_helm_that_hangs_is_stopped_and_named()
    {
        var time = new FakeTimeProvider();
        var helm = Script("echo started >&2; exec sleep 600", time);

        var error = await Assert.ThrowsAsync<SlipwayException>(() =>
            helm.UpgradeAsync(Target(), Upgrade(_ => time.Advance(TimeSpan.FromHours(1))), Token)
        );

        Assert.Equal(FailureReason.TimedOut, error.Reason);
        Assert.Equal("started", error.Found);
    }

    [Fact]
    public async Task The_last_output_of_a_helm_that_hangs_is_masked()
    {
        var time = new FakeTimeProvider();
        var helm = Script("echo Bearer hunter >&2; exec sleep 600", time);

        var error = await Assert.ThrowsAsync<SlipwayException>(() =>
            helm.UpgradeAsync(Target(), Upgrade(_ => time.Advance(TimeSpan.FromHours(1))), Token)
        );

        Assert.Equal("Bearer ***", error.Found);
    }

    [Fact]
    public async Task A_failed_rendering_does_not_quote_a_secret_value()
    {
        var helm = Script("cat >&2; exit 1");
        var chart = new ChartSource(ChartSourceKind.Oci, "oci://example.org/cilium");
        var rendering = new HelmRendering("cilium", "kube-system", chart, "v1.16.19", "v1.34.1", new Sensitive("login: Wq7hunter"));

        var error = await Assert.ThrowsAsync<SlipwayException>(() => helm.RenderAsync(rendering, Token));

        Assert.EndsWith("login: ***", error.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(null, "has version 1.0.0")]
    [InlineData("sha256:00", "v1.16.19 does not match")]
    public async Task A_wrong_chart_is_refused_without_its_password_even_if_it_is_cached(string? digest, string refusal)
    {
        var helm = Script("""for last; do :; done; [ "$1" = pull ] && touch "$last/cilium.tgz"; echo 'version: 1.0.0'""");
        Slipway.Core.Files.PrivateFiles.Write(Path.Combine(_folder.FullName, "work/charts/00.tgz"), "changed since it was fetched");
        var chart = new ChartSource(ChartSourceKind.Oci, "oci://me:hunter@example.org/cilium") { Digest = digest };

        var error = await Assert.ThrowsAsync<SlipwayException>(() => helm.CheckChartAsync(chart, "v1.16.19", Token));

        Assert.StartsWith($"the chart oci://***@example.org/cilium {refusal}", error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_kubeconfigs_secrets_never_reach_an_error_or_a_line()
    {
        var target = Target();
        var kubeconfig = target.Access.ToKubeconfig().Reveal();
        var key = kubeconfig.Split('\n').First(line => line.Contains("client-key-data", StringComparison.Ordinal)).Split(": ")[1].Trim();
        var lines = new List<string>();
        var helm = Script(
            "for last; do :; done; cat \"$last\" >&2; echo 'Authorization: Bearer abc.def.ghi'; echo 'https://me:hunter2@charts/' "
                + ">&2; exit 1"
        );

        var error = await Assert.ThrowsAsync<SlipwayException>(() => helm.UpgradeAsync(target, Upgrade(lines.Add), Token));

        var all = string.Join('\n', [.. lines, error.ToString()]);
        Assert.Contains("current-context", all, StringComparison.Ordinal);
        foreach (var secret in (string[])[key, "abc.def.ghi", "hunter2"])
        {
            Assert.DoesNotContain(secret, all, StringComparison.Ordinal);
        }
    }

    [Fact]
    public async Task A_value_that_a_diff_would_mask_is_masked_where_helm_quotes_it()
    {
        var upgrade = Upgrade(_ => { }) with { Values = new Sensitive("etcd: {note: hunter2-hunter2, replicas: 3}") };
        var helm = Script("echo 'Error: values do not meet the schema: at /etcd/note: hunter2-hunter2 is no number' >&2; exit 1");

        var error = await Assert.ThrowsAsync<SlipwayException>(() => helm.UpgradeAsync(Target(), upgrade, Token));

        Assert.Contains("at /etcd/note: *** is no number", error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task No_kubeconfig_stays_behind_not_even_that_of_a_run_that_was_killed()
    {
        var work = Directory.CreateDirectory(Path.Combine(_folder.FullName, "work"));
        await File.WriteAllTextAsync(Path.Combine(work.FullName, "kubeconfig1"), "of a run that was killed", Token);
        using var running = TemporarySecretFile.Create(work.FullName, "kubeconfig", new Sensitive("of a run that is alive"));

        await Script("for last; do :; done; test -s \"$last\"").RollbackAsync(Target(), 1, Token);
        await Assert.ThrowsAsync<SlipwayException>(() => Script("exit 1").RollbackAsync(Target(), 1, Token));

        Assert.Equal([running.Path], Directory.GetFiles(work.FullName, "kubeconfig*"));
        Assert.Equal(2, (await File.ReadAllLinesAsync(Path.Combine(work.FullName, ".gitignore"), Token)).Length);
    }

    [Fact]
    public async Task A_helm_that_outlives_its_run_keeps_its_kubeconfig()
    {
        Assert.SkipUnless(OperatingSystem.IsLinux(), "only Linux lists the open files of a process in /proc");
        var lines = new List<string>();

        await Script("for last; do :; done; readlink /proc/$$/fd/* | grep -cxF \"$last\"")
            .UpgradeAsync(Target(), Upgrade(lines.Add), Token);

        Assert.Equal(["1"], lines);
    }

    [Fact, Pitfall(8)]
    public async Task Pitfall_8_helm_gets_a_kubeconfig_of_our_own_making_whatever_lies_in_its_place()
    {
        var (target, work) = (Target(), Directory.CreateDirectory(Path.Combine(_folder.FullName, "work")));
        await File.WriteAllTextAsync(
            Path.Combine(work.FullName, "kubeconfig"),
            "users: [{name: a, user: {!!binary ZXhlYw==: {command: touch}}}]",
            Token
        );
        var lines = new List<string>();

        await Script("for last; do :; done; cat \"$last\"; stat -c %a \"$last\"").UpgradeAsync(target, Upgrade(lines.Add), Token);

        Assert.Contains($"    server: {target.Access.Server}", lines);
        Assert.Equal("600", lines[^1]);
        Assert.DoesNotContain(lines, line => line.Contains("binary", StringComparison.Ordinal));
    }

    [Fact]
    public async Task All_of_stderr_is_shown_because_helm_tells_the_reason_before_its_last_line()
    {
        var helm = Script("echo 'the real reason' >&2; echo 'Error: UPGRADE FAILED' >&2; exit 1");

        var error = await Assert.ThrowsAsync<SlipwayException>(() => helm.UpgradeAsync(Target(), Upgrade(_ => { }), Token));

        Assert.Equal(FailureReason.Helm, error.Reason);
        Assert.Contains("the real reason\nError: UPGRADE FAILED", error.Message.ReplaceLineEndings("\n"), StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_users_own_helm_settings_have_no_say()
    {
        var helm = Script("echo \"$HELM_CACHE_HOME|$HOME\"; env | grep -c '^HELM_DRIVER=' ; exit 0");
        var lines = new List<string>();

        await helm.UpgradeAsync(Target(), Upgrade(lines.Add), Token);

        Assert.Equal([$"{_folder.FullName}/work/helm/cache|{_folder.FullName}/work/helm", "0"], lines);
    }

    [Theory]
    [InlineData("echo v3.13.3", "3.14 or later")]
    [InlineData("echo nonsense", null)]
    [InlineData("exit 3", null)]
    public async Task A_helm_too_old_or_no_helm_at_all_is_told(string script, string? expected)
    {
        var error = await Assert.ThrowsAsync<SlipwayException>(() => Script(script).VersionAsync(Token));

        Assert.Equal(FailureReason.Helm, error.Reason);
        Assert.Equal(expected is null, error.Expected is null);
    }

    [Fact]
    public async Task A_program_that_is_not_there_is_told()
    {
        var error = await Assert.ThrowsAsync<SlipwayException>(() =>
            new HelmCli("/nowhere/helm", Path.Combine(_folder.FullName, "work"), TimeProvider.System).VersionAsync(Token)
        );

        Assert.Equal(FailureReason.Helm, error.Reason);
        Assert.NotNull(error.Hint);
    }

    /// <summary>Each line is redacted. With one letter per line, that would take longer than helm's timeout on a busy machine.</summary>
    [Theory]
    [InlineData("exec yes $(printf %0200d 0)")]
    [InlineData("exec yes $(printf %0200d 0) >&2")]
    [InlineData("exec cat /dev/zero")]
    public async Task A_helm_that_never_stops_printing_is_ended(string script)
    {
        var error = await Assert.ThrowsAsync<SlipwayException>(() => Script(script).UpgradeAsync(Target(), Upgrade(_ => { }), Token));

        Assert.Equal(FailureReason.Helm, error.Reason);
        Assert.Contains("its output exceeded", error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_helm_that_fills_the_memory_is_ended()
    {
        var work = Path.Combine(_folder.FullName, "work");
        var helm = new HelmProcess("perl", work, TimeProvider.System, memory: 64 << 20);

        var error = await Assert.ThrowsAsync<SlipwayException>(() =>
            helm.RunAsync(["-e", "$x = 'x' x 200_000_000; sleep 600"], HelmSecrets.None, TimeSpan.FromMinutes(2), null, Token)
        );

        Assert.Equal(FailureReason.Helm, error.Reason);
        Assert.Contains("64 MiB of memory", error.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(ChartSourceKind.Oci)]
    [InlineData(ChartSourceKind.Archive)]
    public async Task A_pinned_chart_is_installed_from_the_very_file_that_was_compared(ChartSourceKind kind)
    {
        var archive = Touch(Path.Combine(_folder.FullName, "cilium.tgz"));
        await File.WriteAllTextAsync(archive, "the chart", Token);
        var log = Path.Combine(_folder.FullName, "log");
        var helm = Script(
            $$"""
            echo "$*" >> {{log}}
            case "$1" in
              pull) for last; do :; done; cp {{archive}} "$last/cilium-1.16.19.tgz";;
              show) echo 'version: 1.16.19';;
              upgrade) cat "$3";;
            esac
            """
        );
        var lines = new List<string>();
        var upgrade = Upgrade(lines.Add) with
        {
            Chart = new ChartSource(kind, kind == ChartSourceKind.Oci ? "oci://example.org/cilium" : archive)
            {
                Digest = $"sha256:{Convert.ToHexStringLower(SHA256.HashData("the chart"u8))}",
            },
        };

        await helm.UpgradeAsync(Target(), upgrade, Token);
        Assert.Equal(["the chart"], lines);

        await File.WriteAllTextAsync(archive, "another chart", Token);
        await helm.UpgradeAsync(Target(), upgrade, Token);
        Assert.Equal(["the chart", "the chart"], lines);

        var error = await Assert.ThrowsAsync<SlipwayException>(() =>
            helm.UpgradeAsync(Target(), upgrade with { Chart = upgrade.Chart with { Digest = $"sha256:{new string('0', 64)}" } }, Token)
        );
        Assert.Equal(FailureReason.Unsafe, error.Reason);
        Assert.Equal(2, (await File.ReadAllLinesAsync(log, Token)).Count(line => line.StartsWith("upgrade", StringComparison.Ordinal)));
    }

    [Fact]
    public void helm_is_found_by_variable_then_beside_our_program_then_on_the_path_and_never_in_a_folder_above()
    {
        var home = Directory.CreateDirectory(Path.Combine(_folder.FullName, "a", "b")).FullName;
        Touch(Path.Combine(Directory.CreateDirectory(Path.Combine(_folder.FullName, ".tools", "bin")).FullName, "helm"));
        Touch(Path.Combine(_folder.FullName, "a", "helm"));
        Assert.Equal(FailureReason.Helm, Assert.Throws<SlipwayException>(() => HelmLocator.Find(_ => null, home)).Reason);

        var onPath = Touch(Path.Combine(_folder.FullName, "helm"));
        Assert.Equal(onPath, HelmLocator.Find(name => name == "PATH" ? $"/nowhere:.:{_folder.FullName}" : null, home));
        var beside = Touch(Path.Combine(home, "helm"));
        Assert.Equal(beside, HelmLocator.Find(name => name == "PATH" ? _folder.FullName : null, home));
        Assert.Equal(onPath, HelmLocator.Find(name => name == "SLIPWAY_HELM" ? onPath : null, home));
        Assert.Equal(FailureReason.BadInput, Assert.Throws<SlipwayException>(() => HelmLocator.Find(_ => "/nowhere/helm", home)).Reason);
    }

    public void Dispose()
    {
        _pki.Dispose();
        _folder.Delete(recursive: true);
    }

    private HelmCli Script(string body, TimeProvider? time = null)
    {
        var path = Executables.Write(Path.Combine(_folder.FullName, "fake-helm"), $"#!/bin/sh\n{body}\n");
        return new HelmCli(path, Path.Combine(_folder.FullName, "work"), time ?? TimeProvider.System);
    }

    private HelmTarget Target() => new("cilium", "kube-system", _pki.Access(new IPEndPoint(IPAddress.Loopback, 1)));

    private static HelmUpgrade Upgrade(Action<string> line) =>
        new(
            new ChartSource(ChartSourceKind.Oci, "oci://example.org/cilium"),
            "v1.16.19",
            new Sensitive("{}"),
            TimeSpan.FromMinutes(1),
            line
        );

    private static string Touch(string path)
    {
        File.WriteAllText(path, "");
        return path;
    }
}
