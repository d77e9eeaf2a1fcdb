using System.ComponentModel;
using System.Text.Json.Serialization;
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

    /// <summary>The filter's actual flood protection, regardless of the spec; null if the node is not a validator node.</summary>
    [JsonInclude]
    internal FilterProtection? FilterProtection { get; private init; }

    /// <summary>Like <see cref="Filter"/>, but also where the spec wants none.</summary>
    internal string? RunningFilter { get; private init; }

    /// <summary>True if the spec wants a filter, and the node's image has none.</summary>
    internal bool IsFilterMissing => Filter is not null && FilterProtection?.State == FilterState.Missing;

    /// <summary>Queries each node that has a host policy or is a validator node.</summary>
    internal static async Task<IReadOnlyList<NodeProtection>> AskAsync(RunContext run, CancellationToken cancellationToken)
    {
        var spec = run.Wanted.Spec;
        var guarded = HostPolicyNodes.Find(run.Wanted);
        var agents = run.Facts.Cluster.ApiReady ? await AgentPods.For(run).FindAsync(guarded, cancellationToken) : [];
        return await InParallel.SelectAsync(
            [.. run.Wanted.ActiveNodes.Where(node => guarded.Contains(node) || ValidatorNodes.Contains(node))],
            async (NodeSpec node, CancellationToken token) =>
            {
                var filter = ValidatorNodes.Contains(node) ? await AskFilterAsync(run, node, token) : null;
                var wanted = AgentConfigJson.IsWanted(spec, node) ? filter : null;
                var policies = guarded.Contains(node)
                    ? await AskPoliciesAsync(agents.FirstOrDefault(pair => pair.Node == node).Agent, token)
                    : null;
                return new NodeProtection(node.Name, policies, wanted?.Mode)
                {
                    RunningFilter = filter?.Mode,
                    IsFilterUnwell = wanted is { IsUnwell: true },
                    FilterProtection = filter?.Protection.WithStep(spec, node),
                };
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

    private static async Task<FilterAnswer> AskFilterAsync(RunContext run, NodeSpec node, CancellationToken cancellationToken)
    {
        var seen = run.Facts.Nodes[node.Name];
        var protection = FilterProtection.Decide(seen);
        return seen switch
        {
            { Mode: not NodeMode.Configured } => new(protection, Unknown, IsUnwell: false),
            { IsFilterStopped: true } => new(protection, "stopped", IsUnwell: true),
            _ when protection.State == FilterState.Missing => new(protection, Unknown, IsUnwell: false),
            _ => await AskAgentAsync(run.Ports.Fleet.Node(node), cancellationToken),
        };
    }

    /// <summary>Reads the status again, because the observation lacks the agent's problems and the node's exact time.</summary>
    private static async Task<FilterAnswer> AskAgentAsync(ITalosNode node, CancellationToken cancellationToken)
    {
        try
        {
            var nodeTime = (await node.DetailAsync(cancellationToken)).Clock?.Local;
            var (file, now) = await FilterStatusReading.ReadAsync(node, nodeTime, cancellationToken);
            var problem = FilterJudge.DescribeProblem(file, now, out var status);
            var protection = status?.DecideProtection(now) ?? FilterProtection.Unknown(problem);
            if (protection.State == FilterState.Unknown)
            {
                return new(protection, Unknown, IsUnwell: true);
            }

            var mode = protection.State == FilterState.Off ? FilterMode.Off : status!.Mode;
            var isUnwell = status!.Problems?.Any(found => !FilterStatus.IsFallback(found)) == true;
            return new(protection, mode.ToString().ToLowerInvariant(), isUnwell);
        }
        catch (SlipwayException error)
        {
            return new(FilterProtection.Unknown(error.Message), Unknown, IsUnwell: false);
        }
    }

    private sealed record FilterAnswer(FilterProtection Protection, string Mode, bool IsUnwell);
}
