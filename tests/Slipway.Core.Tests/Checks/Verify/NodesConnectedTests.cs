using System.Text.Json.Nodes;
using Slipway.Core.Evidence;
using Slipway.Core.Evidence.Effects;
using Slipway.Core.Failures;
using Slipway.Core.Journal;
using Slipway.Core.Reporting;
using Slipway.Rehearsal.Kubernetes.Containers;
using Slipway.Testing.Simulation.Fakes;

namespace Slipway.Core.Tests.Checks.Verify;

/// <summary>A run ends well only if Cilium does not report that nodes are cut off from each other.</summary>
public sealed class NodesConnectedTests : RunTestBase
{
    private const string TimedOut = """{"icmp":{"status":"Connection timed out"}}""";

    private const string NotProbed = "{}";

    private DateTimeOffset? _firstAsked;

    private double Minutes => (Fake.Time.GetUtcNow() - (_firstAsked ??= Fake.Time.GetUtcNow())).TotalMinutes;

    [Theory]
    [InlineData(0)]
    [InlineData(2)]
    public async Task A_node_that_does_not_reach_another_fails_the_run(int firstProbe)
    {
        Probe(
            (from, to) =>
                Minutes < firstProbe ? NotProbed
                : (from, to) == ("w1", "cp2") ? TimedOut
                : null
        );

        var error = await Assert.ThrowsAsync<SlipwayException>(UpAsync);

        Assert.Equal((FailureReason.Unfit, "w1", "w1 does not reach cp2: Connection timed out"), (error.Reason, error.Node, error.Found));
    }

    [Theory]
    [InlineData("""{"icmp":{"status":"ping lost"},"http":{"latency":9}}""", null)]
    [InlineData("""{"icmp":{"status":"ping lost"},"http":{}}""", "w1 does not reach cp2: ping lost")]
    [InlineData("""{"icmp":{"latency":9},"http":{"status":"refused"}}""", "w1 does not reach cp2: refused")]
    public async Task A_lost_ping_counts_only_without_an_answer_by_HTTP(string results, string? found)
    {
        Probe((from, to) => (from, to) == ("w1", "cp2") ? results : null);

        var error = (SlipwayException?)await Record.ExceptionAsync(UpAsync);

        Assert.Equal(found, error?.Found ?? error?.Message);
    }

    [Fact]
    public async Task A_wait_of_minutes_asks_each_agent_a_few_times_a_minute()
    {
        Probe((from, to) => (from, to) == ("w1", "cp2") ? TimedOut : null);
        var (answer, asked) = (Fake.OnExec!, new List<double>());
        Fake.OnExec = (from, command) =>
        {
            if (from == "w1" && command.SequenceEqual(AgentQuestions.Health))
            {
                asked.Add(Minutes);
            }

            return answer(from, command);
        };

        await Assert.ThrowsAsync<SlipwayException>(UpAsync);

        Assert.InRange(asked[^1], 5, 7);
        Assert.InRange(asked.Count, 15, 30);
    }

    /// <summary>Cilium publishes an empty report at its start (pkg/health/server/server.go).</summary>
    [Fact]
    public async Task An_agent_that_has_no_report_yet_is_waited_for()
    {
        Probe((from, to) => (from, to) == ("w1", "cp2") ? TimedOut : null);
        var later = Fake.OnExec!;
        Fake.OnExec = (from, command) =>
            command.SequenceEqual(AgentQuestions.Health) && Minutes < 1 ? new CommandAnswer(0, """{"nodes":null}""") : later(from, command);

        Assert.Equal("w1 does not reach cp2: Connection timed out", (await Assert.ThrowsAsync<SlipwayException>(UpAsync)).Found);
    }

    [Fact]
    public async Task It_fails_a_run_for_that_node_alone_too()
    {
        await UpAsync();
        Fake.Desired = Fake.Desired with { Scope = new HashSet<string> { "w1" } };
        Probe((_, to) => to == "cp2" ? TimedOut : null);

        Assert.Equal("w1 does not reach cp2: Connection timed out", (await Assert.ThrowsAsync<SlipwayException>(UpAsync)).Found);
    }

    /// <summary>With five nodes Cilium probes every 144 seconds, and shows the result one round later.</summary>
    [Fact]
    public async Task A_failure_from_before_a_reboot_is_waited_out()
    {
        Probe((_, to) => to == "w2" && Minutes < 4.8 ? TimedOut : null);

        await UpAsync();

        Assert.Equal(4.82, Minutes, precision: 2);
    }

    [Fact]
    public async Task A_node_that_has_left_the_spec_is_no_fault_of_the_network()
    {
        Probe((_, to) => to == "w2" ? TimedOut : null);
        var spec = Fake.Desired.Spec;
        Fake.Desired = Fake.Desired with { Spec = spec with { Nodes = [.. spec.Nodes.Where(node => node.Name != "w2")] } };

        await UpAsync();

        Assert.DoesNotContain(Fake.Reporter.Events.OfType<Notice>(), notice => notice.Message.Contains("reach", StringComparison.Ordinal));
    }

    [Fact]
    public async Task A_path_that_is_never_probed_is_called_unknown()
    {
        Probe((from, to) => (from, to) == ("w1", "w2") ? NotProbed : null);

        await UpAsync();

        Assert.Contains(Fake.Reporter.Events.OfType<Notice>(), notice =>
            notice is { IsWarning: true, Message: "could not check whether all nodes reach each other: w1 has not probed w2 yet" }
        );
    }

    /// <summary>The agents show the round that began three minutes ago, and the run has cut w1 off since.</summary>
    [Theory]
    [InlineData(0, 0)]
    [InlineData(10, 0)]
    [InlineData(-10, 0)]
    [InlineData(0, 20)]
    [InlineData(10, 20)]
    public async Task A_success_from_before_the_runs_changes_does_not_count(int minutesAhead, int secondsLate)
    {
        var ahead = TimeSpan.FromMinutes(minutesAhead);
        Fake.Nodes.Values.ToList().ForEach(node => (node.ClockAhead, node.ClockDelay) = (ahead, TimeSpan.FromSeconds(secondsLate)));
        Probe((from, to) => (from, to) == ("w1", "cp2") && Minutes >= 3 ? TimedOut : null, ahead - TimeSpan.FromMinutes(3.1));

        Assert.Equal("w1 does not reach cp2: Connection timed out", (await Assert.ThrowsAsync<SlipwayException>(UpAsync)).Found);
    }

    [Fact]
    public async Task Only_a_run_that_changes_the_network_waits_for_new_probes()
    {
        Probe((_, _) => Minutes < 0 ? TimedOut : null, TimeSpan.FromMinutes(-2));

        await UpAsync();
        Assert.Equal(2.16, Minutes, precision: 2);

        _firstAsked = null;
        await UpAsync();
        Assert.Equal(0, Minutes, precision: 2);
    }

    [Theory]
    [InlineData(2, EvidenceOutcome.Proven)]
    [InlineData(7, EvidenceOutcome.Failed)]
    public async Task Verify_waits_as_long_as_a_failed_probe_can_be_stale(int minutes, EvidenceOutcome outcome)
    {
        await UpAsync();
        Probe((from, to) => (from, to) == ("cp1", "w1") && Minutes < minutes ? TimedOut : null);

        var run = Fake.Context(new ReadOnlyJournal(Fake.Folder.Path));
        var report = await EvidenceGatherer.GatherAsync(run, program: null, suite: null, TestContext.Current.CancellationToken);

        Assert.Equal(outcome, report.Lines.Single(line => line.Id == "cilium.connected").Outcome);
    }

    /// <param name="began">When the round of a report began, from now.</param>
    /// <param name="path">The result from one node to another; null for an answer.</param>
    private void Probe(Func<string, string, string?> path, TimeSpan began = default) =>
        Fake.OnExec = (from, command) =>
        {
            if (!command.SequenceEqual(AgentQuestions.Health))
            {
                return null;
            }

            var nodes = Fake.Nodes.Keys.Select(to => new JsonObject
            {
                ["name"] = $"lab/{to}",
                ["host"] = new JsonObject { ["primary-address"] = JsonNode.Parse(path(from, to) ?? """{"icmp":{"latency":1}}""") },
            });
            var report = new JsonObject { ["nodes"] = new JsonArray([.. nodes]), ["timestamp"] = $"{Fake.Time.GetUtcNow() + began:O}" };
            return new CommandAnswer(0, report.ToJsonString());
        };
}
