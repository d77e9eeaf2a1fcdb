using System.Collections.Concurrent;
using Slipway.Core.Cilium;
using Slipway.Core.Evidence.Answers;
using Slipway.Core.Reporting;
using Slipway.Core.Timing;

namespace Slipway.Core.Evidence.Effects;

/// <summary>
/// Waits until Cilium's health probes show that the run's nodes reach all other nodes. Probe results can be minutes old, so a failure
/// counts only after <see cref="Patience"/>, and a success only if it is newer than the run's network changes.
/// </summary>
internal sealed class NodesConnected(
    ICluster kubernetes,
    ITalosFleet fleet,
    DesiredState desired,
    IFacts latest,
    EffectRecorder effects,
    RunLog log,
    RunClock clock
)
{
    private const int MaxListed = 3;

    private const string Fix =
        "check the routes to the other node's pods, and port 4240/TCP between the nodes; 'slipway verify' shows more";

    private readonly ConcurrentDictionary<string, DateTimeOffset> _startedByNode = new();

    private Moment? _started;

    public static NodesConnected For(RunContext run) =>
        new(run.Kubernetes, run.Ports.Fleet, run.Wanted, run.Facts, run.Effects, run.Log, run.Clock);

    /// <summary>
    /// The maximum age of a probe result: two probe intervals, plus one minute for an unanswered probe. An agent spreads a round of probes
    /// over one interval, and publishes the results when the next round begins. Up to Cilium 1.16 the interval is one minute. In later
    /// versions it grows with the logarithm of the number of addresses, two per node and IP family (Cilium: pkg/health/server/prober.go).
    /// </summary>
    public TimeSpan Patience
    {
        get
        {
            var families = new ValueReader(desired.CiliumValues).Flag("ipv6/enabled") ? 2 : 1;
            var addresses = 2 * families * desired.Spec.Nodes.Count;
            return TimeSpan.FromMinutes((2 * Math.Log(1 + addresses)) + 1);
        }
    }

    /// <summary>
    /// Creates the connectivity condition. Returns none for the daemon's repairs, which must not fail because of an unrelated fault.
    /// </summary>
    public IEnumerable<Condition> Create() =>
        clock.Options.Supervisor is null
        && desired.NodesInScope.Count > 0
        && new ValueReader(desired.CiliumValues).Flag("healthChecking", true)
            ? [new Condition("all nodes reach each other, by Cilium's probes", null, CheckAsync) { IsCostly = true }]
            : [];

    private async Task<Verdict> CheckAsync(CancellationToken cancellationToken)
    {
        _started ??= clock.Now;
        var (apiProblem, asked) = await clock.AskAsync(() => kubernetes.NotReadyReasonAsync(cancellationToken));
        var isSettled = asked.IsAfter(_started, Patience);
        if (apiProblem is not null)
        {
            return Verdict.Waiting(apiProblem);
        }

        var answers = await InParallel.SelectAsync(
            await new AgentPods(kubernetes, latest).FindAsync(desired.NodesInScope, cancellationToken),
            async (pair, token) => new NodeHealth(pair.Node, await pair.Agent.RunAsync(AgentQuestions.Health, HealthProbe.Read, token)),
            cancellationToken
        );
        var unconfirmed = FindUnconfirmedPaths(answers);
        var broken = unconfirmed.FindAll(path => !path.Probe.IsPending);
        if (broken.Count > 0)
        {
            return CreateBrokenVerdict(broken, isSettled);
        }

        List<string> unknown = [.. unconfirmed.Select(path => $"{path.From} has not probed {path.Probe.Node} yet")];
        if (effects.Done.Any(MayBreakConnectivity))
        {
            var stale = await FindNodesWithStaleProbesAsync(answers, cancellationToken);
            unknown.AddRange(stale.Select(node => $"{node} has not probed the other nodes since this run's changes"));
        }

        if (unknown.Count > 0 && !isSettled)
        {
            return Verdict.Waiting(ShortList.Sentences(unknown, MaxListed));
        }

        var unanswered = answers.Where(answer => answer.Health.Value is null);
        unknown.AddRange(unanswered.Select(answer => $"{answer.Node.Name}: {answer.Health.Problem}"));
        if (unknown.Count == 0)
        {
            return Verdict.Met;
        }

        log.Notice($"could not check whether all nodes reach each other: {ShortList.Sentences(unknown, MaxListed)}", warning: true);
        return Verdict.Skipped("unknown");
    }

    /// <summary>Lists the paths to ready nodes whose probe has failed or is still pending.</summary>
    private List<ProbedPath> FindUnconfirmedPaths(NodeHealth[] answers)
    {
        // Ignore nodes that are down or no longer in the spec, because they do not indicate a network problem.
        var targets = desired.ActiveNodes.Select(latest.Cluster.NodeFor).Where(node => node is { Ready: true }).ToList();
        var paths =
            from answer in answers
            where answer.Health.Value is not null
            let probes = answer.Health.Value!.ToLookup(probe => probe.Node)
            from target in targets
            let probe = probes[target!.Name].FirstOrDefault() ?? HealthProbe.CreatePending(target.Name)
            where probe.Problem is not null
            select new ProbedPath(answer.Node.Name, probe);
        return [.. paths];
    }

    private static Verdict CreateBrokenVerdict(List<ProbedPath> broken, bool isSettled)
    {
        var problems = broken.Select(path => $"{path.From} does not reach {path.Probe.Node}: {path.Probe.Problem}");
        var found = ShortList.Sentences([.. problems], MaxListed);
        var node = broken[0].From;
        return isSettled ? Verdict.Failed(found, node, FailureReason.Unfit) with { Fix = Fix } : Verdict.Waiting(found, node);
    }

    /// <summary>Lists the nodes whose latest round of probes began before this check, and so perhaps before the run's changes.</summary>
    private async Task<List<string>> FindNodesWithStaleProbesAsync(NodeHealth[] answers, CancellationToken cancellationToken)
    {
        var rounds = answers.Select(answer => (answer.Node, Began: answer.Health.Value is [var probe, ..] ? probe.Began : null));
        var stale = await InParallel.SelectAsync(
            [.. rounds.Where(round => round.Began is not null)],
            async (round, token) => round.Began < await FindStartAsync(round.Node, token) ? round.Node.Name : null,
            cancellationToken
        );
        return [.. stale.OfType<string>()];
    }

    private static bool MayBreakConnectivity(PlannedAction action) =>
        action.Phase is PhaseIds.Cni or PhaseIds.Cilium or PhaseIds.Policies or PhaseIds.Firewalls or PhaseIds.FirewallRules
        || action.Cost != ActionCost.Live
        || action.Trial is not null
        || action.Risks.HasFlag(Risks.Network);

    /// <summary>
    /// Returns when this check started (after all changes) in whole seconds of the node's clock, like the agent's timestamps.
    /// </summary>
    private async Task<DateTimeOffset> FindStartAsync(NodeSpec node, CancellationToken cancellationToken)
    {
        if (_startedByNode.TryGetValue(node.Name, out var known))
        {
            return known;
        }

        // Read the elapsed time before calling the node. Otherwise the call's latency would move the computed start earlier, and an old
        // probe could count as fresh.
        var elapsed = _started!.Age;
        var now = clock.Time.GetUtcNow();
        ClockReading? reading = null;
        try
        {
            reading = await fleet.Node(node).ClockAsync(cancellationToken);
        }
        catch (SlipwayException)
        {
            // Fall back to this machine's clock.
        }

        var nodeNow = reading is not null && (now < reading.Earliest || now > reading.Latest) ? reading.Earliest : now;
        var started = DateTimeOffset.FromUnixTimeSeconds((nodeNow - elapsed).ToUnixTimeSeconds());
        _startedByNode[node.Name] = started;
        return started;
    }

    private sealed record NodeHealth(NodeSpec Node, Answer<IReadOnlyList<HealthProbe>> Health);

    private sealed record ProbedPath(string From, HealthProbe Probe);
}
