using Slipway.Core.Cilium;
using Slipway.Core.Evidence.Criteria;
using Slipway.Core.Policies.Effects;

namespace Slipway.Core.Evidence.Effects;

/// <summary>
/// Run condition that waits until network policies are enforced on the nodes that they select. Ready agents and valid policies are not
/// enough: a node accepts all traffic for several more seconds.
/// </summary>
internal sealed class PoliciesInForce(ICluster kubernetes, AgentConditions endpoints, DesiredState desired, IFacts latest)
{
    private const int Named = 3;

    public static PoliciesInForce For(RunContext run) => new(run.Kubernetes, AgentConditions.For(run), run.Wanted, run.Facts);

    /// <summary>Creates the conditions. If the run changed policies, the policies phase has already checked that they are loaded.</summary>
    public IEnumerable<Condition> Create() => Create(Expected).Concat(endpoints.HasChanges ? [] : endpoints.CreateLoaded());

    /// <summary>
    /// Creates the conditions that wait for all Cilium endpoints to apply the policies. Check them after those of <see cref="Create()"/>,
    /// which report a failed host endpoint in more detail.
    /// </summary>
    public IEnumerable<Condition> CreateForAllEndpoints() => endpoints.CreateRebuilt();

    /// <summary>
    /// Creates the conditions for a cluster with pending changes: its current policies must be in force on its ready nodes. Returns none
    /// while a switch to or from audit mode is pending.
    /// </summary>
    public IEnumerable<Condition> CreateForLive(Plan pending)
    {
        if (
            latest.Cluster.DeployedRelease is not { } release
            || CiliumPlanner.IsAudit(release.Values) != CiliumPlanner.IsAudit(desired.CiliumValues)
        )
        {
            return [];
        }

        // Skip nodes with pending label changes, because policies select nodes by their labels.
        var relabelled = pending
            .Actions.Where(action =>
                action.Settings.Any(setting =>
                    setting.Path.StartsWith("KubeNodeConfig", StringComparison.Ordinal)
                    || setting.Path.StartsWith("machine.nodeLabels", StringComparison.Ordinal)
                )
            )
            .Select(action => action.Target)
            .ToHashSet();
        var ready = desired.ActiveNodes.Where(node => latest.Cluster.NodeFor(node) is { Ready: true } && !relabelled.Contains(node.Name));
        var live = desired.Without([.. desired.ActiveNodes.Except(ready)]) with
        {
            Policies = [.. desired.Policies.Where(policy => latest.Cluster.Objects.ContainsKey(policy.Id))],
        };
        return Create(() => live);
    }

    private IEnumerable<Condition> Create(Func<DesiredState> expected)
    {
        var state = expected();
        var guarded = HostPolicyNodes.Find(state);
        if (guarded.Count > 0)
        {
            var nodes = guarded.Count > Named ? $"{guarded.Count} nodes" : string.Join(", ", guarded.Select(node => node.Name));
            yield return new Condition($"network policies are in force on {nodes}", null, token => CheckAsync(expected(), token))
            {
                IsCostly = true,
                DisplayText = CiliumPlanner.IsAudit(state.CiliumValues)
                    ? $"network policies are loaded on {nodes} in audit mode, which drops no packets"
                    : null,
            };
        }
    }

    /// <summary>
    /// Returns the desired state to wait for, without the changes that this run does not apply: new policies, and a switch of the Cilium
    /// release between audit and enforcement mode.
    /// </summary>
    private DesiredState Expected() =>
        desired with
        {
            Policies =
            [
                .. desired.Policies.Where(policy =>
                    desired.Concerns(policy.Id.ToString()) || latest.Cluster.Objects.ContainsKey(policy.Id)
                ),
            ],
            CiliumValues = desired.Concerns(CiliumPlanner.Target)
                ? desired.CiliumValues
                : latest.Cluster.Release?.Values ?? desired.CiliumValues,
        };

    private async Task<Verdict> CheckAsync(DesiredState expected, CancellationToken cancellationToken)
    {
        if (await kubernetes.NotReadyReasonAsync(cancellationToken) is { } away)
        {
            // The Kubernetes API is unavailable, so do not attribute the failure to a node.
            return Verdict.Waiting(away);
        }

        var audit = CiliumPlanner.IsAudit(expected.CiliumValues);
        var agents = await new AgentPods(kubernetes, latest).FindAsync(HostPolicyNodes.Find(expected), cancellationToken);
        var open = await InParallel.SelectAsync(
            agents,
            async (pair, token) =>
            {
                // A run for selected nodes does not end 'slipway policy audit', so expect audit mode on those nodes.
                var counts = audit || (desired.Scope is not null && latest.Cluster.SwitchedToAudit.Contains(pair.Node.Name));
                var wanted = HostPolicyNodes.PoliciesOf(expected, pair.Node.Name);
                var proof = Proof.From(await pair.Agent.AskHostAsync(token), host => HostPolicyJudge.Judge(host, counts, wanted));
                return proof.Outcome == EvidenceOutcome.Proven ? null : ((string Node, string Why)?)(pair.Node.Name, proof.Value);
            },
            cancellationToken
        );
        var waiting = open.OfType<(string Node, string Why)>().ToList();
        return waiting.Count == 0
            ? Verdict.Met
            : Verdict.Waiting(string.Join("; ", waiting.Take(Named).Select(node => $"{node.Node}: {node.Why}")), waiting[0].Node);
    }
}
