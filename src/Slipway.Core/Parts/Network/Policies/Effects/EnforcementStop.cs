using System.ComponentModel;
using Slipway.Core.Cilium;
using Slipway.Core.Evidence.Effects;
using Slipway.Core.Failures;
using Slipway.Core.Planning;
using Slipway.Core.Ports;
using Slipway.Core.Reporting;
using Slipway.Core.Rollbacks;
using Slipway.Core.Running;

namespace Slipway.Core.Policies.Effects;

/// <summary>
/// Goes back to audit mode at once. A new release would do it node by node, as its agents restart. It is safe to repeat, and needs no Talos
/// API: policies may have closed that.
/// </summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class EnforcementStop
{
    private readonly ICluster _kubernetes;
    private readonly EffectRecorder _effects;

    internal EnforcementStop(ICluster kubernetes, EffectRecorder effects) => (_kubernetes, _effects) = (kubernetes, effects);

    /// <summary>The plan to approve when this is the only change.</summary>
    public static Plan Plan { get; } =
        new(
            [
                new PlannedAction
                {
                    Phase = PhaseIds.Cilium,
                    Target = CiliumPlanner.Target,
                    TargetKind = TargetKind.Release,
                    Kind = ActionKind.Update,
                    Cost = ActionCost.Live,
                    Summary = "stop enforcing policies on all nodes",
                    Consequences = ["everything that policies closed opens again; Talos' firewall stays as it is"],
                },
            ],
            []
        );

    internal static EnforcementStop For(RunContext run) => new(run.Kubernetes, run.Effects);

    /// <summary>Outside of a run.</summary>
    public static Task<StoppedEnforcement> RunAsync(RunContext run, CancellationToken cancellationToken) =>
        RunAsync(run, [], cancellationToken);

    /// <param name="openRpc">Nodes that are left as they are, because only policies guard their validator's RPC.</param>
    internal static async Task<StoppedEnforcement> RunAsync(
        RunContext run,
        IReadOnlyList<string> openRpc,
        CancellationToken cancellationToken
    )
    {
        var started = run.Clock.Now;
        run.Log.Phase = PhaseIds.Cilium;
        var stopped = await EnforcementStop.For(run).RunAsync(openRpc, cancellationToken);
        // Else the next run would take this one for interrupted.
        run.Log.Report(
            new RunFinished(stopped.Problems.Count == 0, stopped.Nodes.Count, started.Age) { Time = run.Ports.Time.GetUtcNow() }
        );
        return stopped;
    }

    internal Task<StoppedEnforcement> RunAsync(CancellationToken cancellationToken) => RunAsync([], cancellationToken);

    private async Task<StoppedEnforcement> RunAsync(IReadOnlyList<string> openRpc, CancellationToken cancellationToken)
    {
        // Names first: audit mode does not open them.
        var names = await FindProblemAsync(() => AllowNamesAsync(cancellationToken));
        var agents = await AgentPods.FindByNodeAsync(_kubernetes, cancellationToken);
        var nodes = await InParallel.SelectAsync(
            [.. agents.Where(agent => !openRpc.Contains(agent.Key))],
            async (agent, token) => (agent.Key, Problem: await FindProblemAsync(() => StopAsync(agent.Key, agent.Value, token))),
            cancellationToken
        );
        return new StoppedEnforcement(
            [.. nodes.Where(node => node.Problem is null).Select(node => node.Key).Order(StringComparer.Ordinal)],
            [
                .. names is null ? (string[])[] : [$"DNS names of Jupiter's pods: {names}"],
                .. nodes.Where(node => node.Problem is not null).Select(node => $"{node.Key}: {node.Problem}"),
                .. openRpc.Select(node =>
                    $"{node}: not switched: its validator's RPC listens on all addresses, and would be open to everybody without Talos' "
                    + "firewall; to accept that, run 'slipway policy audit --allow-open-rpc'"
                ),
            ]
        );
    }

    private async Task AllowNamesAsync(CancellationToken cancellationToken)
    {
        foreach (var (apiVersion, kind) in PolicySet.Kinds)
        {
            foreach (var (id, live) in await _kubernetes.OwnedAsync(apiVersion, kind, cancellationToken))
            {
                var policy = FormerPolicy.Create(id, live);
                if (AuditedPolicies.AllowAllNames(policy) is var open && open != policy)
                {
                    await _effects.StepAsync($"{id}", "allow all DNS names", () => _kubernetes.ApplyAsync(open, cancellationToken));
                }
            }
        }
    }

    private Task StopAsync(string node, ClusterPod agent, CancellationToken cancellationToken) =>
        _effects.StepAsync(node, "stop enforcing policies", async () =>
        {
            var interview = new AgentQueries(_kubernetes, agent, null);
            if (await interview.RunAsync(EnforcementSwitch.EndAll, text => text, cancellationToken) is { Value: null } answer)
            {
                throw new SlipwayException(FailureReason.Unreachable, answer.Problem ?? "no answer");
            }
        });

    /// <summary>A failure to open one must not keep the others closed.</summary>
    private static async Task<string?> FindProblemAsync(Func<Task> open)
    {
        try
        {
            await open();
            return null;
        }
        catch (SlipwayException error) when (error.Reason is not FailureReason.Interrupted)
        {
            return error.Message;
        }
    }
}

/// <param name="Nodes">Where policies only count now.</param>
/// <param name="Problems">The parts that are not open yet, and why.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record StoppedEnforcement(IReadOnlyList<string> Nodes, IReadOnlyList<string> Problems);
