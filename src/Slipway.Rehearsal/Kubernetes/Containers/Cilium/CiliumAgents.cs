using System.Collections.Concurrent;
using System.Globalization;
using System.Net;
using System.Security.Cryptography;
using System.Text;
using System.Text.Json.Nodes;
using Slipway.Core.Evidence.Answers;
using Slipway.Core.Flows;
using Slipway.Core.Policies;
using Slipway.Core.Validators;
using Slipway.Rehearsal.Kubernetes.Json;
using Slipway.Rehearsal.Kubernetes.Resources;

namespace Slipway.Rehearsal.Kubernetes.Containers.Cilium;

/// <summary>
/// Simulates the programs in the Cilium and Hubble containers. Their output has the real format and is derived from the cluster's objects;
/// no packets are sent.
/// </summary>
/// <param name="has">Whether a misconfiguration is injected on a node.</param>
/// <param name="hasFirewall">Whether Talos' firewall blocks a node's ingress.</param>
internal sealed class CiliumAgents(
    KubernetesStore store,
    TimeProvider time,
    Func<Misconfiguration, string, bool> has,
    Func<string, bool> hasFirewall,
    PolicyTrials trials,
    ValidatorContainers validators
) : IContainers
{
    private const string Agent = "cilium-agent";

    private const string LogSetting = "hubble-export-file-path";

    /// <summary>The number of pings per second that Talos' firewall admits from all senders combined.</summary>
    private const int AdmittedPings = 5;

    private readonly SimulatedConnections _connections = new(store, time, validators.Rpc);

    /// <summary>
    /// The checksums of each agent process's settings, cached at the first query. A running agent does not pick up later ConfigMap changes.
    /// </summary>
    private readonly ConcurrentDictionary<string, string> _settingsByStart = new();

    /// <summary>Whether each agent process started in audit mode, in which policies drop no packets.</summary>
    private readonly ConcurrentDictionary<string, bool> _auditByStart = new();

    /// <summary>Returns whether Talos on a node forwards CoreDNS queries to the node's resolver.</summary>
    public Func<string, bool> ForwardsDns { get; init; } = _ => false;

    /// <summary>Finds the links of a node's machine.</summary>
    public Func<string, IReadOnlyList<HostLink>> FindLinks { get; init; } = _ => [];

    /// <summary>Finds the time of a node's last install or wipe.</summary>
    public Func<string, DateTimeOffset?> FindInstall { get; init; } = _ => null;

    public Func<string, OldNatRules> FindOldRules { get; init; } = _ => OldNatRules.None;

    public async Task<CommandAnswer?> RunAsync(JsonObject pod, ContainerCommand command, CancellationToken cancellationToken) =>
        CheckedCommands.FindRefusal(command.Arguments)
        ?? command.Container switch
        {
            ValidatorObjects.Container => await validators.RunAsync(pod, command, cancellationToken),
            Agent => Run(View(pod), [.. command.Arguments]),
            SimulatedProbes.Container => new SimulatedProbes(_connections, FindOldRules).Run(pod, command),
            _ => null,
        };

    public PortAnswer? Read(JsonObject pod, int port, string path) =>
        (pod.Text("metadata", "labels", "k8s-app"), port, path) switch
        {
            ("cilium", 9962, "/metrics") => new PortAnswer(200, AgentMetrics.Cilium(View(pod))),
            ("cilium", 9965, "/metrics") => new PortAnswer(200, AgentMetrics.Hubble(View(pod))),
            ("hubble-ui", 8081, "/") => new PortAnswer(
                200,
                "<!doctype html><html><head><title>Hubble UI</title></head><body></body></html>\n"
            ),
            _ => null,
        };

    public string Log(JsonObject pod, string container) => SimulatedWork.Log(pod, container);

    public int Finish(JsonObject pod) => SimulatedWork.FindCommand(pod) is { } command ? validators.Work(command) : 0;

    private AgentView View(JsonObject pod)
    {
        var agent = new AgentView(store, time, has, pod)
        {
            Links = FindLinks(pod.Text("spec", "nodeName") ?? ""),
            FindInstall = FindInstall,
            IsTried = trials.IsOn(pod.Text("metadata", "name") ?? ""),
            IsOpened = trials.IsOpened(pod.Text("metadata", "name") ?? ""),
            IsCompiling = trials.IsCompiling(pod.Text("metadata", "name") ?? ""),
        };
        agent.StartedInAudit = _auditByStart.GetOrAdd(agent.Start, agent.StartedInAudit);
        Await(agent.TimeToForce);
        return agent;
    }

    /// <summary>
    /// Lets the virtual clock advance by the given span. This needs a timer, because the clock only jumps to pending timers.
    /// </summary>
    private void Await(TimeSpan span)
    {
        if (span > TimeSpan.Zero)
        {
            time.CreateTimer(_ => { }, null, span, Timeout.InfiniteTimeSpan);
        }
    }

    private CommandAnswer? Run(AgentView agent, string[] words) =>
        words switch
        {
            ["cilium-dbg", "status", ..] => Json(AgentStatusJson.Write(agent)),
            ["cilium-dbg", "endpoint", "list" or "get", ..] => Json(new JsonArray(HostEndpoint(agent))),
            ["cilium-dbg", "policy", "get", ..] => Json(
                AgentPolicyJson.Write(agent.Loaded.Select(Manifest.Read), agent.Revision, agent.Minor)
            ),
            ["bash", "-c", _, AgentSettings.ScriptName, _] => new(0, _settingsByStart.GetOrAdd(agent.Start, _ => Checksums(agent))),
            ["bash", "-c", _, DnsLookup.ScriptName, var server, ..] => new(0, $"81 27 129 {128 + LookUp(agent, server)}\n"),
            ["cilium-health", "status", ..] => Json(Health(agent)),
            ["hubble", "list", "nodes", ..] when store.Find(BuiltInResources.Deployments, "kube-system", "hubble-relay") is null => new(
                1,
                "",
                "rpc error: code = Unavailable desc = connection refused\n"
            ),
            ["hubble", "list", "nodes", ..] => Json(HubbleJson.Nodes(agent)),
            ["hubble", "status", ..] => Json(HubbleJson.Status(agent)),
            ["hubble", "observe", "--type", _, "--from-ip", var source, ..] => Flows(agent, attempt => attempt.Source == source),
            ["hubble", "observe", "--output", _, "--first" or "--last", "1"] => new CommandAnswer(
                0,
                HubbleJson.End(agent, oldest: words[4] == "--first")
            ),
            ["bash", "-c", _, FlowLogFile.Name, var file, ..] when file != agent.Config(LogSetting) => new(
                3,
                "",
                $"the agent writes no flows to {file}\n"
            ),
            ["bash", "-c", _, FlowLogFile.Name, _, _, var seconds, ..] => new CommandAnswer(
                0,
                HubbleJson.Log(agent, _connections.Judged, long.Parse(seconds, CultureInfo.InvariantCulture))
            ),
            ["hubble", "observe", ..] => Flows(agent, attempt => !attempt.IsAllowed),
            ["iptables-save", ..] => new CommandAnswer(0, Iptables(agent)),
            ["tc", "qdisc", "show", ..] => new CommandAnswer(0, Queues(agent)),
            ["stat", "-c", "%s", var file] => MeasureLog(agent, file),
            // An agent uses its node's network, so it can reach services on the node's loopback address.
            _ => validators.Rpc.Run(agent.Node, words) ?? trials.Run(agent.Node, agent.Pod, words),
        };

    /// <summary>
    /// Returns the <c>sha256sum</c> output for the agent's settings. Cilium adds config-sources to the settings from the ConfigMap.
    /// </summary>
    private static string Checksums(AgentView agent) =>
        string.Concat(
            agent
                .SettingNames.Append("config-sources")
                .Select(name => $"{Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes($"{agent.Config(name)}")))}  {name}\n")
        );

    /// <summary>
    /// Returns CoreDNS' response code for an external name. From Cilium 1.19, host policies apply to the queries that CoreDNS forwards to
    /// the node's resolver.
    /// </summary>
    private int LookUp(AgentView agent, string server)
    {
        const int ServerFailure = 2,
            NoSuchName = 3;
        var isJudged = ForwardsDns(agent.Node) && agent is { Minor: >= 19, Enforcement: "ingress", IsCompiling: false };
        return isJudged && !_connections.AllowsResolver(IPAddress.Parse(server)) ? ServerFailure : NoSuchName;
    }

    private CommandAnswer Flows(AgentView agent, Func<EvaluatedConnection, bool> filter) =>
        new(0, HubbleJson.Observe(agent, _connections.Judged, filter));

    /// <summary>
    /// Returns the <c>stat</c> output for the size of the flow log. The agent creates that file when policies first deny a flow.
    /// </summary>
    private CommandAnswer MeasureLog(AgentView agent, string file) =>
        file == agent.Config(LogSetting)
        && HubbleJson.Observe(agent, _connections.Judged, attempt => !attempt.IsAllowed).Length is > 0 and var size
            ? new(0, $"{size}\n")
            : new(1, "", $"stat: cannot statx '{file}': No such file or directory\n");

    private static CommandAnswer Json(JsonNode answer) => new(0, answer.ToJsonString(JsonAccess.Output) + "\n");

    /// <summary><c>cilium-health status -o json</c>: the results of the last round of probes.</summary>
    private JsonObject Health(AgentView agent)
    {
        Await(agent.Nodes.Select(agent.TimeToProbe).DefaultIfEmpty().Max());
        return new()
        {
            ["local"] = new JsonObject { ["name"] = $"{agent.ClusterName}/{agent.Node}" },
            ["nodes"] = new JsonArray([
                .. agent.Nodes.Select(node => new JsonObject
                {
                    ["name"] = $"{agent.ClusterName}/{node.Name}",
                    ["host"] = HealthPlace(agent.Reaches(node), LosesPing(agent, node.Name)),
                    ["health-endpoint"] = HealthPlace(agent.Reaches(node), losesPing: false),
                }),
            ]),
            ["timestamp"] = agent.Now.Timestamp(),
        };
    }

    /// <summary>
    /// True if the target's firewall rate-limits this agent's ping. All agents ping in the same second, ordered by node name.
    /// </summary>
    private bool LosesPing(AgentView agent, string target) =>
        target != agent.Node
        && hasFirewall(target)
        && agent.Nodes.Where(node => node.Name != target).Take(AdmittedPings).All(node => node.Name != agent.Node);

    private static JsonObject HealthPlace(bool answers, bool losesPing) =>
        new()
        {
            ["primary-address"] = new JsonObject { ["icmp"] = HealthPath(answers && !losesPing), ["http"] = HealthPath(answers) },
            ["secondary-addresses"] = new JsonArray(),
        };

    private static JsonObject HealthPath(bool answers) =>
        answers ? new JsonObject { ["latency"] = 500_000 } : new JsonObject { ["status"] = "Connection timed out" };

    /// <summary>Builds the host endpoint as <c>cilium-dbg endpoint get -o json</c> prints it.</summary>
    private static JsonObject HostEndpoint(AgentView agent) =>
        new()
        {
            ["id"] = 1000,
            ["spec"] = new JsonObject { ["options"] = new JsonObject { ["PolicyAuditMode"] = agent.IsAudit ? "Enabled" : "Disabled" } },
            ["status"] = new JsonObject
            {
                ["identity"] = new JsonObject { ["id"] = 1, ["labels"] = new JsonArray("reserved:host") },
                ["state"] = agent.IsInForce && !agent.IsCompiling ? "ready" : "regenerating",
                ["policy"] = new JsonObject
                {
                    ["realized"] = EndpointPolicy(agent, agent.Enforcement, agent.IsInForce ? agent.Revision : 1),
                    ["spec"] = EndpointPolicy(agent, agent.Enforcement, agent.HostRevision),
                },
            },
        };

    private static JsonObject EndpointPolicy(AgentView agent, string enabled, long revision) =>
        new()
        {
            ["id"] = 1,
            ["policy-enabled"] = enabled,
            ["policy-revision"] = revision,
            ["l4"] = new JsonObject
            {
                ["ingress"] = new JsonArray([
                    .. (enabled == "none" ? [] : agent.Policies).Select(name => new JsonObject
                    {
                        ["derived-from-rules"] = new JsonArray(new JsonArray($"k8s:io.cilium.k8s.policy.name={name}")),
                    }),
                ]),
            },
        };

    /// <summary>Output of <c>iptables-save</c>.</summary>
    private string Iptables(AgentView agent)
    {
        var hasKubeProxy = agent.Has(Misconfiguration.KubeProxyRules) || agent.Config("kube-proxy-replacement") == "false";
        var nat = hasKubeProxy
            ? """
                :KUBE-SERVICES - [0:0]
                -A PREROUTING -m comment --comment "kubernetes service portals" -j KUBE-SERVICES

                """
            : "";
        if (agent.Config("enable-ipv4-masquerade") == "true" && agent.Config("enable-bpf-masquerade") != "true")
        {
            nat += "-A CILIUM_POST_nat -m comment --comment \"cilium masquerade non-cluster\" -j MASQUERADE\n";
        }

        return $"""
            *nat
            :PREROUTING ACCEPT [0:0]
            {nat}{FindOldRules(agent.Node).Iptables}COMMIT
            *filter
            :INPUT ACCEPT [0:0]
            :CILIUM_INPUT - [0:0]
            -A INPUT -m comment --comment "cilium-feeder: CILIUM_INPUT" -j CILIUM_INPUT
            -A CILIUM_INPUT -m mark --mark 0x200/0xf00 -m comment --comment "cilium: rehearsed" -j ACCEPT
            COMMIT

            """;
    }

    /// <summary>Output of <c>tc</c>. From Cilium 1.20, fq is set on a bond's members instead of the bond (cilium/cilium#45370).</summary>
    private static string Queues(AgentView agent)
    {
        var paces = !agent.Has(Misconfiguration.NoFairQueue) && agent.Config("enable-bandwidth-manager") == "true";
        var paced = agent
            .Links.Where(link => paces && link.IsDevice)
            .SelectMany(link => agent.Minor >= 20 && link.Members.Count > 0 ? link.Members : [link.Name])
            .ToHashSet();
        return string.Concat(agent.Links.Select(Describe).Prepend("qdisc noqueue 0: dev lo root refcnt 2\n"));

        string Describe(HostLink link)
        {
            var kind = paced.Contains(link.Name) ? "fq" : "pfifo_fast";
            return link switch
            {
                { IsVirtual: true } when !paced.Contains(link.Name) => $"qdisc noqueue 0: dev {link.Name} root refcnt 2\n",
                { Queues: 1 } => $"qdisc {kind} 8001: dev {link.Name} root refcnt 2\n",
                _ => $"qdisc mq 8001: dev {link.Name} root\n"
                    + string.Concat(
                        Enumerable.Range(1, link.Queues).Select(queue => $"qdisc {kind} 0: dev {link.Name} parent 8001:{queue:x}\n")
                    ),
            };
        }
    }
}
