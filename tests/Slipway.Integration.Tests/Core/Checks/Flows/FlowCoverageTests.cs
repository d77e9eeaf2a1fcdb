using System.Diagnostics;
using System.Globalization;
using System.IO.Compression;
using System.Net;
using System.Text;
using System.Text.Json.Nodes;
using Slipway.Core.Cilium;
using Slipway.Core.Evidence;
using Slipway.Core.Evidence.Effects;
using Slipway.Core.Failures;
using Slipway.Core.Flows;
using Slipway.Core.Flows.Effects;
using Slipway.Core.Ports;
using Slipway.Rehearsal.Kubernetes.Containers;
using Slipway.Testing.Clusters;

namespace Slipway.Integration.Tests.Core.Checks.Flows;

/// <summary>A busy node, whose buffer holds 4 seconds. The real script reads real files of a flow log.</summary>
public sealed class FlowCoverageTests : IDisposable
{
    private const string Rotated = "events-2026-12-17T16-13-17.187.log";

    private readonly BusyAgent _agent = new();

    public void Dispose() => _agent.Folder.Delete(recursive: true);

    [Fact]
    public async Task The_log_has_what_the_buffer_has_lost()
    {
        _agent.Write("events.log", Line(minutes: 90, 1), Line(minutes: 5, 9100), Line(minutes: 1, 2, "FORWARDED"));

        var gathered = await ReadAsync();

        Assert.Equal(9100, Assert.Single(gathered.Flows).DestinationPort);
        Assert.Equal(new FlowCoverage("w1", "log", 3600, 0), Assert.Single(gathered.Coverage));
        Assert.Empty(gathered.Notes);
    }

    [Fact]
    public async Task One_pods_connection_is_found_among_the_flows_of_a_real_agent()
    {
        _agent.Write("events.log", RecordedFiles.Read("cilium", "2-audit", "flows-audit.jsonl"));
        var agent = new AgentQueries(_agent, new("kube-system", "cilium-1", "w1", "", true), null);
        var file = FlowLogFile.Find(new(CiliumValues.For(Clusters.Usual)))!;

        var question = file.AskAbout(IPAddress.Parse("10.244.1.61"), TimeSpan.FromDays(10_000));
        var page = await agent.RunAsync(question, FlowLogFile.Read, TestContext.Current.CancellationToken);

        Assert.Equal("notapi-1", Assert.Single(page.Value!.Log.Flows).Source.Pod);
    }

    [Fact]
    public async Task A_log_that_was_never_written_covers_all()
    {
        var gathered = await ReadAsync();

        Assert.Equal((0, 3600, 0), (gathered.Flows.Count, gathered.Coverage[0].Seconds, gathered.Notes.Count));
    }

    [Theory]
    [InlineData(Rotated, 30, "w1: only the last 30 min of 60 min are covered: the flow log is full")]
    [InlineData(Rotated + ".gz", 30, "w1: only the last 30 min of 60 min are covered: the flow log is full")]
    [InlineData(Rotated, 90, null)]
    public async Task A_rotated_log_covers_the_time_since_its_oldest_flow(string file, int minutes, string? note)
    {
        _agent.Write(file, Line(minutes, 1), Line(minutes: 20, 2));
        _agent.Write("events.log", Line(minutes: 5, 3));

        var gathered = await ReadAsync();

        Assert.Equal([2, 3], gathered.Flows.Select(flow => flow.DestinationPort).TakeLast(2));
        Assert.Equal(note, gathered.Notes.SingleOrDefault()?[..note!.Length]);
    }

    [Fact]
    public async Task A_log_that_is_larger_than_one_answer_is_read_whole()
    {
        const int Count = FlowLogFile.PageSize + 7;
        var start = DateTimeOffset.UtcNow.AddMinutes(-10);
        _agent.Write("events.log", [.. Enumerable.Range(1, Count).Select(port => Line(start.AddMilliseconds(port), port, "AUDIT"))]);

        var gathered = await ReadAsync();

        Assert.Equal(Enumerable.Range(1, Count), gathered.Flows.Select(flow => flow.DestinationPort));
        Assert.Empty(gathered.Notes);
    }

    [Theory]
    [InlineData("hubble: {export: {static: {enabled: false}}}", "keep no complete flow log")]
    [InlineData("""hubble: {export: {static: {allowList: ['{"verdict":["DROPPED"]}']}}}""", "keep no complete flow log")]
    [InlineData("hubble: {export: {static: {filePath: /nowhere/events.log}}}", "the agent writes no flows to /nowhere/events.log")]
    public async Task Without_a_log_the_reach_of_the_buffer_is_told(string values, string cause)
    {
        var gathered = await ReadAsync(values);

        Assert.Equal(new FlowCoverage("w1", "buffer", 4, 0), Assert.Single(gathered.Coverage));
        Assert.StartsWith("w1: only the last 4 s of 60 min are covered", Assert.Single(gathered.Notes), StringComparison.Ordinal);
        Assert.Contains(cause, gathered.Notes[0], StringComparison.Ordinal);
    }

    [Fact]
    public async Task Flows_from_before_the_agent_started_are_shown_and_that_time_is_not_claimed()
    {
        _agent.Uptime = "12m3.5s";
        _agent.Write("events.log", Line(minutes: 30, 9100));

        var gathered = await ReadAsync();

        Assert.Equal((1, 723), (gathered.Flows.Count, gathered.Coverage[0].Seconds));
        Assert.Equal(
            ["w1: only the last 12 min of 60 min are covered: the Cilium agent has no flows from before its start"],
            gathered.Notes
        );
    }

    [Theory]
    [InlineData("""cilium_bpf_ratelimit_dropped_total{usage="events"} 50000""", 50_000L, "rate limit has discarded 50,000 events")]
    [InlineData("""hubble_lost_events_total{source="observer_events_queue"} 9""", 9L, "Hubble has lost 9 events")]
    [InlineData("""cilium_bpf_ratelimit_dropped_total{usage="icmpv6"} 3""", 0L, null)]
    [InlineData("""hubble_lost_events_total{source="hubble_ring_buffer"} 2""", 0L, null)]
    [InlineData(null, null, "whether events were discarded is unknown")]
    public async Task Discarded_events_are_told(string? metrics, long? discarded, string? note)
    {
        _agent.Metrics = metrics;

        var gathered = await ReadAsync();

        Assert.Equal((discarded, note is null ? 0 : 1), (gathered.Coverage[0].Discarded, gathered.Notes.Count));
        Assert.All(gathered.Notes, told => Assert.Contains(note!, told, StringComparison.Ordinal));
    }

    [Theory]
    [InlineData(null, null, "only the last 0 s of 60 min are covered: the policy p is missing")]
    [InlineData(5, "f:spec", "only the last 5 min of 60 min are covered: the policy p is new or changed, so older flows do not count")]
    [InlineData(5, "f:status", null)]
    [InlineData(90, "f:spec", null)]
    public async Task Only_the_time_since_the_last_change_of_a_policy_is_covered(int? minutes, string? field, string? note)
    {
        var now = DateTimeOffset.UtcNow;
        var live = minutes is null
            ? null
            : JsonNode
                .Parse(
                    $$"""
                    {"metadata": {"creationTimestamp": "{{now.AddDays(-1):O}}",
                      "managedFields": [{"time": "{{now.AddMinutes(-minutes.Value):O}}", "fieldsV1": {"{{field}}": {} } }] } }
                    """
                )!
                .AsObject();

        var gathered = await ReadAsync(judged: PolicyAge.Judge(new("cilium.io/v2", "CiliumNetworkPolicy", "", "p"), live, now));

        Assert.Equal(note is null ? 0 : 1, gathered.Notes.Count);
        Assert.All(gathered.Notes, told => Assert.Contains(note!, told, StringComparison.Ordinal));
    }

    [Fact]
    public async Task Verdicts_that_are_switched_off_are_told() =>
        Assert.Contains(
            "bpf.events.policyVerdict.enabled is false",
            Assert.Single((await ReadAsync("bpf: {events: {policyVerdict: {enabled: false}}}")).Notes),
            StringComparison.Ordinal
        );

    private static string Line(int minutes, int port, string verdict = "AUDIT") =>
        Line(DateTimeOffset.UtcNow.AddMinutes(-minutes), port, verdict);

    private static string Line(DateTimeOffset time, int port, string verdict) =>
        new JsonObject
        {
            ["flow"] = new JsonObject
            {
                ["time"] = time.ToString("yyyy-MM-dd'T'HH:mm:ss.fffffff'01Z'", CultureInfo.InvariantCulture),
                ["verdict"] = verdict,
                ["l4"] = new JsonObject { ["TCP"] = new JsonObject { ["destination_port"] = port } },
            },
        }.ToJsonString() + "\n";

    private Task<GatheredFlows> ReadAsync(string? own = null, FlowTimeLimit? judged = null)
    {
        var values = CiliumValues.For(own is null ? Clusters.Usual : Clusters.Usual.WithValues(own));
        return new FlowSource(_agent, ["w1"], TimeSpan.FromHours(1)) { Values = values, Judged = judged }.ReadAsync(
            TestContext.Current.CancellationToken
        );
    }

    private sealed class BusyAgent : IPods
    {
        public DirectoryInfo Folder { get; } = Directory.CreateTempSubdirectory("slipway-flows-");

        public string Uptime { get; set; } = "24h0m0s";

        /// <summary>Null when the ports are closed.</summary>
        public string? Metrics { get; set; } = "up 1";

        public void Write(string name, params string[] lines)
        {
            using var file = File.Create(Path.Combine(Folder.FullName, name));
            using Stream stream = name.EndsWith(".gz", StringComparison.Ordinal) ? new GZipStream(file, CompressionMode.Compress) : file;
            stream.Write(Encoding.UTF8.GetBytes(string.Concat(lines)));
        }

        public Task<IReadOnlyList<ClusterPod>> FindPodsAsync(string ns, string labels, CancellationToken cancellationToken) =>
            Task.FromResult<IReadOnlyList<ClusterPod>>([new(ns, "cilium-1", "w1", "10.0.0.21", true)]);

        public Task<string> GetFromPodAsync(ClusterPod pod, int port, string path, CancellationToken cancellationToken) =>
            Task.FromResult(Metrics ?? throw new SlipwayException(FailureReason.Kubernetes, "connection refused"));

        public Task<string> LogAsync(ClusterPod pod, string container, int lines, CancellationToken cancellationToken) =>
            Task.FromResult("");

        public async Task<CommandResult> ExecAsync(
            ClusterPod pod,
            string container,
            IReadOnlyList<string> command,
            ReadOnlyMemory<byte> input,
            TimeSpan deadline,
            CancellationToken cancellationToken
        ) =>
            command switch
            {
                _ when CheckedCommands.FindRefusal(command) is { } refusal => throw new InvalidOperationException(refusal.Error),
                ["bash", ..] => await RunScriptAsync(command, cancellationToken),
                [.., "--first", "1"] => new(0, Line(DateTimeOffset.UnixEpoch, 8001, "FORWARDED"), ""),
                [.., "--last", "1"] => new(0, Line(DateTimeOffset.UnixEpoch.AddSeconds(4), 8001, "FORWARDED"), ""),
                _ when command.SequenceEqual(AgentQuestions.Status) => new(
                    0,
                    $$$"""
                    {"cilium": {"state": "Ok"},
                     "hubble": {"observer": {"current-flows": 4095, "max-flows": 4095, "uptime": "{{{Uptime}}}"} }}
                    """,
                    ""
                ),
                _ => new(0, "", ""),
            };

        /// <summary>With the folder in the place of the container's two.</summary>
        private async Task<CommandResult> RunScriptAsync(IReadOnlyList<string> command, CancellationToken cancellationToken)
        {
            Write("hubble-export-file-path", Path.Combine(Folder.FullName, "events.log"));
            var words = command
                .Skip(1)
                .Select(word => word.Replace("/var/run/cilium/hubble", Folder.FullName, StringComparison.Ordinal))
                .Select(word => word.Replace("/tmp/cilium/config-map", Folder.FullName, StringComparison.Ordinal));
            var bash = await Process.RunAndCaptureTextAsync("bash", words, cancellationToken);
            return new CommandResult(bash.ExitStatus.ExitCode, bash.StandardOutput, bash.StandardError);
        }
    }
}
