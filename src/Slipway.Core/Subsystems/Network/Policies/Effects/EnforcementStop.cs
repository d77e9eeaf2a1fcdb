using System.ComponentModel;
using Slipway.Core.Evidence.Answers;
using Slipway.Core.Evidence.Effects;
using Slipway.Core.Rollbacks;
using Slipway.Core.Timing;

namespace Slipway.Core.Policies.Effects;

/// <summary>
/// Switches all nodes to audit mode immediately, whereas a helm upgrade would switch them one at a time as the agents restart. It is safe
/// to repeat, and does not use the Talos API, which the policies may have blocked.
/// </summary>
internal sealed class EnforcementStop(ICluster kubernetes, EffectRecorder effects, RunClock clock)
{
    /// <summary>
    /// The time allowed for an agent to regenerate all its endpoints. Their previous eBPF programs drop packets until then.
    /// </summary>
    private static readonly TimeSpan s_rebuilding = TimeSpan.FromMinutes(1);

    public static EnforcementStop For(RunContext run) => new(run.Kubernetes, run.Effects, run.Clock);

    /// <param name="dead">The Kubernetes names of the nodes that are down and must be skipped.</param>
    public async Task<StoppedEnforcement> RunAsync(IReadOnlyList<string> dead, CancellationToken cancellationToken)
    {
        // Allow all DNS names first, because audit mode does not affect DNS rules.
        var opened = new List<PolicyVersion>();
        var names = await FindProblemAsync(() => AllowNamesAsync(opened, cancellationToken));
        var agents = await AgentPods.FindByNodeAsync(kubernetes, cancellationToken);
        var told = await InParallel.SelectAsync(
            [.. agents.Where(agent => !dead.Contains(agent.Key))],
            async (agent, token) => (agent.Key, Problem: await FindProblemAsync(() => StopAsync(agent.Key, agent.Value, token))),
            cancellationToken
        );
        // Wait only after all agents have the command, so that a slow agent does not delay the switch on other nodes.
        var nodes = await InParallel.SelectAsync(
            told,
            async (node, token) => (node.Key, Problem: node.Problem ?? await AwaitAuditAsync(agents[node.Key], opened, token)),
            cancellationToken
        );
        return new StoppedEnforcement(
            [.. nodes.Where(node => node.Problem is null).Select(node => node.Key).Order(StringComparer.Ordinal)],
            [
                .. names is null ? (string[])[] : [$"DNS names of Jupiter's pods: {names}"],
                .. nodes.Where(node => node.Problem is not null).Select(node => $"{node.Key}: {node.Problem}"),
            ]
        );
    }

    private async Task AllowNamesAsync(List<PolicyVersion> opened, CancellationToken cancellationToken)
    {
        foreach (var (apiVersion, kind) in PolicySet.Kinds)
        {
            foreach (var (id, live) in await kubernetes.OwnedAsync(apiVersion, kind, cancellationToken))
            {
                var policy = FormerPolicy.Create(id, live);
                if (AuditedPolicies.AllowAllNames(policy) is var open && open != policy)
                {
                    await effects.StepAsync($"{id}", "allow all DNS names", async () =>
                    {
                        var stored = await kubernetes.ApplyAsync(PolicyStamp.Add(open, live), cancellationToken);
                        opened.Add(PolicyStamp.ReadVersion(new(id, stored)));
                    });
                }
            }
        }
    }

    private Task StopAsync(string node, ClusterPod agent, CancellationToken cancellationToken) =>
        effects.StepAsync(node, "stop enforcing policies", async () =>
        {
            var interview = new AgentQueries(kubernetes, agent, null);
            // Switch the host endpoint separately. During an enforcement trial it enforces policies although the agent-wide audit option is
            // enabled, so setting that option would not stop it.
            var own = (await interview.AskHostAsync(cancellationToken)).Value?.FirstOrDefault(endpoint => endpoint.IsHost);
            if (own is { JudgesIngress: true, IsAudit: false })
            {
                await interview.RunAsync(EnforcementSwitch.End(own.Id), text => text, cancellationToken);
            }

            if (await interview.RunAsync(EnforcementSwitch.EndAll, text => text, cancellationToken) is { Value: null } answer)
            {
                throw new SlipwayException(FailureReason.Unreachable, answer.Problem ?? "no response");
            }
        });

    /// <returns>Null once the agent no longer enforces any policy; otherwise the reason why it may still drop packets.</returns>
    private async Task<string?> AwaitAuditAsync(ClusterPod pod, List<PolicyVersion> opened, CancellationToken cancellationToken)
    {
        var agent = new AgentQueries(kubernetes, pod, null);
        return await clock.AttemptsAsync(s_rebuilding, cancellationToken).UntilAsync(LookAsync, cancellationToken) is { } found
            ? $"its agent accepted the command, but may still drop packets: {found}; run 'slipway policy audit' again"
            : null;

        async Task<string?> LookAsync(CancellationToken token)
        {
            var loaded = (await agent.AskPoliciesAsync(token)).Value;
            if (loaded?.Versions.IsSupersetOf(opened) == false)
            {
                return "it does not allow all DNS names yet";
            }

            var answer = await agent.AskEndpointsAsync(token);
            if (answer.Value is not { } endpoints)
            {
                return answer.Problem ?? "no response";
            }

            // Changing an agent option raises the agent's policy revision and regenerates every endpoint.
            return endpoints.FirstOrDefault(endpoint => endpoint is { IsAudit: false, Enabled: not "none" }) is { } enforcing
                ? $"endpoint {enforcing.Id} enforces its policies"
                : AgentConditions.FindUnsettled([
                    .. endpoints.Select(one => one with { WantedRevision = loaded?.Revision ?? one.WantedRevision }),
                ]);
        }
    }

    /// <summary>Returns the error message instead of throwing, so that one failure does not leave the other nodes enforcing.</summary>
    public static async Task<string?> FindProblemAsync(Func<Task> open)
    {
        try
        {
            await open();
            return null;
        }
        catch (SlipwayException error)
        {
            return error.Message;
        }
    }
}

/// <param name="Nodes">The nodes that are in audit mode.</param>
/// <param name="Problems">The nodes or DNS rules that may still block traffic, with the reasons.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record StoppedEnforcement(IReadOnlyList<string> Nodes, IReadOnlyList<string> Problems);
