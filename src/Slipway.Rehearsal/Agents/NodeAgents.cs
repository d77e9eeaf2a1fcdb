using System.Collections.Concurrent;

namespace Slipway.Rehearsal.Agents;

/// <summary>The real agents of a rehearsal, one for each machine whose image includes the extension.</summary>
internal sealed class NodeAgents(AgentProgram program) : IDisposable
{
    private readonly string _folder = Directory.CreateTempSubdirectory("slipway-agents-").FullName;
    private readonly ConcurrentDictionary<string, NodeAgent> _agents = new(StringComparer.Ordinal);
    private readonly ConcurrentBag<NodeAgent> _ended = [];

    /// <summary>
    /// Starts the service. After a restart within the same boot, the agent finds the kernel state that its previous process left.
    /// </summary>
    /// <param name="links">Names of the machine's NICs.</param>
    /// <param name="config">The file in the service's container; null when there is none.</param>
    public void Start(string node, IReadOnlyList<string> links, string? config)
    {
        if (Find(node) is { } agent)
        {
            agent.Start(config);
            return;
        }

        _agents[node] = new NodeAgent(program, Path.Combine(_folder, $"{node}-{Guid.NewGuid():N}"), links, config);
    }

    /// <summary>Stops a node's agent without waiting for it to exit, because waiting would block all simulated machines.</summary>
    public void Remove(string node)
    {
        if (_agents.TryRemove(node, out var agent))
        {
            agent.End();
            _ended.Add(agent);
        }
    }

    /// <summary>Returns a node's agent; null if it has none.</summary>
    public NodeAgent? Find(string node) => _agents.GetValueOrDefault(node);

    public void Dispose()
    {
        foreach (var node in _agents.Keys)
        {
            Remove(node);
        }

        foreach (var agent in _ended)
        {
            agent.Dispose();
        }

        Directory.Delete(_folder, recursive: true);
    }
}
