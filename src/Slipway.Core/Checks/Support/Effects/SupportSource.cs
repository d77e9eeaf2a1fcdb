using System.ComponentModel;
using System.Text.Json.Nodes;
using Slipway.Core.Cilium;
using Slipway.Core.Evidence;
using Slipway.Core.Filter;
using Slipway.Core.Troubles.Effects;

namespace Slipway.Core.Support.Effects;

/// <summary>Collects diagnostic data for a support bundle from the nodes, Kubernetes and the Cilium agents.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class SupportSource(ITalosFleet fleet, ICluster cluster)
{
    private const int LogLines = 20_000;

    /// <summary>
    /// The number of logs that are read concurrently. Masking secrets in a log uses one CPU and several times the log's size in memory.
    /// </summary>
    private const int LogsAtOnce = 2;

    private static readonly TimeSpan s_deadline = TimeSpan.FromSeconds(30);

    private long _gathered;

    /// <summary>
    /// The maximum number of characters in all files together. The bundle must fit into a support ticket and into memory.
    /// </summary>
    public long MostText { get; init; } = 64 * 1024 * 1024;

    internal SecretPlaces SecretPlaces { get; init; } = SecretPlaces.None;

    /// <summary>The size budget for query results. The rest is reserved for logs.</summary>
    private long MostAnswers => MostText / 2;

    /// <summary>The Kubernetes kinds to collect. Secrets are deliberately excluded.</summary>
    private static readonly (string ApiVersion, string Kind)[] s_kinds =
    [
        ("v1", "Node"),
        ("v1", "Event"),
        ("v1", "Pod"),
        ("v1", "Service"),
        ("apps/v1", "DaemonSet"),
        ("apps/v1", "Deployment"),
        ("cilium.io/v2", "CiliumNode"),
        ("cilium.io/v2", "CiliumEndpoint"),
        ("cilium.io/v2", "CiliumNetworkPolicy"),
        ("cilium.io/v2", "CiliumClusterwideNetworkPolicy"),
        ("networking.k8s.io/v1", "NetworkPolicy"),
    ];

    /// <summary>Name prefixes of the pods that serve the whole cluster. Other pods are collected only for the selected nodes.</summary>
    private static readonly string[] s_shared = ["cilium-operator", "hubble", "coredns"];

    private static readonly string[] s_files =
    [
        "/proc/version",
        "/proc/cmdline",
        "/proc/uptime",
        "/proc/meminfo",
        "/proc/modules",
        "/proc/net/dev",
        "/proc/net/route",
    ];

    private static readonly (string File, string[] Command)[] s_short =
    [
        ("status.txt", ["cilium-dbg", "status", "--verbose"]),
        ("status.json", ["cilium-dbg", "status", "-o", "json"]),
        ("health.json", ["cilium-health", "status", "-o", "json"]),
    ];

    private static readonly (string File, string[] Command)[] s_long =
    [
        ("policy.json", ["cilium-dbg", "policy", "get", "-o", "json"]),
        ("services.txt", ["cilium-dbg", "bpf", "lb", "list"]),
        ("flows.jsonl", ["hubble", "observe", "--output", "jsonpb", "--last", "1000", "--verdict", "DROPPED", "--verdict", "AUDIT"]),
        ("endpoints.json", ["cilium-dbg", "endpoint", "list", "-o", "json"]),
    ];

    /// <summary>Collects the items. A failed query becomes an item with the reason.</summary>
    public async Task<IReadOnlyList<SupportItem>> GatherAsync(IReadOnlyList<NodeSpec> nodes, CancellationToken cancellationToken)
    {
        var items = new List<SupportItem>();
        IReadOnlyList<ClusterPod> pods = [];
        try
        {
            var names = nodes.Select(node => node.Name).ToHashSet();
            pods =
            [
                .. (await cluster.FindPodsAsync(CiliumPlanner.ReleaseNamespace, "", cancellationToken)).Where(pod =>
                    Array.Exists(s_shared, name => pod.Name.StartsWith(name, StringComparison.Ordinal))
                    || (names.Contains(pod.Node) && pod.Name.StartsWith("cilium", StringComparison.Ordinal))
                ),
            ];
        }
        catch (SlipwayException error)
        {
            items.Add(new SupportItem("pods", null, error.Message));
        }

        items.AddRange(
            await InParallel.SelectAsync(
                Answers(nodes, [.. pods.Where(pod => pod.Images.ContainsKey(AgentQuestions.Container))]),
                (wanted, token) =>
                    Interlocked.Read(ref _gathered) <= MostAnswers
                        ? ReadAsync(wanted, long.MaxValue, token)
                        : Task.FromResult(
                            new SupportItem(
                                wanted.Path,
                                null,
                                $"left out: the other responses already total {MostAnswers >> 20} MB; use --node to query fewer nodes"
                            )
                        ),
                cancellationToken
            )
        );
        var logs = await LogsAsync(nodes, pods, cancellationToken);
        var share = Math.Max(MostText - _gathered, MostText - MostAnswers) / Math.Max(logs.Count, 1);
        var read = await InParallel.SelectAsync(
            logs,
            (wanted, token) => ReadLogsAsync(wanted, share, token),
            cancellationToken,
            LogsAtOnce
        );
        return [.. items, .. read.SelectMany(ofNode => ofNode)];
    }

    /// <summary>
    /// Lists the queries. Short, informative items from all nodes come first, because the size budget may not cover the rest.
    /// </summary>
    private List<Wanted> Answers(IReadOnlyList<NodeSpec> nodes, IReadOnlyList<ClusterPod> agents)
    {
        return
        [
            new("kubernetes/cilium-config.json", SettingsAsync),
            .. s_short.SelectMany(Ask),
            .. s_files.SelectMany(path => nodes.Select(node => File(node, path))),
            .. nodes.Where(ValidatorNodes.Contains).Select(node => File(node, FilterExtension.StatusFile)),
            .. s_kinds.Select(kind => new Wanted($"kubernetes/{kind.Kind}.json", token => ObjectsAsync(kind.ApiVersion, kind.Kind, token))),
            .. nodes.Select(node => File(node, "/proc/interrupts")),
            .. agents.Select(pod => new Wanted($"pods/{pod.Name}/metrics.txt", token =>
                cluster.GetFromPodAsync(pod, AgentQuestions.AgentMetricsPort, "/metrics", token)
            )),
            .. s_long.SelectMany(Ask),
        ];

        IEnumerable<Wanted> Ask((string File, string[] Command) asked) =>
            agents.Select(pod => new Wanted($"pods/{pod.Name}/{asked.File}", token => RunAsync(pod, asked.Command, token)));
    }

    /// <summary>The logs of each node, the most important last.</summary>
    private async Task<IReadOnlyList<IReadOnlyList<Wanted>>> LogsAsync(
        IReadOnlyList<NodeSpec> nodes,
        IReadOnlyList<ClusterPod> pods,
        CancellationToken cancellationToken
    )
    {
        var files = nodes.Zip(await InParallel.SelectAsync(nodes, FindLogsAsync, cancellationToken)).ToList();
        // Prefer the agent's log files on the node. Kubernetes would return the same log, and has none for an agent that has just died.
        var told = files.Where(found => found.Second.Count > 0).Select(found => found.First.Name).ToHashSet();
        var others =
            from pod in pods
            from container in pod.Images.Keys
            where container != AgentQuestions.Container || !told.Contains(pod.Node)
            select (
                pod.Node,
                Log: new Wanted($"pods/{pod.Name}/{container}.log", token => cluster.LogAsync(pod, container, LogLines, token))
            );
        return
        [
            .. others
                .Concat(files.SelectMany(found => found.Second.Select(path => (Node: found.First.Name, Log: Log(found.First, path)))))
                .GroupBy(log => log.Node, log => log.Log)
                .Select(ofNode => ofNode.ToList()),
        ];
    }

    /// <summary>Reads a node's logs within its size budget. The budget that one log does not use goes to the remaining logs.</summary>
    private async Task<IReadOnlyList<SupportItem>> ReadLogsAsync(
        IReadOnlyList<Wanted> logs,
        long share,
        CancellationToken cancellationToken
    )
    {
        var items = new List<SupportItem>();
        foreach (var log in logs)
        {
            items.Add(await ReadAsync(log, share / (logs.Count - items.Count), cancellationToken));
            share -= items[^1].Text?.Length ?? 0;
        }

        return items;
    }

    private async Task<SupportItem> ReadAsync(Wanted wanted, long most, CancellationToken cancellationToken)
    {
        try
        {
            var item = await wanted.Read(most, cancellationToken);
            Interlocked.Add(ref _gathered, item.Text?.Length ?? 0);
            return item;
        }
        catch (SlipwayException error)
        {
            return new SupportItem(wanted.Path, null, error.Message);
        }
    }

    /// <summary>Finds the logs of an agent's last two starts, the newest last.</summary>
    private async Task<IReadOnlyList<string>> FindLogsAsync(NodeSpec node, CancellationToken cancellationToken)
    {
        try
        {
            return [.. (await AgentLogs.FindAsync(fleet.Node(node), cancellationToken)).SelectMany(pod => pod.Reverse())];
        }
        catch (SlipwayException)
        {
            // The other files of this node will report the error.
            return [];
        }
    }

    private Wanted File(NodeSpec node, string path) => new($"nodes/{node.Name}{path}", token => FileAsync(node, path, token));

    private Wanted Log(NodeSpec node, string path)
    {
        var name = $"nodes/{node.Name}{path}";
        return new Wanted(name, async (most, token) =>
        {
            var end = new LogEnd(most);
            await fleet.Node(node).ReadLinesAsync(path, end.Add, token);
            return end.Prepare(name);
        });
    }

    private async Task<string> ObjectsAsync(string apiVersion, string kind, CancellationToken cancellationToken)
    {
        var found = await cluster.ObjectsAsync(apiVersion, kind, cancellationToken);
        var list = new JsonArray([.. found.Select(live => live.Content.DeepClone())]);
        ObjectCleaner.Clean(list, SecretPlaces);
        return list.ToJsonString(new System.Text.Json.JsonSerializerOptions { WriteIndented = true });
    }

    /// <summary>Reads the agents' configuration in their own format.</summary>
    private async Task<string> SettingsAsync(CancellationToken cancellationToken)
    {
        var id = new ManifestId("v1", "ConfigMap", CiliumPlanner.ReleaseNamespace, "cilium-config");
        var settings = await cluster.GetAsync(id, cancellationToken)
            ?? throw new SlipwayException(FailureReason.NotFound, $"{id} not found");
        return settings["data"]?.ToJsonString(new System.Text.Json.JsonSerializerOptions { WriteIndented = true }) ?? "{}";
    }

    private async Task<string> FileAsync(NodeSpec node, string path, CancellationToken cancellationToken)
    {
        var content = (await fleet.Node(node).ReadFilesAsync([path], cancellationToken))[path];
        return content.Text ?? throw new SlipwayException(FailureReason.NotFound, content.Problem ?? "not on this node");
    }

    private async Task<string> RunAsync(ClusterPod pod, string[] command, CancellationToken cancellationToken)
    {
        var result = await cluster.ExecAsync(
            pod,
            AgentQuestions.Container,
            command,
            ReadOnlyMemory<byte>.Empty,
            s_deadline,
            cancellationToken
        );
        return result.ExitCode == 0
            ? result.Output
            : throw new SlipwayException(FailureReason.Kubernetes, $"exit code {result.ExitCode}: {result.Error.Trim()}");
    }

    /// <param name="Read">Reads the item, given the maximum number of characters to keep.</param>
    private sealed record Wanted(string Path, Func<long, CancellationToken, Task<SupportItem>> Read)
    {
        public Wanted(string path, Func<CancellationToken, Task<string>> read)
            : this(path, async (most, token) => SupportText.Prepare(path, await read(token), most)) { }
    }
}
