using System.ComponentModel;
using System.Text.RegularExpressions;
using Slipway.Core.Doctor;

namespace Slipway.Core.Troubles.Effects;

/// <summary>
/// Reads the log of Cilium's agent through the Talos API. This works while Kubernetes is down, and includes the log of an agent that has
/// just died.
/// </summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public static partial class AgentLogs
{
    private const string Started = "Daemon initialization completed";

    /// <summary>
    /// Returns the known failures on a node, or one passing result if there are none. An unreadable log yields an unknown result.
    /// </summary>
    public static Task<IReadOnlyList<CheckLine>> ExamineAsync(ITalosNode node, CancellationToken cancellationToken) =>
        OrUnknown(async () =>
        {
            var agents = await FindAsync(node, cancellationToken);
            var lines = new List<CheckLine>();
            foreach (var starts in agents)
            {
                lines.AddRange(await OrUnknown(() => ExamineAsync(node, starts, cancellationToken)));
            }

            if (lines.Count > 0)
            {
                return lines;
            }

            return [agents.Count > 0 ? Healthy() : Unknown("no pod of Cilium has a log on this node")];
        });

    /// <summary>Finds the logs of the last two starts of each agent pod, newest first.</summary>
    public static async Task<IReadOnlyList<IReadOnlyList<string>>> FindAsync(ITalosNode node, CancellationToken cancellationToken)
    {
        var pods = (await node.ListFoldersAsync([PodLogs.Folder], cancellationToken)).GetValueOrDefault(PodLogs.Folder) ?? [];
        var agents = pods.Where(name => AgentPod().IsMatch(name)).Select(name => $"{PodLogs.Folder}/{name}").ToList();
        // The init container 'config' fetches the agent's settings from Kubernetes. If it fails, the agent never starts.
        var folders = await node.ListFoldersAsync(
            [.. agents.Select(pod => $"{pod}/cilium-agent"), .. agents.Select(pod => $"{pod}/config")],
            cancellationToken
        );
        return
        [
            .. agents
                .Select(pod => folders.ContainsKey($"{pod}/cilium-agent") ? $"{pod}/cilium-agent" : $"{pod}/config")
                .Select(folder => PodLogs.SelectLastStarts(folder, folders.GetValueOrDefault(folder) ?? [])),
        ];
    }

    /// <summary>
    /// Checks the log of the latest start. If the agent has not finished starting, also checks the previous log, which shows why it
    /// restarted.
    /// </summary>
    private static async Task<IReadOnlyList<CheckLine>> ExamineAsync(
        ITalosNode node,
        IReadOnlyList<string> starts,
        CancellationToken cancellationToken
    )
    {
        foreach (var path in starts)
        {
            var log = new AgentLog();
            var hasStarted = false;
            await node.ReadLinesAsync(
                path,
                line =>
                {
                    log.Add(line);
                    hasStarted |= line.Contains(Started, StringComparison.Ordinal);
                },
                cancellationToken
            );
            if (log.Failures is { Count: > 0 } lines)
            {
                return lines;
            }

            if (hasStarted)
            {
                break;
            }
        }

        return [];
    }

    private static async Task<IReadOnlyList<CheckLine>> OrUnknown(Func<Task<IReadOnlyList<CheckLine>>> examine)
    {
        try
        {
            return await examine();
        }
        catch (SlipwayException error)
        {
            return [Unknown(error.Message) with { Fix = error.Hint }];
        }
    }

    private static CheckLine Healthy() =>
        CheckLine.From("cilium.log", Why, Verdict.Pass("no known failure", "no known failure in the agent's log"));

    private static CheckLine Unknown(string reason) => CheckLine.Unknown("cilium.log", reason, Why);

    private const string Why = "the agent logs why it does not start, and which policies it refuses";

    /// <summary>Matches the agent's pods, but not those of the operator or Envoy.</summary>
    [GeneratedRegex("^kube-system_cilium-[a-z0-9]{5}_")]
    private static partial Regex AgentPod();
}
