using System.Globalization;
using System.Text.Json.Nodes;
using Slipway.Rehearsal.Kubernetes.Json;

namespace Slipway.Rehearsal.Kubernetes.Containers.Cilium;

/// <summary>
/// The programs in the containers of Cilium and Hubble. They answer in the form of the real ones, from what the cluster's objects say, and
/// move no packet.
/// </summary>
/// <param name="has">Whether a node has a fault on order.</param>
/// <param name="boots">How often a node has booted.</param>
internal sealed class CiliumAgents(
    KubernetesStore store,
    TimeProvider time,
    Func<Misconfiguration, string, bool> has,
    PolicyTrials trials,
    Func<string, int> boots
) : IContainers
{
    private const string Agent = "cilium-agent";

    private readonly SimulatedConnections _connections = new(store, time);

    private readonly SimulatedValidators _validators = new(time, has, boots);

    public Task<CommandAnswer?> RunAsync(JsonObject pod, ContainerCommand command, CancellationToken cancellationToken) =>
        Task.FromResult(
            command.Container switch
            {
                Agent => Run(View(pod), [.. command.Arguments]),
                SimulatedProbes.Container => new SimulatedProbes(_connections).Run(pod, command),
                _ => null,
            }
        );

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

    public string Log(JsonObject pod, string container) => "";

    private AgentView View(JsonObject pod)
    {
        var agent = new AgentView(store, time, has, pod)
        {
            IsTried = trials.IsOn(pod.Text("metadata", "name") ?? ""),
            IsOpened = trials.IsOpened(pod.Text("metadata", "name") ?? ""),
            IsCompiling = trials.IsCompiling(pod.Text("metadata", "name") ?? ""),
        };
        if (agent.TimeToForce > TimeSpan.Zero)
        {
            // Time leaps only to what somebody waits for, and whoever asks now waits for this.
            time.CreateTimer(_ => { }, null, agent.TimeToForce, Timeout.InfiniteTimeSpan);
        }

        return agent;
    }

    private CommandAnswer? Run(AgentView agent, string[] words) =>
        words switch
        {
            ["cilium-dbg", "status", ..] => Json(AgentStatusJson.Write(agent)),
            ["cilium-dbg", "endpoint", "list" or "get", ..] => Json(new JsonArray(HostEndpointJson.Write(agent))),
            ["cilium-health", "status", ..] => Json(HealthJson.Write(agent)),
            ["hubble", "list", "nodes", ..] => Json(HubbleJson.Nodes(agent)),
            ["hubble", "status", ..] => Json(HubbleJson.Status(agent)),
            ["hubble", "observe", "--type", _, "--from-ip", var source, ..] => Flows(agent, attempt => attempt.Source == source),
            ["hubble", "observe", ..] => Flows(agent, attempt => !attempt.IsAllowed),
            ["iptables-save", ..] => new CommandAnswer(0, KernelText.Iptables(agent)),
            ["tc", "qdisc", "show", ..] => new CommandAnswer(0, KernelText.Queues(agent)),
            // A made-up size of what Hubble has written.
            ["stat", "-c", "%s", _] => new CommandAnswer(0, string.Create(CultureInfo.InvariantCulture, $"{agent.SecondsUp * 400}\n")),
            // An agent shares its node's network, and so reaches what listens there on the loopback address.
            _ => _validators.Run(agent.Node, words) ?? trials.Run(agent.Node, agent.Pod, words),
        };

    private CommandAnswer Flows(AgentView agent, Func<JudgedConnection, bool> filter) =>
        new(0, HubbleJson.Observe(agent, _connections.Judged, filter));

    private static CommandAnswer Json(JsonNode answer) => new(0, answer.ToJsonString(JsonAccess.Output) + "\n");
}
