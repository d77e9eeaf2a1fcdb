using System.Globalization;
using Slipway.Core.Evidence.Answers;
using Slipway.Core.Evidence.Effects;
using Slipway.Core.Ports;
using Slipway.Core.Running;

namespace Slipway.Core.Flows.Effects;

/// <summary>
/// Asks Hubble on each node for refused packets, by the program that Cilium's agent brings along. Works without the relay, and tells which
/// nodes gave no answer. Each call returns only what is new.
/// </summary>
/// <param name="nodes">Names of the nodes to ask.</param>
/// <param name="back">How far the first call looks back, by the nodes' clocks.</param>
public sealed class FlowSource(IPods pods, IReadOnlyList<string> nodes, TimeSpan back)
{
    /// <summary>Limit on flows from one node; 2 KB each.</summary>
    private const int MostFlows = 2000;

    private readonly Dictionary<string, DateTimeOffset> _newest = new(StringComparer.Ordinal);

    public async Task<GatheredFlows> ReadAsync(CancellationToken cancellationToken)
    {
        var agents = await AgentPods.FindByNodeAsync(pods, cancellationToken);
        var answers = await InParallel.SelectAsync(
            nodes,
            async (node, token) =>
            {
                var agent = new AgentQueries(pods, agents.GetValueOrDefault(node), AgentPods.Missing);
                var answer = await ReadAsync(node, agent, token);
                return (Node: node, Log: answer.Value, answer.Problem);
            },
            cancellationToken
        );
        var notes = new List<string>();
        foreach (var (node, log, problem) in answers)
        {
            if (problem is not null)
            {
                notes.Add($"{node}: {problem}");
            }
            else if (log!.Lost > 0)
            {
                notes.Add($"{node}: Hubble lost {log.Lost} events, so the list is incomplete");
            }
            else if (log.Flows.Count >= MostFlows)
            {
                notes.Add($"{node}: only the last {MostFlows} refused packets were read");
            }
        }

        var fresh = answers.SelectMany(answer => answer.Log is null ? [] : TakeNew(answer.Node, answer.Log.Flows));
        return new GatheredFlows([.. fresh.OrderBy(flow => flow.Time)], answers.Count(answer => answer.Problem is not null), notes);
    }

    private Task<Answer<FlowLog>> ReadAsync(string node, AgentQueries agent, CancellationToken cancellationToken)
    {
        var since = _newest.TryGetValue(node, out var newest)
            ? newest.ToString("yyyy-MM-dd'T'HH:mm:ss.fffffff'Z'", CultureInfo.InvariantCulture)
            : string.Create(CultureInfo.InvariantCulture, $"{(long)back.TotalSeconds}s");
        return agent.RunAsync(
            [
                .. (string[])["hubble", "observe", "--output", "jsonpb", "--verdict", "DROPPED", "--verdict", "AUDIT"],
                .. (string[])["--since", since, "--last", MostFlows.ToString(CultureInfo.InvariantCulture)],
            ],
            FlowReader.ReadAnswer,
            cancellationToken
        );
    }

    private List<Flow> TakeNew(string node, IReadOnlyList<Flow> flows)
    {
        var known = _newest.GetValueOrDefault(node);
        var fresh = flows.Where(flow => flow.Time > known).ToList();
        if (fresh.Count > 0)
        {
            _newest[node] = fresh.Max(flow => flow.Time);
        }

        return fresh;
    }
}

/// <param name="Silent">Nodes that gave no answer.</param>
/// <param name="Notes">Missing data, with reasons.</param>
public sealed record GatheredFlows(IReadOnlyList<Flow> Flows, int Silent, IReadOnlyList<string> Notes);
