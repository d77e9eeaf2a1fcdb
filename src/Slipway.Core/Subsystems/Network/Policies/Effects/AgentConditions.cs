using Slipway.Core.Evidence.Answers;
using Slipway.Core.Evidence.Effects;
using Slipway.Core.Reporting;

namespace Slipway.Core.Policies.Effects;

/// <summary>
/// Verifies that a change to Cilium or a network policy has taken effect in the agents and in each endpoint's eBPF programs. Agents that
/// are not ready are skipped, because an agent loads the current state when it starts.
/// </summary>
internal sealed class AgentConditions(ICluster kubernetes, DesiredState desired, IFacts latest, EffectRecorder effects, RunLog log)
{
    private const int Named = 3;

    public static AgentConditions For(RunContext run) => new(run.Kubernetes, run.Wanted, run.Facts, run.Effects, run.Log);

    /// <summary>True when this run has changed Cilium or a policy.</summary>
    public bool HasChanges => effects.Done.Any(action => action.Phase is PhaseIds.Cni or PhaseIds.Cilium or PhaseIds.Policies);

    /// <summary>
    /// Creates the condition that each agent has loaded the stored version of the run's policies, and has removed the deleted policies of
    /// Slipway.
    /// </summary>
    public IEnumerable<Condition> CreateLoaded()
    {
        const string Description = "Cilium's agents have loaded the policies";
        if (HasChanges || desired.PoliciesInScope.Any())
        {
            var passed = new HashSet<string>();
            yield return new(Description, null, async token =>
            {
                var stored = await ReadStoredAsync(token);
                return await JudgeAsync(
                    Description,
                    passed,
                    agent => agent.AskPoliciesAsync(token),
                    found => FindLag(stored, found),
                    token
                );
            });
        }
    }

    /// <summary>
    /// Creates the condition that every endpoint has been regenerated with its agent's rules and settings. It is checked only after a
    /// change, because the responses are large.
    /// </summary>
    /// <remarks>
    /// Each endpoint is compared with its own desired revision, because a pod that starts during a policy import may have the right rules
    /// but stay behind the agent's revision (cilium/cilium#48195).
    /// </remarks>
    public IEnumerable<Condition> CreateRebuilt()
    {
        const string Description = "Cilium has applied the changes to all nodes and pods";
        if (HasChanges)
        {
            var passed = new HashSet<string>();
            yield return new(Description, null, token =>
                JudgeAsync(Description, passed, agent => agent.AskEndpointsAsync(token), FindUnsettled, token)
            );
        }
    }

    /// <summary>Names an endpoint that may still have its old programs; null when there is none.</summary>
    public static string? FindUnsettled(IReadOnlyList<EndpointPolicy> endpoints) =>
        endpoints.Count == 0
            ? "the agent lists no endpoint yet"
            : endpoints
                .Where(endpoint => !endpoint.IsSettled)
                .Select(late => $"endpoint {late.Id} is {late.State}, with revision {late.Revision ?? 0} of {late.WantedRevision}")
                .FirstOrDefault();

    private string? FindLag(List<PolicyVersion> stored, LoadedPolicies loaded)
    {
        var missing = stored
            .IntersectBy(desired.PoliciesInScope.Select(policy => policy.Id), version => version.Id)
            .Except(loaded.Versions);
        var deleted = loaded
            .Versions.Select(version => version.Id)
            .Where(id => id.IsPolicy && id.Name.StartsWith("slipway-", StringComparison.Ordinal))
            .Except(stored.Select(version => version.Id));
        return missing
            .Select(version => $"it lacks the present version of {version.Id}")
            .Concat(deleted.Select(id => $"it still has the deleted {id}"))
            .FirstOrDefault();
    }

    private async Task<List<PolicyVersion>> ReadStoredAsync(CancellationToken cancellationToken)
    {
        var stored = new List<PolicyVersion>();
        foreach (var (apiVersion, kind) in PolicySet.Kinds)
        {
            stored.AddRange((await kubernetes.ObjectsAsync(apiVersion, kind, cancellationToken)).Select(PolicyStamp.ReadVersion));
        }

        return stored;
    }

    /// <param name="passed">
    /// The nodes that have already passed. They are not checked again, because in a large cluster some pod is always starting.
    /// </param>
    private async Task<Verdict> JudgeAsync<T>(
        string description,
        HashSet<string> passed,
        Func<AgentQueries, Task<Answer<T>>> ask,
        Func<T, string?> findLag,
        CancellationToken cancellationToken
    )
        where T : class
    {
        var pods = await AgentPods.FindByNodeAsync(kubernetes, cancellationToken);
        var open = desired
            .ActiveNodes.ExceptBy(passed, node => node.Name)
            .Select(node => (Node: node.Name, Pod: pods.GetValueOrDefault(latest.Cluster.NodeFor(node)?.Name ?? node.Name)))
            .Where(agent => agent.Pod is { Ready: true });
        var answers = await InParallel.SelectAsync(
            [.. open],
            async (agent, _) => (agent.Node, agent.Pod!.Name, Answer: await ask(new(kubernetes, agent.Pod, null))),
            cancellationToken
        );
        var late = new List<(string Node, string Pod, string Text)>();
        var silent = new List<string>();
        foreach (var (node, pod, answer) in answers)
        {
            if (answer.Value is null)
            {
                silent.Add($"{node}: {answer.Problem}");
            }
            else if (findLag(answer.Value) is { } lag)
            {
                late.Add((node, pod, $"pod {pod} on {node}: {lag}"));
            }
            else
            {
                passed.Add(node);
            }
        }

        if (late.Count > 0)
        {
            return Verdict.Waiting(ShortList.Sentences([.. late.Select(agent => agent.Text)], Named), late[0].Node) with
            {
                Fix = $"'kubectl -n kube-system logs {late[0].Pod} -c cilium-agent' shows why; deleting that pod restarts the agent",
            };
        }

        if (silent.Count > 0 && HasChanges)
        {
            var problems = ShortList.Sentences(silent, Named);
            log.Notice($"could not check whether {description}: {problems}; run 'slipway doctor network'", warning: true);
        }

        return silent.Count == 0 && passed.Count > 0 ? Verdict.Met : Verdict.Skipped("unknown");
    }
}
