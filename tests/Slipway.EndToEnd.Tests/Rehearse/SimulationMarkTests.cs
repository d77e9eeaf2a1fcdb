using System.Formats.Tar;
using System.IO.Compression;
using System.Text.Json.Nodes;
using Slipway.Core.Benchmarks.Effects;
using Slipway.Core.Journal;
using Slipway.Testing.Simulation.Commands;

namespace Slipway.EndToEnd.Tests.Rehearse;

/// <summary>Commands that are pointed at a kept rehearsal learn from its answers that it is simulated, and say so everywhere.</summary>
/// <remarks>The cluster is this class's own: after its benchmark, which measures nothing, 'verify' ends with 5 for everybody.</remarks>
public sealed class SimulationMarkTests(StandingCluster cluster) : IClassFixture<StandingCluster>
{
    private const string Mark = "Simulated cluster: these results say nothing about real machines.";

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData("status")]
    [InlineData("doctor")]
    [InlineData("nodes")]
    // Asks only Kubernetes.
    [InlineData("flows")]
    // Prints a document for each line.
    [InlineData("dmesg", "w1")]
    public async Task Every_document_has_the_mark(params string[] command)
    {
        var run = await RunAsync([.. command, "-o", "json", "--progress", "json"]);

        var documents = run.Out.Split('\n', StringSplitOptions.RemoveEmptyEntries).Select(line => JsonNode.Parse(line)!).ToList();
        Assert.NotEmpty(documents);
        Assert.All(documents, document => Assert.Equal((true, false), ((bool?)document["simulated"], $"{document["kind"]}" == "Failure")));
        Assert.Single(run.Error.Split('\n'), line => line.StartsWith("note: this cluster is simulated", StringComparison.Ordinal));
    }

    [Fact]
    public async Task A_table_has_the_mark_without_standard_error_and_a_command_that_asks_nobody_has_none()
    {
        var plan = await RunAsync("plan");
        var offline = await RunAsync("validate");

        Assert.EndsWith($"# {Mark}\n", plan.Out, StringComparison.Ordinal);
        Assert.DoesNotContain("simulated", offline.Out + offline.Error, StringComparison.OrdinalIgnoreCase);
    }

    [Fact]
    public async Task Pages_history_and_bundle_have_the_mark_and_nothing_is_called_proven()
    {
        using var folder = new TemporaryFolder();
        var bench = await SlipwayProcess.RunAsync(
            new SlipwayProcess.Start
            {
                Folder = cluster.Folder,
                // Simulated containers take any program.
                Variables = new Dictionary<string, string> { ["SLIPWAY_PROBE"] = Path.Combine(cluster.Folder, "cluster.yaml") },
            },
            "bench",
            "network"
        );
        var verify = await RunAsync("verify", "--passive", "--html", folder.At("verify.html"));
        await RunAsync("support", "--node", "w1", "--to", folder.At("support.tar.gz"));

        Assert.True(bench.Out.Contains("0 of 5 targets met, 0 missed, 5 not measured", StringComparison.Ordinal), bench.Out + bench.Error);
        var history = Path.Combine(cluster.Folder, ".slipway", "rehearsal", "bench");
        var kept = await File.ReadAllTextAsync(Assert.Single(Directory.GetFiles(history, "*.json")), Cancel);
        Assert.True((bool?)JsonNode.Parse(kept)!["simulated"]);
        Assert.Empty(new BenchHistory(new StateFolder(Path.GetDirectoryName(history)!)).Read(simulated: false));
        var report = Directory.GetFiles(Path.Combine(history, "..", "runs"), "report.json", SearchOption.AllDirectories)[0];
        Assert.True((bool?)JsonNode.Parse(await File.ReadAllTextAsync(report, Cancel))!["simulated"]);
        var page = await File.ReadAllTextAsync(folder.At("verify.html"), Cancel);
        Assert.All([bench.Out, verify.Out, page, await File.ReadAllTextAsync(Path.Combine(history, "network.html"), Cancel)], text =>
            Assert.Contains(Mark, text, StringComparison.Ordinal)
        );
        Assert.All([verify.Out, page[page.IndexOf("<body>", StringComparison.Ordinal)..]], text =>
        {
            Assert.DoesNotContain("proven", text, StringComparison.OrdinalIgnoreCase);
            Assert.Contains("among them the performance targets", text, StringComparison.Ordinal);
        });
        await using var bundle = new TarReader(new GZipStream(File.OpenRead(folder.At("support.tar.gz")), CompressionMode.Decompress));
        List<string> files = [];
        while (await bundle.GetNextEntryAsync(cancellationToken: Cancel) is { } entry)
        {
            files.Add(Path.GetFileName(entry.Name));
        }

        Assert.Contains("SIMULATED.txt", files);
    }

    private Task<SlipwayProcess> RunAsync(params string[] args) => SlipwayProcess.RunQuicklyAsync(cluster.Folder, args);
}
