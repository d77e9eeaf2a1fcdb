using System.ComponentModel;
using Slipway.Core.Evidence;
using Slipway.Core.Evidence.Effects;
using Slipway.Core.Filter;
using Slipway.Core.Filter.Effects;
using Slipway.Core.Layouts;

namespace Slipway.Core.Observing.Effects;

/// <summary>Whether policies and filter drop packets on a node, by its agents and not by the spec.</summary>
/// <param name="Policies"><c>enforce</c>, <c>audit</c>, <c>off</c> or <c>unknown</c>; null for a node without a host policy.</param>
/// <param name="Filter">The filter's mode, <c>stopped</c> or <c>unknown</c>; null where the spec wants none.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record NodeProtection(string Node, string? Policies, string? Filter)
{
    private const string Unknown = "unknown";

    /// <summary>The filter's agent is stopped or silent, or reports a problem.</summary>
    internal bool IsFilterUnwell { get; private init; }

    internal static async Task<IReadOnlyList<NodeProtection>> AskAsync(RunContext run, CancellationToken cancellationToken)
    {
        var spec = run.Wanted.Spec;
        var guarded = GuardedNodes.Find(run.Wanted);
        var agents = run.Facts.Cluster.ApiReady ? await AgentPods.For(run).FindAsync(guarded, cancellationToken) : [];
        return await InParallel.SelectAsync(
            [.. run.Wanted.ActiveNodes.Where(node => guarded.Contains(node) || AgentConfigJson.IsWanted(spec, node))],
            async (NodeSpec node, CancellationToken token) =>
            {
                var (filter, isUnwell) = run.Facts.Nodes[node.Name] switch
                {
                    _ when !AgentConfigJson.IsWanted(spec, node) => ((string?)null, false),
                    { Mode: not NodeMode.Configured } => (Unknown, false),
                    { IsFilterStopped: true } => ("stopped", true),
                    _ => await AskFilterAsync(run.Ports.Fleet.Node(node), token),
                };
                var policies = guarded.Contains(node)
                    ? await AskPoliciesAsync(agents.FirstOrDefault(pair => pair.Node == node).Agent, token)
                    : null;
                return new NodeProtection(node.Name, policies, filter) { IsFilterUnwell = isUnwell };
            },
            cancellationToken
        );
    }

    private static async Task<string> AskPoliciesAsync(AgentQueries? agent, CancellationToken cancellationToken) =>
        (agent is null ? null : (await agent.AskHostAsync(cancellationToken)).Value)?.FirstOrDefault(endpoint => endpoint.IsHost) switch
        {
            null or { Enabled: null } => Unknown,
            { JudgesIngress: false } => "off",
            { IsAudit: true } => "audit",
            _ => "enforce",
        };

    private static async Task<(string Mode, bool IsUnwell)> AskFilterAsync(ITalosNode node, CancellationToken cancellationToken)
    {
        try
        {
            var exact = (await node.DetailAsync(cancellationToken)).Clock?.Local;
            var (file, now) = await TimedStatus.ReadAsync(node, exact, cancellationToken);
            if (FilterJudge.DescribeProblem(file, now, out var status) is not null)
            {
                return (Unknown, true);
            }

            var isOff = status!.Guarded.All(link => link.Attach == "none");
            return (isOff ? "off" : status.Mode.ToString().ToLowerInvariant(), status.Problems is [_, ..]);
        }
        catch (SlipwayException)
        {
            return (Unknown, false);
        }
    }
}
