using Slipway.Core.Evidence;
using Slipway.Core.Evidence.Effects;
using Slipway.Core.Reporting;
using Slipway.Core.Rollouts;

namespace Slipway.Core.Policies.Effects;

/// <summary>
/// Tests the policies on the nodes whose Cilium agent was switched to audit mode, and then restarts the agents. A restart discards the
/// audit option, and also the trial's timer, which would switch the node back to audit mode.
/// </summary>
internal sealed class EnforcementPhase(
    PolicyFacts facts,
    EnforcementTrial trial,
    AgentPods pods,
    CiliumAgentWaiter agents,
    ICluster kubernetes,
    DesiredState desired,
    IFacts latest,
    EffectRecorder effects,
    RunLog log
) : Phase
{
    public const string Title = "End audit mode on Cilium's agents";

    public static EnforcementPhase For(RunContext run) =>
        new(
            PolicyFacts.For(run),
            EnforcementTrial.For(run),
            AgentPods.For(run),
            CiliumAgentWaiter.For(run),
            run.Kubernetes,
            run.Wanted,
            run.Facts,
            run.Effects,
            run.Log
        );

    /// <summary>The nodes with a host policy and a running agent.</summary>
    public List<NodeSpec> Guarded => [.. HostPolicyNodes.Find(desired).Intersect(Ready)];

    private List<NodeSpec> Ready => [.. desired.ActiveNodes.Where(node => latest.Cluster.NodeFor(node) is { Ready: true })];

    public override async Task ApplyAsync(IReadOnlyList<PlannedAction> actions, CancellationToken cancellationToken)
    {
        foreach (var action in actions)
        {
            await effects.EffectAsync(action, () => EnforceAsync(cancellationToken));
            await facts.TryObserveAsync(cancellationToken);
        }
    }

    /// <exception cref="SlipwayException">Unreachable: an agent did not report its mode.</exception>
    public async Task<List<NodeSpec>> FindAuditingAsync(CancellationToken cancellationToken)
    {
        var modes = await InParallel.SelectAsync(
            await pods.FindAsync(Ready, cancellationToken),
            async (pair, token) =>
            {
                var answer = await pair.Agent.AskHostAsync(token);
                var endpoints = answer.Value ?? throw CreateUnknownModeError($"{pair.Node.Name}: {answer.Problem}");
                return (pair.Node, IsAudit: endpoints.Any(endpoint => endpoint.IsAudit || endpoint.HasAuditOption));
            },
            cancellationToken
        );
        return [.. modes.Where(mode => mode.IsAudit).Select(mode => mode.Node)];
    }

    /// <summary>
    /// Switches only the host endpoints to audit mode, so that a node's first host policy drops nothing before its trial. Policies for pods
    /// stay enforced.
    /// </summary>
    public async Task AuditHostsAsync(CancellationToken cancellationToken)
    {
        foreach (var (node, agent) in await pods.FindAsync(Guarded, cancellationToken))
        {
            var endpoints = await agent.AskHostAsync(cancellationToken);
            var host = endpoints.Value?.FirstOrDefault(endpoint => endpoint.IsHost)
                ?? throw CreateUnknownModeError($"{node.Name}: {endpoints.Problem}");
            if (await agent.RunAsync(EnforcementSwitch.End(host.Id), text => text, cancellationToken) is { Value: null } answer)
            {
                throw CreateUnknownModeError($"{node.Name}: {answer.Problem}");
            }
        }
    }

    public static SlipwayException CreateUnknownModeError(string found) =>
        new(FailureReason.Unreachable, "policies were not enforced, because Cilium's current mode is unknown")
        {
            Found = found,
            Hint = "run 'slipway status' to find the cause",
        };

    private async Task EnforceAsync(CancellationToken cancellationToken)
    {
        var auditing = await FindAuditingAsync(cancellationToken);
        await trial.RunAsync([.. Guarded.Intersect(auditing)], cancellationToken);

        // Restart every agent with a host policy, because a killed run may have left it in a trial. Restart the other agents last: while
        // one of them is in audit mode, a repeated 'policy enforce' sees the unfinished work.
        foreach (var node in Guarded.Union(auditing))
        {
            if (agents.Select(node, await agents.ListAsync(cancellationToken)) is { } pod)
            {
                log.Report(node, "restarting its Cilium agent");
                await kubernetes.DeleteAsync(new ManifestId("v1", "Pod", pod.Namespace, pod.Name), cancellationToken);
                await agents.WaitAsync(node, pod, "then run 'slipway policy enforce' again", cancellationToken);
            }
        }
    }
}
