using System.Net;
using Microsoft.Extensions.Time.Testing;
using Slipway.Core.Refusals;
using Slipway.Core.Spec;
using Slipway.Core.Spec.Drafting;
using Slipway.MachineConfig.Versions;
using Slipway.Rehearsal;
using Slipway.Testing.Simulation.Commands;

namespace Slipway.Integration.Tests.Core.Spec;

/// <summary>Which patches 'init' writes, with a server on loopback in the place of the registries.</summary>
public sealed class InitVersionsTests
{
    private static readonly ReleaseVersion s_runs = new(1, 13, 2);
    private static readonly ReleaseVersion s_talos = DraftVersions.ChooseTalos(s_runs);
    private static readonly ReleaseVersion s_kubernetes = DraftVersions.ChooseKubernetes(s_talos);
    private static readonly ReleaseVersion s_cilium = DraftVersions.ChooseCilium(s_kubernetes);

    [Fact]
    public async Task It_takes_the_newest_patch_that_the_registry_has_except_for_a_version_that_was_named()
    {
        string[] there =
        [
            .. Enumerable.Range(0, 3).Select(more => $"/v2/siderolabs/imager/manifests/{Later(s_talos, more)}"),
            .. Enumerable.Range(0, 2).Select(more => $"/v2/siderolabs/kubelet/manifests/{Later(s_kubernetes, more)}"),
            .. Enumerable.Range(0, 4).Select(more => $"/v2/cilium/charts/cilium/manifests/{$"{Later(s_cilium, more)}"[1..]}"),
        ];
        await using var registry = Serve(path => there.Contains(path) ? HttpStatusCode.OK : HttpStatusCode.NotFound);

        var (spec, said) = await InitAsync("--registry", registry.Address.Authority);
        var (named, _) = await InitAsync("--registry", registry.Address.Authority, "--talos-version", $"{s_talos}");

        Assert.Equal((Later(s_talos, 2), Later(s_kubernetes, 1), Later(s_cilium, 3)), (spec.Talos, spec.Kubernetes, spec.Cilium.Version));
        Assert.DoesNotContain("newer patch releases", said, StringComparison.Ordinal);
        Assert.Equal((s_talos, spec.Kubernetes), (named.Talos, named.Kubernetes));
    }

    [Theory]
    [InlineData(HttpStatusCode.TooManyRequests, "", "returned status 429")]
    [InlineData(HttpStatusCode.OK, "", "claims to have every tag")]
    [InlineData(HttpStatusCode.OK, "--offline", "no registry was queried")]
    public async Task Without_an_answer_it_takes_the_table_and_says_how_old_that_is(HttpStatusCode status, string flag, string reason)
    {
        await using var registry = Serve(_ => status);

        var (spec, said) = await InitAsync(["--registry", registry.Address.Authority, .. flag.Length > 0 ? [flag] : Array.Empty<string>()]);

        Assert.Equal((s_talos, s_kubernetes, s_cilium), (spec.Talos, spec.Kubernetes, spec.Cilium.Version));
        Assert.Matches($@"there may be newer patch releases.*\(40 days old\), and .*{reason}", said);
    }

    [Fact]
    public async Task Where_the_registry_lacks_the_known_patch_it_takes_one_that_is_there()
    {
        ReleaseVersion[] there = [Later(s_talos, -3), Later(s_talos, -2), Later(s_kubernetes, 2), s_cilium];
        await using var registry = Serve(path => there.Contains(Tag(path)) ? HttpStatusCode.OK : HttpStatusCode.NotFound);

        var (spec, said) = await InitAsync("--registry", registry.Address.Authority);

        Assert.Equal((there[1], there[2], there[3]), (spec.Talos, spec.Kubernetes, spec.Cilium.Version));
        Assert.Contains($"has no Talos {s_talos}", said, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(HttpStatusCode.NotFound)]
    [InlineData(HttpStatusCode.TooManyRequests)]
    public async Task A_denied_version_is_not_written_when_no_other_is_found(HttpStatusCode others)
    {
        await using var registry = Serve(path => Tag(path) == s_talos ? HttpStatusCode.NotFound : others);

        var run = await RunAsync("--registry", registry.Address.Authority);

        Assert.NotEqual(0, run.ExitCode);
        Assert.Empty(run.Out);
        Assert.Contains("add --offline", run.Error, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("v1.15.0", "", "config schema of Talos 1.14")]
    [InlineData("v1.15.0", "--cilium-version 1.16", "Cilium 1.16 may not start on Linux 7.3")]
    [InlineData("v1.14.0", "--cilium-version 1.16", "1.32 is the closest")]
    [InlineData("v1.12.3", "--talos-version v1.12.3", "Cilium v1.17.")]
    public async Task The_drafted_versions_are_accepted_by_up_and_not_reported_to_fail(string booted, string flags, string message)
    {
        var run = await RunAsync(ReleaseVersion.Parse(booted), flags.Split(' ', StringSplitOptions.RemoveEmptyEntries));

        var spec = SpecReader.Read("cluster.yaml", run.Out).Spec!;
        Assert.Empty(NewerVersions.Find(spec));
        Assert.Null(DraftVersions.FindFailure(spec.Talos, spec.Cilium.Version));
        Assert.Contains(message, run.Error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_Talos_minor_after_the_last_known_one_is_allowed_in_the_spec_with_a_warning()
    {
        var run = await RunAsync(new ReleaseVersion(1, VersionTable.Known.Talos.Last.Line.Minor + 1, 0), []);

        Assert.Empty(NewerVersions.Find(SpecReader.Read("cluster.yaml", run.Out).Spec!));
        Assert.Contains("allowNewerVersions", run.Error, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("v1.13.2", "--talos-version v1.99.0", "does not support Talos v1.99.0")]
    [InlineData("v1.13.2", "--talos-version v1.9.5", "does not support Talos v1.9.5")]
    [InlineData("v1.13.2", "--kubernetes-version v1.99.0", "does not support Kubernetes v1.99.0")]
    [InlineData("v1.14.0", "--talos-version v1.13.9 --kubernetes-version v1.31.14", "from an image of Talos 1.13")]
    [InlineData("v1.15.0", "--cilium-version 1.20.1", "use Cilium 1.20.2 or later")]
    public async Task Versions_that_cannot_work_print_no_spec(string booted, string flags, string message)
    {
        var run = await RunAsync(ReleaseVersion.Parse(booted), flags.Split(' '));

        Assert.Equal(3, run.ExitCode);
        Assert.Empty(run.Out);
        Assert.Contains(message, run.Error, StringComparison.Ordinal);
    }

    private static ReleaseVersion Tag(string path) => ReleaseVersion.Parse(path.Split('/')[^1]);

    private static ReleaseVersion Later(ReleaseVersion version, int patches) => version with { Patch = version.Patch + patches };

    private static LoopbackServer Serve(Func<string, HttpStatusCode> answer) =>
        new(call =>
        {
            (call.Response.StatusCode, call.Response.ContentLength64) = ((int)answer(call.Request.Url!.AbsolutePath), 0);
            return Task.CompletedTask;
        });

    private static async Task<(ClusterSpec Spec, string Said)> InitAsync(params string[] more)
    {
        var run = await RunAsync(more);
        Assert.True(run.ExitCode == 0, run.Error);
        return (SpecReader.Read("cluster.yaml", run.Out).Spec!, run.Error);
    }

    private static Task<CliRun> RunAsync(params string[] more) => RunAsync(s_runs, more);

    private static async Task<CliRun> RunAsync(ReleaseVersion booted, string[] more)
    {
        using var clock = VirtualClock.Leaping();
        var options = new RehearsalOptions
        {
            ControlPlanes = 1,
            Workers = 0,
            Talos = booted,
            Kubernetes = s_kubernetes,
            Time = clock,
        };
        await using var host = await RehearsalHost.StartAsync(options, TestContext.Current.CancellationToken);
        var time = new FakeTimeProvider(new DateTimeOffset(VersionTable.Known.Date.AddDays(40), default, TimeSpan.Zero));

        return await CliRun.At(time, Path.GetTempPath(), ["init", "--nodes", $"{host.Nodes[0].Address}", .. more]);
    }
}
