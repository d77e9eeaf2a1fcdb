using Slipway.Core.Evidence;
using Slipway.Core.Evidence.Answers;
using Slipway.Core.Evidence.Effects;
using Slipway.Core.Journal;
using Slipway.Core.Reporting;
using Slipway.Core.Timing;

namespace Slipway.Core.Policies.Effects;

/// <summary>
/// Enforces network policies on each node for a few seconds, during which the node must accept new connections and its CoreDNS must resolve
/// names. The node then returns to audit mode, whatever the result. A timer on the node reverts it if Slipway is locked out.
/// </summary>
/// <param name="isOverruled">Returns true if the emergency switch was used during this run. The later command must prevail.</param>
internal sealed class EnforcementTrial(
    ITalosFleet fleet,
    AgentPods agents,
    DesiredState desired,
    EffectRecorder effects,
    RunLog log,
    RunClock clock,
    Func<bool> isOverruled
)
{
    private const string AgentFailure = "its Cilium agent could not try them";

    /// <summary>The time after which the node's timer ends a trial.</summary>
    private static readonly TimeSpan s_timeLimit = TimeSpan.FromMinutes(1);

    /// <summary>How long a node must keep responding to pass.</summary>
    private static readonly TimeSpan s_minHealthyTime = TimeSpan.FromSeconds(10);

    public static EnforcementTrial For(RunContext run) =>
        new(run.Ports.Fleet, AgentPods.For(run), run.Wanted, run.Effects, run.Log, run.Clock, () =>
            JournalReader.HasLaterAuditSwitch(run.Folder, run.Journal.Folder, run.Ports.Time.GetUtcNow())
        );

    /// <exception cref="SlipwayException">Unsafe: a node failed the trial. All nodes remain in audit mode.</exception>
    public Task RunAsync(CancellationToken cancellationToken) => RunAsync(HostPolicyNodes.Find(desired), cancellationToken);

    /// <summary>Tests only these nodes, and leaves them in audit mode.</summary>
    public async Task RunAsync(IReadOnlyList<NodeSpec> nodes, CancellationToken cancellationToken)
    {
        var guarded = nodes.Where(node => !desired.LeftOut.Contains(node)).ToList();
        foreach (var group in (await agents.FindAsync(guarded, cancellationToken)).GroupBy(pair => (pair.Node.Role, pair.Node.Profile)))
        {
            // Test one node first: a policy that blocks it would block all nodes with the same role and profile.
            await TestNodeAsync(group.First().Node, group.First().Agent, cancellationToken);
            var parallel = clock.Parallel(cancellationToken);
            if (group.Key.Role == NodeRole.ControlPlane)
            {
                parallel.MaxDegreeOfParallelism = 1;
            }

            await Parallel.ForEachAsync(group.Skip(1), parallel, async (pair, token) => await TestNodeAsync(pair.Node, pair.Agent, token));
        }

        if (isOverruled())
        {
            throw new SlipwayException(FailureReason.Unsafe, "policies were not enforced, because 'slipway policy audit' was run meanwhile")
            {
                Hint = "run 'slipway policy audit' again to undo the rest of this run",
            };
        }
    }

    private async Task TestNodeAsync(NodeSpec node, AgentQueries agent, CancellationToken cancellationToken)
    {
        // A trial from an aborted run may still be active on the node.
        var host = await AwaitAuditAsync(node, agent, cancellationToken);
        var dns = new ExternalDnsMonitor(agent, clock.Time);
        await dns.BeginAsync(cancellationToken);
        await effects.StepAsync(node.Name, "test enforced policies", () =>
            EnforceAndRevertAsync(node, agent, host, dns, cancellationToken)
        );
        log.Report(
            node,
            "reachable with enforced policies",
            dns.HasServers ? "its CoreDNS resolves names" : "it has no working CoreDNS to try"
        );
    }

    private async Task EnforceAndRevertAsync(
        NodeSpec node,
        AgentQueries agent,
        long host,
        ExternalDnsMonitor dns,
        CancellationToken cancellationToken
    )
    {
        log.Report(node, "testing enforced policies for some seconds");
        var started = clock.Now;
        TrialFailure? problem;
        try
        {
            var mark = $"{clock.Time.GetUtcNow().UtcTicks}";
            var begun = await agent.RunAsync(EnforcementSwitch.Begin(host, s_timeLimit, mark), text => text, cancellationToken);
            problem = begun.Value is null
                ? new(AgentFailure, begun.Problem ?? "no response")
                : await WatchAsync(node, agent, dns, started, cancellationToken);
        }
        finally
        {
            // Revert even if the run is interrupted. If this command does not reach the node, the timer reverts it.
            await agent.RunAsync(EnforcementSwitch.End(host), text => text, CancellationToken.None);
        }

        if (problem is not null)
        {
            log.ReportWait(node, "waiting until the node is in audit mode again", s_timeLimit * 3, problem.Found);
            await AwaitAuditAsync(node, agent, cancellationToken);
            var retry = problem.MayBeTransient ? ". If nothing was, run the same command again" : "";
            throw Failed(
                node,
                problem.Cause,
                "a response from the node while its policies are enforced",
                problem.Found,
                "all nodes are in audit mode, as before; 'slipway flows' shows what was dropped" + retry
            );
        }
    }

    /// <returns>Null once the node has responded for long enough with its policies enforced; otherwise the failure.</returns>
    private async Task<TrialFailure?> WatchAsync(
        NodeSpec node,
        AgentQueries agent,
        ExternalDnsMonitor dns,
        Moment started,
        CancellationToken cancellationToken
    )
    {
        var backoff = clock.StartBackoff();
        // Remember the failure, because its symptoms disappear when the timer ends the trial.
        TrialFailure? lastFailure = null;
        var enforced = new Streak(s_minHealthyTime);
        while (started.IsWithin(s_timeLimit))
        {
            // Every command is a new connection from a control plane to the node's kubelet.
            var (answer, asked) = await clock.AskAsync(() => agent.AskHostAsync(cancellationToken));
            if (answer.Value is { } endpoints && !endpoints.Any(IsEnforced))
            {
                enforced.Break();
            }
            else if ((answer.Problem ?? await FindUnreachableServiceAsync(node, cancellationToken)) is { } problem)
            {
                lastFailure = new("the node could not be reached with them", problem);
                enforced.Break();
            }
            else if (await dns.FindFailureAsync(cancellationToken) is { } failure)
            {
                lastFailure = new("they break the cluster's DNS", failure);
                enforced.Break();
            }
            // After the time limit, a response may have succeeded only because the timer ended the trial.
            else if (enforced.HasHeld(asked) && started.IsWithin(s_timeLimit))
            {
                return null;
            }

            await backoff.WaitAsync(cancellationToken);
        }

        if (lastFailure is not null)
        {
            return lastFailure;
        }

        if (!enforced.HasBegun)
        {
            return new(AgentFailure, "the agent has not enforced the policies yet");
        }

        var found = $"less than {s_minHealthyTime.TotalSeconds} s of responses in a trial of {s_timeLimit.TotalSeconds} s";
        return new("the node responded too slowly with them", found, MayBeTransient: true);
    }

    private static bool IsEnforced(EndpointPolicy endpoint) =>
        endpoint is { IsHost: true, IsAudit: false, JudgesIngress: true, IsSettled: true };

    private async Task<string?> FindUnreachableServiceAsync(NodeSpec node, CancellationToken cancellationToken)
    {
        fleet.Node(node).Disconnect();
        var seen = await fleet.Node(node).ObserveAsync(ObservationDepth.Full, cancellationToken);
        if (seen.Mode != NodeMode.Configured)
        {
            return $"Talos API: {seen.Failure?.Message ?? NodeDescription.Describe(seen)}";
        }

        try
        {
            if (node.Role == NodeRole.ControlPlane)
            {
                // etcd responds only while it has a leader.
                await fleet.Node(node).EtcdMembersAsync(local: true, cancellationToken);
            }

            return null;
        }
        catch (SlipwayException error)
        {
            return $"etcd: {error.Message}";
        }
    }

    /// <summary>Waits until the node's datapath has the current policies and is in audit mode.</summary>
    /// <returns>The ID of the host endpoint.</returns>
    private async Task<long> AwaitAuditAsync(NodeSpec node, AgentQueries agent, CancellationToken cancellationToken)
    {
        var host = 0L;
        await clock.RetryUntilAsync(
            s_timeLimit * 3,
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
            reason => Failed(node, AgentFailure, "the node's policies count packets", reason, "'slipway verify -v' shows all agents"),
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

    private sealed record TrialFailure(string Cause, string Found, bool MayBeTransient = false);
}
