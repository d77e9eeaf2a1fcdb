using System.Globalization;
using System.Security.Cryptography;
using System.Text.Json.Nodes;
using Microsoft.Extensions.Time.Testing;
using Slipway.Core.Refusals;
using Slipway.Core.Spec;
using Slipway.MachineConfig.Versions;
using Slipway.Talos.Pki;
using Slipway.Testing.Clusters;
using Slipway.Testing.Simulation.Commands;

namespace Slipway.Integration.Tests.Core.Spec;

/// <summary>Versions that are dead, known to fail, or newer than the table.</summary>
public sealed class SpecVersionsTests
{
    private static readonly VersionTable s_table = VersionTable.Known;

    [Fact]
    public async Task Dead_versions_are_valid_with_a_warning_for_each()
    {
        var run = await RunAsync(Spec("v1.10.0", "v1.30.0", "1.16.19"), "2026-12-27", "validate");

        Assert.Equal(0, run.ExitCode);
        Assert.Matches(@"cluster.yaml:3:\d+: warning: talos.version: Talos 1.10 no longer gets fixes", run.Error);
        Assert.Matches(@":4:\d+: warning: kubernetes.version: Kubernetes 1.30 no longer gets fixes: .* 2025-07-15", run.Error);
        Assert.Matches(@":5:\d+: warning: cilium.version: Cilium 1.16 no longer gets fixes", run.Error);
    }

    [Theory]
    [InlineData("2027-02-28", "validate", false)]
    [InlineData("2027-03-01", "validate", true)]
    [InlineData("2027-03-01", "talosconfig", false)]
    public async Task A_line_ends_by_the_clock_and_only_commands_that_advise_say_so(string day, string command, bool isSaid)
    {
        var run = await RunAsync(Spec("v1.13.9", "v1.35.9", "1.19.6"), day, command);

        Assert.Equal((0, isSaid), (run.ExitCode, run.Error.Contains("Kubernetes 1.35 no longer gets fixes", StringComparison.Ordinal)));
    }

    [Theory]
    [InlineData("v1.12.2", "", "talos.version")]
    [InlineData("v1.12.11", ", talos: {version: v1.12.3}", "nodes[0].talos.version")]
    [InlineData("v1.12.11", "", null)]
    public void A_Talos_that_is_reported_to_fail_with_this_Cilium_draws_a_warning_that_names_the_fix(string talos, string own, string? key)
    {
        var read = SpecReader.Read("cluster.yaml", Spec(talos, "v1.34.3", "1.19.6", own));

        var found = read.Findings.Where(finding => finding.Message.Contains("reported to fail", StringComparison.Ordinal)).ToList();
        Assert.NotNull(read.Spec);
        Assert.Equal(key, found.SingleOrDefault()?.Path);
        Assert.All(found, finding =>
            Assert.StartsWith("use Talos 1.12.5 or later (cilium/cilium#", finding.Hint, StringComparison.Ordinal)
        );
    }

    [Theory]
    [InlineData("v1.99.0", "v1.35.9", "1.19.6", "Talos v1.99.0")]
    [InlineData("v2.0.0", "v1.35.9", "1.19.6", "Talos v2.0.0")]
    [InlineData("v1.13.9", "v1.99.0", "1.19.6", "Kubernetes v1.99.0")]
    [InlineData("v1.14.9", "v1.99.0", "1.19.6", "Kubernetes v1.99.0")]
    [InlineData("v1.13.9", "v1.35.9", "1.99.0", "Cilium v1.99.0")]
    public async Task A_newer_version_gets_a_warning_and_stops_no_command_that_reads(
        string talos,
        string kubernetes,
        string cilium,
        string named
    )
    {
        var run = await RunAsync(Spec(talos, kubernetes, cilium), "2026-12-27", "talosconfig");
        var validated = await RunAsync(Spec(talos, kubernetes, cilium), "2026-12-27", "validate");

        Assert.True(run.ExitCode == 0, run.Error);
        Assert.Contains($"{named} is newer than this Slipway knows", validated.Error, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("v1.99.0", 0)]
    [InlineData("v1.14.9", 3)]
    public async Task An_older_installer_stops_no_command_that_reads_while_the_version_itself_is_refused(string talos, int exitCode)
    {
        var spec = Spec(talos, "v1.35.9", "1.19.6", ", talos: {installer: 'registry.example/installer:v1.13.9'}");

        Assert.Equal(exitCode, (await RunAsync(spec, "2026-12-27", "talosconfig")).ExitCode);
    }

    [Theory]
    [InlineData(1, false, "set 'allowNewerVersions: true'")]
    [InlineData(1, true, null)]
    [InlineData(2, true, "update Slipway, or correct")]
    public void A_run_takes_only_the_next_minor_and_only_with_the_key(int ahead, bool isAllowed, string? hint)
    {
        var sample = Sample.Desired();
        var spec = sample.Spec with { AllowsNewerVersions = isAllowed };
        ClusterSpec[] newer =
        [
            spec with
            {
                Talos = After(s_table.Talos, ahead),
            },
            spec with
            {
                Nodes = [.. spec.Nodes.SkipLast(1), spec.Nodes[^1] with { Talos = After(s_table.Talos, ahead) }],
            },
            spec with
            {
                Cilium = spec.Cilium with { Version = After(s_table.Cilium, ahead) },
            },
        ];

        Assert.All(newer, one =>
        {
            var refusal = ChangeRefusals.Find(sample with { Spec = one }, Sample.Blank(sample)).SingleOrDefault();
            Assert.Equal(hint is null, refusal is null);
            Assert.Contains(hint ?? "", refusal?.Hint ?? "", StringComparison.Ordinal);
        });
    }

    [Fact]
    public void The_key_gives_no_known_Talos_a_Kubernetes_that_it_does_not_take()
    {
        var spec = Sample.Desired().Spec with { AllowsNewerVersions = true, Kubernetes = After(s_table.Kubernetes, 1) };

        Assert.StartsWith("Talos 1.13 does not support", Assert.Single(NewerVersions.Find(spec)).Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Versions_names_what_has_ended_the_next_step_and_the_age_of_the_table()
    {
        var day = VersionTable.Format(s_table.Date.AddDays(10));

        var run = await RunAsync(Spec("v1.10.9", "v1.30.0", "1.16.19"), day, "versions", "--offline");

        Assert.Equal(0, run.ExitCode);
        Assert.Matches(@"\nKubernetes +- +v1.30.0 +v1.30.14 +1\.\d+ to 1\.\d+ +ended 2025-07-15\n", run.Out);
        Assert.Contains("Next step: set kubernetes.version to v1.30.14, then run 'slipway up'.", run.Out, StringComparison.Ordinal);
        Assert.Contains("(10 days old)", run.Out, StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_known_versions_come_with_their_sources()
    {
        var run = await RunAsync("not a spec", "2026-12-27", "versions", "--known", "-o", "json");

        var release = JsonNode.Parse(run.Out)!["releases"]!
            .AsArray()
            .Single(row => $"{row!["product"]} {row["line"]}" == "Kubernetes 1.30")!;
        Assert.Equal(("2025-07-15", "kubernetes.io/releases/1.30"), ((string?)release["endOfLife"], (string?)release["source"]));
    }

    private static ReleaseVersion After(KnownProduct product, int minors) =>
        new(product.Last.Line.Major, product.Last.Line.Minor + minors, 0);

    private static string Spec(string talos, string kubernetes, string cilium, string own = "") =>
        $$"""
            name: lab
            endpoint: https://10.0.0.11:6443
            talos: {version: {{talos}}}
            kubernetes: {version: {{kubernetes}}}
            cilium: {version: {{cilium}}, masquerade: ebpf}
            network: {operatorCIDRs: [10.0.0.0/24]}
            nodes:
              - {name: cp1, address: 10.0.0.11, role: controlplane, install: {serial: A}{{own}}}
            """;

    private static async Task<CliRun> RunAsync(string spec, string day, params string[] args)
    {
        var time = new FakeTimeProvider(DateTimeOffset.Parse($"{day}T12:00:00Z", CultureInfo.InvariantCulture));
        using var random = RandomNumberGenerator.Create();
        var secrets = SecretsFactory.Create(new ReleaseVersion(1, 13, 0), time.GetUtcNow(), random, SecretsOptions.ThrowAway);
        using var folder = new CommandFolder(spec, secrets);
        return await CliRun.At(time, folder.Path, args);
    }
}
