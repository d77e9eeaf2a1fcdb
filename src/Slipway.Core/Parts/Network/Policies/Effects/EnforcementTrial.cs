using Slipway.Core.Evidence;
using Slipway.Core.Evidence.Answers;
using Slipway.Core.Evidence.Effects;
using Slipway.Core.Reporting;
using Slipway.Core.Timing;

namespace Slipway.Core.Policies.Effects;

/// <summary>
/// Tries on the nodes themselves what the end of the audit will do: for some seconds their policies drop packets, and the node has to
/// answer new connections while its CoreDNS resolves names. Afterwards they only count again, whatever came of it. A timer on the node
/// sees to that if nobody else does.
/// </summary>
internal sealed class EnforcementTrial(
    ITalosFleet fleet,
    AgentPods agents,
    DesiredState desired,
    EffectRecorder effects,
    RunLog log,
    RunClock clock
)
{
    private const string Untried = "its Cilium agent could not try them";

    private const string Slow = "the node answered too slowly with them";

    /// <summary>When the timer ends a trial.</summary>
    private static readonly TimeSpan s_longest = TimeSpan.FromMinutes(1);

    /// <summary>For how long a node has to go on answering.</summary>
    private static readonly TimeSpan s_watched = TimeSpan.FromSeconds(10);

    public static EnforcementTrial For(RunContext run) =>
        new(run.Ports.Fleet, AgentPods.For(run), run.Wanted, run.Effects, run.Log, run.Clock);

    /// <exception cref="SlipwayException">Unsafe: a node fell silent. The policies of all nodes only count.</exception>
    public Task RunAsync(CancellationToken cancellationToken) => RunAsync(GuardedNodes.Find(desired), cancellationToken);

    /// <summary>Tests only these nodes, and leaves them in audit mode.</summary>
    public async Task RunAsync(IReadOnlyList<NodeSpec> nodes, CancellationToken cancellationToken)
    {
        var guarded = nodes.Where(node => !desired.LeftOut.Contains(node)).ToList();
        foreach (var alike in (await agents.FindAsync(guarded, cancellationToken)).GroupBy(pair => (pair.Node.Role, pair.Node.Profile)))
        {
            // The first goes alone: what cuts it off would cut off all that are like it.
            await TryAsync(alike.First().Node, alike.First().Agent, cancellationToken);
            var parallel = clock.Parallel(cancellationToken);
            if (alike.Key.Role == NodeRole.ControlPlane)
            {
                parallel.MaxDegreeOfParallelism = 1;
            }

            await Parallel.ForEachAsync(alike.Skip(1), parallel, async (pair, token) => await TryAsync(pair.Node, pair.Agent, token));
        }
    }

    private async Task TryAsync(NodeSpec node, AgentQueries agent, CancellationToken cancellationToken)
    {
        // A trial of a killed run may still go on there.
        var host = await AwaitAuditAsync(node, agent, cancellationToken);
        var dns = new DnsWatch(agent, clock.Time);
        await dns.BeginAsync(cancellationToken);
        await effects.StepAsync(node.Name, "test enforced policies", () => TryAsync(node, agent, host, dns, cancellationToken));
        log.Report(
            node,
            "reachable with enforced policies",
            dns.HasServers ? "its CoreDNS resolves names" : "it has no working CoreDNS to try"
        );
    }

    private async Task TryAsync(NodeSpec node, AgentQueries agent, long host, DnsWatch dns, CancellationToken cancellationToken)
    {
        log.Report(node, "testing enforced policies for some seconds");
        var started = clock.Now;
        (string Cause, string Found)? problem;
        try
        {
            var mark = $"{clock.Time.GetUtcNow().UtcTicks}";
            var begun = await agent.RunAsync(EnforcementSwitch.Begin(host, s_longest, mark), text => text, cancellationToken);
            problem = begun.Value is null
                ? (Untried, begun.Problem ?? "no answer")
                : await WatchAsync(node, agent, dns, started, cancellationToken);
        }
        finally
        {
            // Also when the run is interrupted. Where this does not arrive, the timer does it.
            await agent.RunAsync(EnforcementSwitch.End(host), text => text, CancellationToken.None);
        }

        if (problem is var (cause, found))
        {
            log.ReportWait(node, "waiting until the node is in audit mode again", s_longest * 3, found);
            await AwaitAuditAsync(node, agent, cancellationToken);
            throw Failed(
                node,
                cause,
                "an answer from the node while its policies are enforced",
                found,
                "all nodes are in audit mode, as before; 'slipway flows' shows what was dropped"
                    + (cause == Slow ? ". If nothing was, run the same command again" : "")
            );
        }
    }

    /// <returns>Null once the node has answered for long enough with its policies in force; else what happened instead.</returns>
    private async Task<(string Cause, string Found)?> WatchAsync(
        NodeSpec node,
        AgentQueries agent,
        DnsWatch dns,
        Moment started,
        CancellationToken cancellationToken
    )
    {
        var backoff = clock.StartBackoff();
        // Kept when the timer ends the trial: it is what the policies did.
        (string Cause, string Found)? harm = null;
        var enforced = new Streak(s_watched);
        while (started.IsWithin(s_longest))
        {
            // Every command is a new connection from a control plane to the node's kubelet.
            var (answer, asked) = await clock.AskAsync(() => agent.AskHostAsync(cancellationToken));
            if (answer.Value is { } endpoints && !endpoints.Any(IsEnforced))
            {
                enforced.Break();
            }
            else if ((answer.Problem ?? await FindSilenceAsync(node, cancellationToken)) is { } now)
            {
                harm = ("the node could not be reached with them", now);
                enforced.Break();
            }
            else if (await dns.FindFailureAsync(cancellationToken) is { } failure)
            {
                harm = ("they break the cluster's DNS", failure);
                enforced.Break();
            }
            // A later answer may have got through only because the timer has ended the trial.
            else if (enforced.HasHeld(asked) && started.IsWithin(s_longest))
            {
                return null;
            }

            await backoff.WaitAsync(cancellationToken);
        }

        return harm is not null ? harm
            : enforced.HasBegun ? (Slow, $"less than {s_watched.TotalSeconds} s of answers in a trial of {s_longest.TotalSeconds} s")
            : (Untried, "the agent has not enforced the policies yet");
    }

    private static bool IsEnforced(EndpointPolicy endpoint) =>
        endpoint is { IsHost: true, IsAudit: false, JudgesIngress: true, IsSettled: true };

    private async Task<string?> FindSilenceAsync(NodeSpec node, CancellationToken cancellationToken)
    {
        fleet.Node(node).Disconnect();
        var seen = await fleet.Node(node).ObserveAsync(ObservationDepth.Full, cancellationToken);
        if (seen.Mode != NodeMode.Configured)
        {
            return $"Talos API: {seen.Failure?.Message ?? NodeDescription.Describe(seen)}";
        }

        try
        {
            // etcd answers only while it has a leader.
            _ = node.Role == NodeRole.ControlPlane ? await fleet.Node(node).EtcdMembersAsync(local: true, cancellationToken) : [];
            return null;
        }
        catch (SlipwayException error)
        {
            return $"etcd: {error.Message}";
        }
    }

    /// <summary>Waits until the node's policies are known to its programs and only count.</summary>
    /// <returns>The number of the node's own endpoint.</returns>
    private async Task<long> AwaitAuditAsync(NodeSpec node, AgentQueries agent, CancellationToken cancellationToken)
    {
        var host = 0L;
        await clock.RetryUntilAsync(
            s_longest * 3,
            async token =>
            {
                var answer = await agent.AskHostAsync(token);
                if (answer.Value?.FirstOrDefault(endpoint => endpoint.IsHost) is not { } seen)
                {
                    return answer.Problem ?? "the agent knows no endpoint of the node itself";
                }

                host = seen.Id;
                if (seen is { JudgesIngress: true, IsAudit: false })
                {
                    await agent.RunAsync(EnforcementSwitch.End(host), text => text, token);
                    return "its policies are enforced";
                }

                return seen is { IsAudit: true, IsSettled: true } ? null : "the agent has not taken its policies yet";
            },
            reason => Failed(node, Untried, "the node's policies count packets", reason, "'slipway verify' shows all agents"),
            cancellationToken
        );
        return host;
    }

    private static SlipwayException Failed(NodeSpec node, string cause, string expected, string found, string hint) =>
        new(FailureReason.Unsafe, $"{node.Name} ({node.Address}): policies were not enforced, because {cause}")
        {
            Node = node.Name,
            Expected = expected,
            Found = found,
            Hint = hint,
        };
}
