using System.Net;
using System.Text;
using Slipway.Agent.Configuration;
using Slipway.Agent.Filtering;
using Slipway.Cli;
using Slipway.Cli.Commands.Importing;
using Slipway.Core.Cilium;
using Slipway.Core.Failures;
using Slipway.Core.Layouts;
using Slipway.Core.Observing;
using Slipway.Core.Spec;
using Slipway.Kubernetes;
using Slipway.Kubernetes.Helm;
using Slipway.MachineConfig;
using Slipway.MachineConfig.Diagnostics;
using Slipway.MachineConfig.Yaml;
using Slipway.Talos.Adapters;
using Slipway.Testing.Simulation.Commands;
using Slipway.Testing.Specs;

namespace Slipway.Repository.Tests.Docs;

/// <summary>Input just past the limits of docs/reference/limits.md. Those that need a server or an image are tested beside it.</summary>
public sealed class LimitTests : IDisposable
{
    private readonly ScratchFolder _folder = new();

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData("a: &a LONG\nb: [*a, *a]", 0)]
    [InlineData("a: &a LONG\nb: [*a, *a, *a]", 1)]
    [InlineData("a: &a {LONG: 1}\nb: &b [*a]\nc: [*b, *b]", 1)]
    public void An_alias_counts_with_its_characters(string text, int errors)
    {
        var findings = new List<Diagnostic>();

        YamlText.Load("f", text.Replace("LONG", new string('x', 250), StringComparison.Ordinal), findings, new() { Characters = 1000 });

        Assert.Equal(
            Enumerable.Repeat("more than 1,000 characters when aliases are followed", errors),
            findings.Select(finding => finding.Message)
        );
    }

    [Fact]
    public void A_patch_with_too_many_characters()
    {
        var patch = $"machine: {{certSANs: [&a {new string('x', 32 * 1024)}{Repeat(",*a", 1024)}]}}";

        var result = ConfigPatcher.Apply("config", "version: v1alpha1\nmachine: {type: worker}\n", [new("p.yaml", patch)]);

        AssertSays("more than 33,554,432 characters", result.Findings);
    }

    [Theory]
    [InlineData("characters", "at most 8,388,608")]
    [InlineData("values", "more than 250,000 values")]
    [InlineData("levels", "more than 100 levels")]
    [InlineData("nodes", "at most 5000")]
    [InlineData("text", "secrets")]
    public void A_spec_with_too_many(string what, string words)
    {
        var more = what switch
        {
            "characters" => new string('#', (8 << 20) - GoodSpecs.Minimal.Length),
            "values" => $"a: [&a [{Repeat("1,", 499)}]{Repeat(",*a", 499)}]",
            "levels" => $"a: {Repeat("[", 100)}{Repeat("]", 100)}",
            "nodes" => $"  - &a {{}}\n{Repeat("  - *a\n", 4999)}",
            _ => $"secrets: {new string('x', 4097)}",
        };

        AssertSays(words, SpecReader.Read("cluster.yaml", $"{GoodSpecs.Minimal}\n{more}").Findings);
    }

    [Fact]
    public void Too_many_values_for_Cilium()
    {
        var findings = new List<Diagnostic>();

        YamlValues.Read("values", $"a: [&a [{Repeat("1,", 999)}]{Repeat(",*a", 99)}]", 0, findings);

        AssertSays("more than 100,000 values", findings);
    }

    [Fact]
    public void Too_many_addresses_with_stake()
    {
        var findings = new List<Diagnostic>();
        var entries = Enumerable.Range(0, 20_001).Select(i => $"\"198.18.{i / 250}.{(i % 250) + 1}\": 1");

        Assert.Null(StakeList.Read(new("stake.json", $"{{{string.Join(',', entries)}}}"), FilterMode.Observe, findings));
        AssertSays("20001 addresses", findings);
    }

    [Theory]
    [InlineData("validate -f FILE", (64 << 20) + 1, "is larger than 65,536 KiB")]
    [InlineData("xdp explain @FILE", 65_551, "a frame of 65,551 bytes")]
    [InlineData("logs kubelet --tail 100001", 0, "from 0 to 100000")]
    [InlineData("status --request-timeout 61m", 0, "61m")]
    [InlineData("discover 192.0.0.0-192.0.4.0", 0, "at most 1024")]
    public async Task A_command_line_with_too_much(string line, int bytes, string words)
    {
        var run = await CliRun.StartAsync(line.Replace("FILE", Zeros(bytes), StringComparison.Ordinal).Split(' '));

        Assert.Equal(ExitCodes.BadInput, run.ExitCode);
        Assert.Contains(words, run.Error.ReplaceLineEndings(" "), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Too_much_on_standard_input()
    {
        var input = new string('#', (64 << 20) + 1);

        var run = await CliRun.StartAsync(new Dictionary<string, string>(), _folder.Path, input, "validate", "-f", "-");

        Assert.Contains("standard input is too long", run.Error, StringComparison.Ordinal);
    }

    [Fact]
    public void An_import_leaves_the_rest_of_a_folder_unread()
    {
        for (var i = 0; i < 10_001; i++)
        {
            File.OpenHandle(_folder[$"{i}.yaml"], FileMode.CreateNew, FileAccess.Write).Dispose();
        }

        Assert.Equal(10_000, new ToolFolder(_folder.Path, _ => null).Files(".").Count);
    }

    [Fact]
    public async Task A_chart_that_is_too_large()
    {
        var chart = new ChartSource(ChartSourceKind.Archive, Zeros((32 << 20) + 1)) { Digest = $"sha256:{new string('0', 64)}" };
        var pinned = new PinnedChart(new HelmProcess("false", _folder.Path, TimeProvider.System), _folder.Path);

        var error = await Assert.ThrowsAsync<SlipwayException>(() => pinned.FetchAsync(chart, "1.18.4", Cancel));

        Assert.Equal((FailureReason.BadInput, "a chart archive (.tgz), of at most 32 MiB"), (error.Reason, error.Expected));
    }

    [Fact]
    public async Task A_line_of_a_log_is_cut_off()
    {
        ReadOnlyMemory<byte>[] log = [Encoding.UTF8.GetBytes($"{new string('x', 65_537)}\nnext")];

        var lines = await TextLines.ReadAsync(log.ToAsyncEnumerable(), Cancel).ToListAsync(Cancel);

        Assert.Equal([65_536, 4], lines.Select(line => line.Length));
    }

    [Fact]
    public void A_release_with_too_many_objects()
    {
        var manifest = new Sensitive(Repeat("---\n{apiVersion: v1, kind: ConfigMap, metadata: {name: a}}\n", 301));
        var release = new ReleaseObservation("cilium", "kube-system", 1, "deployed", "cilium-1.18.4", []) { Manifest = manifest };

        Assert.EndsWith("has more than 300 objects", ReleaseManifest.Read(release).Problem, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_program_that_prints_too_much_is_stopped()
    {
        var stops = 0;
        await using var printed = File.OpenRead(Zeros((16 << 20) + 1));

        await new ProgramOutput(_ => { }, () => stops++).Pipe.CopyFromAsync(printed, Cancel);

        Assert.Equal(1, stops);
    }

    [Fact]
    public void The_agent_takes_no_further_networks_and_addresses()
    {
        var json = $"{{\"known\": [{Repeat("\"192.0.2.0/24\",", 4096)}\"192.0.2.0/24\"]}}";
        List<IPAddress> own = [.. Enumerable.Range(1, 9).Select(i => IPAddress.Parse($"192.0.2.{i}")), IPAddress.Parse("2001:db8::1")];

        Assert.Contains(ConfigReader.Read(Encoding.UTF8.GetBytes(json)).Findings, found => found.Message == "the list has 4097 entries");
        Assert.Equal([.. own[..8], own[9]], FilterPlan.OwnAddressesOf(AgentConfig.Default, own));
    }

    /// <summary>A sparse file.</summary>
    private string Zeros(int bytes)
    {
        using var file = File.Create(_folder["zeros"]);
        file.SetLength(bytes);
        return file.Name;
    }

    private static string Repeat(string text, int times) => string.Concat(Enumerable.Repeat(text, times));

    private static void AssertSays(string words, IEnumerable<Diagnostic> findings) =>
        Assert.Contains(findings, finding =>
            finding.Severity == Severity.Error && finding.ToString().Contains(words, StringComparison.Ordinal)
        );
}
