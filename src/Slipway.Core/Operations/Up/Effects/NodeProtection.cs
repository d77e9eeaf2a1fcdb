using System.ComponentModel;
using Slipway.Core.Evidence;
using Slipway.Core.Evidence.Effects;
using Slipway.Core.Filter;
using Slipway.Core.Filter.Effects;
using Slipway.Core.Layouts;

namespace Slipway.Core.Observing.Effects;

/// <summary>The modes of the network policies and the packet filter on a node, as its agents report them.</summary>
/// <param name="Policies"><c>enforce</c>, <c>audit</c>, <c>off</c> or <c>unknown</c>; null for a node without a host policy.</param>
/// <param name="Filter">The filter's mode, <c>stopped</c> or <c>unknown</c>; null where the spec wants none.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record NodeProtection(string Node, string? Policies, string? Filter)
{
    private const string Unknown = "unknown";

    /// <summary>True if the filter's agent is stopped, has no current status, or reports a problem.</summary>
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
                var (filter, isUnhealthy) = await GetFilterStateAsync(run, node, token);
                var policies = guarded.Contains(node)
                    ? await AskPoliciesAsync(agents.FirstOrDefault(pair => pair.Node == node).Agent, token)
                    : null;
                return new NodeProtection(node.Name, policies, filter) { IsFilterUnwell = isUnhealthy };
            },
            cancellationToken
        );
    }

    private static async Task<string> AskPoliciesAsync(AgentQueries? agent, CancellationToken cancellationToken)
    {
        if (agent is null)
        {
            return Unknown;
        }

        var endpoints = await agent.AskHostAsync(cancellationToken);
        return endpoints.Value?.FirstOrDefault(endpoint => endpoint.IsHost) switch
        {
            null or { Enabled: null } => Unknown,
            { JudgesIngress: false } => "off",
            { IsAudit: true } => "audit",
            _ => "enforce",
        };
    }

    private static async Task<FilterState> GetFilterStateAsync(RunContext run, NodeSpec node, CancellationToken cancellationToken)
    {
        if (!AgentConfigJson.IsWanted(run.Wanted.Spec, node))
        {
            return new(Mode: null, IsUnhealthy: false);
        }

        return run.Facts.Nodes[node.Name] switch
        {
            { Mode: not NodeMode.Configured } => new(Unknown, IsUnhealthy: false),
            { IsFilterStopped: true } => new("stopped", IsUnhealthy: true),
            _ => await AskFilterAsync(run.Ports.Fleet.Node(node), cancellationToken),
        };
    }

    private static async Task<FilterState> AskFilterAsync(ITalosNode node, CancellationToken cancellationToken)
    {
        try
        {
            var nodeTime = (await node.DetailAsync(cancellationToken)).Clock?.Local;
            var (file, now) = await TimedStatus.ReadAsync(node, nodeTime, cancellationToken);
            if (FilterJudge.DescribeProblem(file, now, out var status) is not null)
            {
                return new(Unknown, IsUnhealthy: true);
            }

            var isOff = status!.Guarded.All(link => link.Attach == "none");
            return new(isOff ? "off" : status.Mode.ToString().ToLowerInvariant(), IsUnhealthy: status.Problems is [_, ..]);
        }
        catch (SlipwayException)
        {
            return new(Unknown, IsUnhealthy: false);
        }
    }

    private sealed record FilterState(string? Mode, bool IsUnhealthy);
}
