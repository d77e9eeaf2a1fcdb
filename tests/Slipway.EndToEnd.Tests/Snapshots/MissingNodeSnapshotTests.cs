using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Slipway.EndToEnd.Tests.Kills;
using Slipway.Testing.Simulation.Commands;

namespace Slipway.EndToEnd.Tests.Snapshots;

/// <summary>
/// Pins what scripts and alerts read while a node is down or wiped: exit codes, JSON and metrics. New fields and reworded messages pass.
/// A change to a line of the snapshot needs a migration step in docs/how-to/upgrade.md.
/// </summary>
public sealed partial class MissingNodeSnapshotTests
{
    private static readonly string s_snapshot = Path.Combine(AppContext.BaseDirectory, "Snapshots", "missing-nodes.txt");

    /// <summary>Only the type of these fields is pinned. Their values differ between runs, or change with every new check.</summary>
    private static readonly string[] s_unstableFields =
    [
        "address",
        "found",
        "changes",
        "consequences",
        "warnings",
        "passed",
        "notApplicable",
    ];

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Exit_codes_JSON_and_metrics_stay_the_same_with_a_node_down_or_wiped()
    {
        await using var lab = await Lab.StartAsync(controlPlanes: 3, workers: 1, Cancel);
        // The endpoint is cp1, as 'init' writes it for machines on DHCP.
        var endpoint = $"endpoint: https://{lab.Host.Nodes[0].Address}:6443\n";
        await lab.ChangeSpecAsync(spec => endpoint + EndpointLines().Replace(spec, ""), Cancel);
        var up = await lab.UpAsync();
        Assert.True(up.ExitCode == 0, up.Error);
        List<string> actual = [];

        lab.Host.Machines[3].Shutdown();
        actual.AddRange(await ObserveAsync(lab, "w1 down"));

        lab.Host.Machines[3].PowerOn();
        await lab.PassAsync(TimeSpan.FromMinutes(10), Cancel);
        lab.Host.Machines[0].Shutdown();
        actual.AddRange(await ObserveAsync(lab, "cp1 down"));

        lab.Host.Machines[0].PowerOn();
        await lab.PassAsync(TimeSpan.FromMinutes(10), Cancel);
        await lab.WipeAsync(3, Cancel);
        actual.AddRange(await ObserveAsync(lab, "w1 wiped"));

        await lab.WipeAsync(0, Cancel);
        actual.AddRange(await ObserveAsync(lab, "cp1 and w1 wiped"));

        await File.WriteAllLinesAsync($"{s_snapshot}.actual", actual, Cancel);
        var changed = (await File.ReadAllLinesAsync(s_snapshot, Cancel)).Except(actual).ToList();
        Assert.True(changed.Count == 0, $"{s_snapshot}.actual lacks these lines of the snapshot:\n{string.Join('\n', changed)}");
    }

    private static async Task<IEnumerable<string>> ObserveAsync(Lab lab, string scenario)
    {
        // Kubernetes marks the node NotReady after about a minute, and evicts its pods five minutes later.
        await lab.PassAsync(TimeSpan.FromMinutes(10), Cancel);
        List<string> lines = [];
        foreach (var command in new[] { "plan", "status", "doctor", "up --dry-run" })
        {
            var run = await lab.SlipwayAsync([.. command.Split(' '), "-o", "json"]);
            lines.Add($"{command} exits with {run.ExitCode}");
            lines.AddRange(Flatten($"{command} ", JsonNode.Parse(run.Out)));
        }

        foreach (var command in new[] { "plan", "status" })
        {
            var run = await lab.SlipwayAsync(command, "--detailed-exitcode");
            lines.Add($"{command} --detailed-exitcode exits with {run.ExitCode}");
        }

        lines.AddRange(PinnedMetric().Matches(await ReadMetricsAsync(lab)).Select(match => match.Value).Order(StringComparer.Ordinal));
        return lines.Select(line => $"{scenario}: {line}");
    }

    private static IEnumerable<string> Flatten(string path, JsonNode? node) =>
        node switch
        {
            JsonObject fields => fields.SelectMany(field => FlattenField(path, field.Key, field.Value)),
            JsonArray items => FlattenItems(path, [.. items]),
            _ when $"{node}".Contains(' ', StringComparison.Ordinal) => [$"{path} is text"],
            _ => [$"{path} = {node?.ToJsonString()}"],
        };

    private static IEnumerable<string> FlattenField(string parent, string name, JsonNode? value)
    {
        var path = $"{parent}.{name}";
        if (s_unstableFields.Contains(name))
        {
            return [$"{path} is {value?.GetValueKind()}"];
        }

        return name == "checks"
            ? FlattenItems(path, [.. value!.AsArray().Where(check => $"{check!["outcome"]}" is "fail" or "unknown")])
            : Flatten(path, value);
    }

    private static IEnumerable<string> FlattenItems(string path, List<JsonNode?> items) =>
        items.SelectMany((item, index) => Flatten($"{path}[{index}]", item)).Prepend($"{path} has length {items.Count}");

    /// <summary>Starts the daemon, and returns its metrics after the first check.</summary>
    private static async Task<string> ReadMetricsAsync(Lab lab)
    {
        var address = DaemonAddress.Next();
        using var daemon = SlipwayProcess.Launch(new() { Folder = lab.Folder }, "serve", "--listen", address);
        using var http = new HttpClient(new SocketsHttpHandler { UseProxy = false });
        using var timeout = CancellationTokenSource.CreateLinkedTokenSource(Cancel);
        timeout.CancelAfter(SlipwayProcess.Patience);
        daemon.BeginErrorReadLine();
        try
        {
            string? line;
            do
            {
                line = await daemon.StandardOutput.ReadLineAsync(timeout.Token);
                Assert.NotNull(line);
            } while (!line.Contains(address, StringComparison.Ordinal));

            var url = new Uri($"http://{address}/metrics");
            while ((await http.GetStringAsync(url, timeout.Token)).Contains("\nslipway_checks_total 0\n", StringComparison.Ordinal))
            {
                await Task.Delay(TimeSpan.FromMilliseconds(200), timeout.Token);
            }

            return await http.GetStringAsync(url, timeout.Token);
        }
        finally
        {
            daemon.Kill();
            await daemon.WaitForExitAsync(CancellationToken.None);
        }
    }

    [GeneratedRegex(@"^(endpoint|  virtualIP): .*\n", RegexOptions.Multiline)]
    private static partial Regex EndpointLines();

    [GeneratedRegex(@"^slipway_(drift|node_ready|failed_checks_total)\b.*", RegexOptions.Multiline)]
    private static partial Regex PinnedMetric();
}
