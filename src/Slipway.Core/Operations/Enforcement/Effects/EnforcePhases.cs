using Slipway.Core.Cilium;
using Slipway.Core.Evidence;
using Slipway.Core.Evidence.Effects;
using Slipway.Core.Leaving.Effects;
using Slipway.Core.Policies.Effects;
using Slipway.Core.Rollouts;

namespace Slipway.Core.Operating;

/// <summary>
/// The phases that 'slipway policy enforce' adds to 'up'. They test enforcement temporarily first, so a failed test changes neither the
/// spec nor the cluster.
/// </summary>
internal static class EnforcePhases
{
    private const int MaxListedNodes = 5;

    /// <param name="readOnly">A context that has observed the cluster.</param>
    public static async Task<IReadOnlyList<PhaseDefinition>> CreateAsync(
        RunContext readOnly,
        SpecEdit? edit,
        CancellationToken cancellationToken
    )
    {
        var release = readOnly.Facts.Cluster.Release ?? throw CreateUnknownModeError("the Cilium release could not be read");
        var auditing = await FindAuditingNodesAsync(readOnly, cancellationToken);
        var guarded = HostPolicyNodes.Find(readOnly.Wanted).Intersect(FindReadyNodes(readOnly)).ToList();
        var isReleaseInAudit = CiliumPlanner.IsAudit(release.Values);
        var tested = isReleaseInAudit ? guarded : guarded.FindAll(auditing.Contains);
        List<PhaseDefinition> phases = [];
        if (tested.Count > 0)
        {
            phases.Add(CreateTrial(tested));
        }

        if (edit is not null)
        {
            phases.Add(CreatePhase(LeavingRun.SpecId, "Write the spec", edit.Describe(), (_, _) => WriteAsync(edit)));
        }

        // If the Helm release itself is in audit mode, the Helm upgrade restarts the agents, so no separate restart is needed.
        if (auditing.Count > 0 && !isReleaseInAudit)
        {
            // Always restart the agents on nodes with a host policy, because a killed run may have left them in a temporary enforcement
            // test. Restart the other agents last: while one of them is still in audit mode, a repeated command can detect the unfinished
            // work.
            phases.Add(CreateRestart([.. guarded.Union(auditing)]));
        }

        return phases;
    }

    private static List<NodeSpec> FindReadyNodes(RunContext run) =>
        [.. run.Wanted.ActiveNodes.Where(node => run.Facts.Cluster.NodeFor(node) is { Ready: true })];

    private static async Task<List<NodeSpec>> FindAuditingNodesAsync(RunContext run, CancellationToken cancellationToken)
    {
        var modes = await InParallel.SelectAsync(
            await AgentPods.For(run).FindAsync(FindReadyNodes(run), cancellationToken),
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
    /// Tests the cluster's current policies before anything is written, so that a failure leaves nothing to undo.
    /// <see cref="PolicyModeChange"/> tests again, because by then the run has enabled Talos' firewall and updated the policies.
    /// </summary>
    private static PhaseDefinition CreateTrial(List<NodeSpec> nodes)
    {
        var action = PlannedAction.Execute(CiliumPlanner.Target, $"test enforced policies on {ListNames(nodes)}") with
        {
            TargetKind = TargetKind.Release,
            Consequences = ["if a node becomes unreachable, it reverts to audit mode within a minute, and nothing else is changed"],
        };
        return CreatePhase("policy-trial", "Test enforced policies", action, (run, token) =>
            EnforcementTrial.For(run).RunAsync(nodes, token)
        );
    }

    /// <summary>
    /// Creates the phase that restarts Cilium's agents. A restart discards the audit option that 'policy audit' set. It also discards the
    /// enforcement test's timer, which would switch the agent back to audit mode.
    /// </summary>
    private static PhaseDefinition CreateRestart(List<NodeSpec> nodes)
    {
        var action = PlannedAction.Execute(CiliumPlanner.Target, $"restart the agents on {ListNames(nodes)}, one at a time") with
        {
            TargetKind = TargetKind.Release,
            Risks = Risks.Restart | Risks.Network,
            Consequences =
            [
                "packets that no policy allows are dropped again",
                "Jupiter's pods cannot resolve names for up to 20 s while their node's agent restarts",
            ],
        };
        return CreatePhase("cilium-agents", "Restart Cilium's agents", action, (run, token) => RestartAgentsAsync(run, nodes, token));
    }

    private static async Task RestartAgentsAsync(RunContext run, List<NodeSpec> nodes, CancellationToken cancellationToken)
    {
        var agents = CiliumAgentWaiter.For(run);
        foreach (var node in nodes)
        {
            if (agents.Select(node, await agents.ListAsync(cancellationToken)) is { } pod)
            {
                run.Log.Report(node, "restarting its Cilium agent");
                await run.Kubernetes.DeleteAsync(new ManifestId("v1", "Pod", pod.Namespace, pod.Name), cancellationToken);
                await agents.WaitAsync(node, pod, "then run 'slipway policy enforce' again", cancellationToken);
            }
        }
    }

    private static Task WriteAsync(SpecEdit edit)
    {
        edit.Write();
        return Task.CompletedTask;
    }

    private static string ListNames(List<NodeSpec> nodes) => ShortList.Names(nodes.ConvertAll(node => node.Name), MaxListedNodes);

    private static SlipwayException CreateUnknownModeError(string found) =>
        new(FailureReason.Unreachable, "policies were not enforced, because Cilium's current mode is unknown")
        {
            Found = found,
            Hint = "run 'slipway status' to find the cause",
        };

    private static PhaseDefinition CreatePhase(
        string id,
        string title,
        PlannedAction action,
        Func<RunContext, CancellationToken, Task> apply
    ) => new(id, title, (_, _) => [action], run => new SingleActionPhase(run.Effects, token => apply(run, token)));

    private sealed class SingleActionPhase(EffectRecorder effects, Func<CancellationToken, Task> apply) : Phase
    {
        public override Task ApplyAsync(IReadOnlyList<PlannedAction> actions, CancellationToken cancellationToken) =>
            effects.EffectAsync(actions.Single(), () => apply(cancellationToken));
    }
}
