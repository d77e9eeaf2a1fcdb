using System.Collections.Concurrent;
using Slipway.Core.Doctor;
using Slipway.Core.Reporting;

namespace Slipway.Core.Observing.Effects;

/// <summary>
/// Reports the errors of the Talos services that block a wait. The awaited condition shows only a symptom, such as a node that does not
/// register; the cause is in the events of a service that exits at each start.
/// </summary>
internal sealed class FailingServices(ITalosFleet fleet, DesiredState desired, IFacts latest, RunLog log, RunClock clock)
{
    private const int MaxNamed = 4;

    private readonly ConcurrentDictionary<(string Phase, string Node), BackgroundQuery<IReadOnlyList<ServiceObservation>>> _questions = [];
    private readonly ConcurrentDictionary<(string Phase, string Node, string Service), bool> _warned = [];

    /// <summary>Call this at each poll of a wait. Warns once per phase about each service that exits or cannot start.</summary>
    /// <param name="node">The node that is waited for; null for the control planes.</param>
    public async Task ReportAsync(string? node, CancellationToken cancellationToken)
    {
        var suspects = Suspects(node).ToList();
        var answers = await Task.WhenAll(suspects.Select(suspect => QuestionFor(suspect).PollAsync(cancellationToken)));
        foreach (var (suspect, services) in suspects.Zip(answers))
        {
            foreach (var service in services ?? [])
            {
                if (service.Failure is not null && _warned.TryAdd((log.Phase, suspect.Name, service.Id), true))
                {
                    log.Notice(Describe(suspect, service), warning: true);
                }
            }
        }
    }

    /// <summary>
    /// Returns the timeout error, extended with any clock, service and API server problems on its node and on the control planes.
    /// </summary>
    public async Task<SlipwayException> ExplainAsync(SlipwayException timeout, CancellationToken cancellationToken)
    {
        List<NodeSpec> involved = [.. Suspects(timeout.Node).Union(desired.ActiveControlPlanes)];
        var found = await InParallel.SelectAsync(
            involved,
            async (NodeSpec node, CancellationToken token) =>
                (await FindAsync(node, token))
                    // Ignore services that are merely waiting on other nodes. They may be waiting for this node, as etcd does for its
                    // bootstrap.
                    .Where(service => service.Failure is not null || timeout.Node is null || timeout.Node == node.Name)
                    .Select(service => (Node: node, Service: service)),
            cancellationToken
        );
        var servers = await InParallel.SelectAsync(
            [.. desired.ActiveControlPlanes],
            (NodeSpec node, CancellationToken token) => ExplainApiServerAsync(node, timeout.Found ?? "", token),
            cancellationToken
        );
        List<string> lines =
        [
            .. found
                .SelectMany(node => node)
                .OrderBy(pair => pair.Service.Failure is null)
                .Select(pair => Describe(pair.Node, pair.Service)),
            .. servers.OfType<string>(),
        ];
        var clocks = await InParallel.SelectAsync(
            involved,
            (NodeSpec node, CancellationToken token) => ExplainClockAsync(node, token),
            cancellationToken
        );
        var step = timeout.Step;
        if (clocks.Any(problem => problem is not null))
        {
            lines.InsertRange(0, clocks.OfType<string>());
            var running = involved.Select(node => latest.Nodes.GetValueOrDefault(node.Name)?.Talos);
            var advice = NtpAdvice.Describe([.. running, .. involved.Select(desired.Spec.TalosOf)]);
            var fix = $"etcd and the kubelet wait for a synchronized clock: {advice}";
            step = step?.After(fix) ?? fix;
        }

        if (lines.Count == 0)
        {
            return timeout;
        }

        var causes = ShortList.Sentences(lines, MaxNamed);
        return timeout.WithStep(step, timeout.Found is null ? causes : $"{timeout.Found}; {causes}");
    }

    private async Task<string?> ExplainClockAsync(NodeSpec node, CancellationToken cancellationToken)
    {
        if (latest.Nodes.GetValueOrDefault(node.Name) is not { Mode: NodeMode.Configured, TimeSynced: false })
        {
            return null;
        }

        // The last observation may be from the first seconds of a boot.
        var current = await fleet.Node(node).ObserveAsync(ObservationDepth.Full, cancellationToken);
        return current.TimeSynced == false ? $"{node.Name}: the clock is not synchronized" : null;
    }

    /// <param name="reported">The text that the timeout already reports, which is not repeated.</param>
    private async Task<string?> ExplainApiServerAsync(NodeSpec node, string reported, CancellationToken cancellationToken)
    {
        try
        {
            var isConfigured = latest.Nodes.GetValueOrDefault(node.Name)?.Mode == NodeMode.Configured;
            if (!isConfigured || reported.Contains(ApiServerPod.Quotes, StringComparison.Ordinal))
            {
                return null;
            }

            var problem = await ApiServerPod.FindProblemAsync(fleet.Node(node), cancellationToken);
            return problem is null || reported.Contains(problem, StringComparison.Ordinal) ? null : $"{node.Name}: {problem}";
        }
        catch (SlipwayException)
        {
            return null;
        }
    }

    private static string Describe(NodeSpec node, ServiceObservation service) => $"{node.Name}: service {service.Id}: {service.Problem}";

    private IEnumerable<NodeSpec> Suspects(string? name) =>
        name is null ? desired.ActiveControlPlanes : desired.ActiveNodes.Where(node => node.Name == name);

    /// <summary>Returns the periodic query of the node's services. The first query is delayed, because most waits end quickly.</summary>
    private BackgroundQuery<IReadOnlyList<ServiceObservation>> QuestionFor(NodeSpec node) =>
        _questions.GetOrAdd((log.Phase, node.Name), _ =>
            new(async token => await FindAsync(node, token), clock.Time, BackgroundQuery.Interval)
        );

    private async Task<IReadOnlyList<ServiceObservation>> FindAsync(NodeSpec node, CancellationToken cancellationToken)
    {
        try
        {
            if (latest.Nodes.GetValueOrDefault(node.Name)?.Mode != NodeMode.Configured)
            {
                return [];
            }

            var unhealthy = (await fleet.Node(node).ServicesAsync(cancellationToken))
                .Where(service => service.Problem is not null)
                .ToList();
            // A service whose image cannot be pulled stays in Preparing without an event.
            var pulls = unhealthy.Exists(IsPreparing)
                ? await LogSearch.FindAsync(fleet.Node(node), service: null, KernelLine.FindPullFailure, cancellationToken)
                : [];
            return [.. unhealthy.Select(service => WithPullFailure(service, pulls))];
        }
        catch (SlipwayException)
        {
            // The wait itself reports an unreachable node.
            return [];
        }
    }

    private static ServiceObservation WithPullFailure(ServiceObservation service, List<string> pulls)
    {
        // The images of etcd and the kubelet are named after their service.
        var failure = pulls.FindLast(pull => pull.Contains($"/{service.Id}:", StringComparison.Ordinal));
        return IsPreparing(service) && failure is not null ? service with { Failure = failure } : service;
    }

    private static bool IsPreparing(ServiceObservation service) => service is { State: "Preparing", Failure: null };
}
