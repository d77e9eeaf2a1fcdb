using System.Collections.Concurrent;
using System.Net;
using System.Text.Json.Nodes;
using Slipway.Core.Policies;
using Slipway.Core.Policies.Simulation;
using Slipway.Core.Validators;
using Slipway.Rehearsal.Kubernetes.Controllers;
using Slipway.Rehearsal.Kubernetes.Json;
using Slipway.Rehearsal.Kubernetes.Resources;

namespace Slipway.Rehearsal.Kubernetes.Containers;

/// <summary>
/// Determines from the cluster's network policies whether a probe's connection succeeds. No packets are sent between simulated machines.
/// </summary>
internal sealed class SimulatedConnections(KubernetesStore store, TimeProvider time, SimulatedValidators validators)
{
    private readonly ConcurrentQueue<EvaluatedConnection> _judged = new();

    /// <summary>The evaluated connections, oldest first.</summary>
    public IEnumerable<EvaluatedConnection> Judged => _judged;

    private bool IsAudit => Setting("policy-audit-mode") == "true";

    /// <returns>The outcome as slipway-probe prints it.</returns>
    public string Connect(JsonObject pod, IPEndPoint target)
    {
        // 127.0.0.1 is the pod itself; simulated nodes use other loopback addresses.
        if (target.Address.Equals(IPAddress.Loopback))
        {
            return "answered";
        }

        var service = All(BuiltInResources.Services).FirstOrDefault(found => found.Text("spec", "clusterIP") == $"{target.Address}");
        if (service is not null)
        {
            return FindBackend(service, target.Port) is { } backend ? Connect(pod, backend) : "refused";
        }

        if (All(BuiltInResources.Nodes).FirstOrDefault(found => Addresses(found).Contains($"{target.Address}")) is not { } node)
        {
            var end = FindPod(target.Address) is { } server ? End(server) : NetworkEnd.Outside(target.Address);
            return Judge(pod, end, target) ? "answered" : "timed-out";
        }

        if (!Judge(pod, NodeEnd(node), target))
        {
            return "timed-out";
        }

        return HasRpcAt(node.Text("metadata", "name")!, target) ? "answered" : "refused";
    }

    /// <summary>
    /// Simulates a SYN to a NodePort. Every node responds if the Service has a ready backend; host policies do not apply
    /// (cilium/cilium#12781).
    /// </summary>
    public string SendSyn(IPEndPoint target)
    {
        if (!All(BuiltInResources.Nodes).Any(node => Addresses(node).Contains($"{target.Address}")))
        {
            return "timed-out";
        }

        var backends =
            from service in All(BuiltInResources.Services)
            from port in service.Items("spec", "ports")
            where port.Number("nodePort") == target.Port
            select FindBackend(service, (int)(port.Number("port") ?? 0));
        return backends.Any(backend => backend is not null) ? "answered" : "refused";
    }

    /// <summary>True if the enforced policies let the pod with this address query its node's DNS resolver.</summary>
    public bool AllowsResolver(IPAddress address) =>
        FindPod(address) is { } pod
        && store.Find(BuiltInResources.Nodes, "", pod.Text("spec", "nodeName")!) is { } node
        && Simulation().Judge(End(pod), NodeEnd(node.Json), 53, Transport.Udp).Outcome == PolicyOutcome.Allowed;

    public string Resolve(JsonObject pod, string name) => Simulation().AllowsLookup(End(pod), name) ? "answered" : "no-such-name";

    /// <summary>Sends a packet that must not be fragmented. A tunnel lowers the MTU of pod routes by 50 bytes (pkg/mtu/mtu.go).</summary>
    public string Send(int size)
    {
        var overhead = Setting("routing-mode") == "native" ? 0 : 50;
        var hasMtu = int.TryParse(Setting("mtu"), out var mtu) && mtu > 0;
        return hasMtu && size > mtu - overhead ? "too-big" : "answered";
    }

    private string? Setting(string key) => store.Find(BuiltInResources.ConfigMaps, "kube-system", "cilium-config")?.Json.Text("data", key);

    private bool Judge(JsonObject pod, NetworkEnd destination, IPEndPoint target)
    {
        var verdict = Simulation().Judge(End(pod), destination, target.Port);
        var isEgress = verdict.Reason.StartsWith("egress", StringComparison.Ordinal);
        var node = isEgress ? pod.Text("spec", "nodeName") : destination.On;
        _judged.Enqueue(
            new EvaluatedConnection(time.GetUtcNow(), pod.Text("status", "podIP") ?? "", $"{target.Address}", target.Port)
            {
                Pod = (pod.Text("metadata", "namespace") ?? "", pod.Text("metadata", "name") ?? ""),
                SourcePort = 40_001 + (_judged.Count % 20_000),
                IsAllowed = verdict.Outcome == PolicyOutcome.Allowed,
                IsEgress = isEgress,
                JudgedOn = verdict is { Outcome: PolicyOutcome.Allowed, Policy: null } ? null : node,
                Entity = destination.Kind switch
                {
                    EndKind.Node => destination.On == node ? "host" : "remote-node",
                    EndKind.Outside => "world",
                    _ => null,
                },
            }
        );
        return verdict.GetsThrough;
    }

    private PolicySimulation Simulation() =>
        new(
            PolicySet
                .Kinds.Select(kind => store.Registry.Stored($"{kind.Kind.ToLowerInvariant()[..^1]}ies.cilium.io"))
                .OfType<ResourceType>()
                .SelectMany(type => store.List(type).Items)
                .Select(policy => new Manifest(
                    new ManifestId("cilium.io/v2", policy.Json.Text("kind") ?? "", policy.Namespace, policy.Name),
                    policy.Json
                )),
            IsAudit
        );

    private IEnumerable<JsonObject> All(ResourceType type) => store.List(type).Items.Select(item => item.Json);

    private JsonObject? FindPod(IPAddress address) =>
        All(BuiltInResources.Pods).FirstOrDefault(pod => pod.Text("status", "podIP") == $"{address}" && !pod.Flag("spec", "hostNetwork"));

    /// <summary>Finds a Service's backend. A Service forwards only its listed ports, and only to ready pods in its namespace.</summary>
    private IPEndPoint? FindBackend(JsonObject service, int port) =>
        (
            from listed in service.Items("spec", "ports")
            where listed.Number("port") == port
            from pod in All(BuiltInResources.Pods)
            where pod.Text("metadata", "namespace") == service.Text("metadata", "namespace")
            where pod.HasLabels(service.At("spec", "selector")) && Conditions.IsTrue(pod, "Ready")
            select new IPEndPoint(IPAddress.Parse(pod.Text("status", "podIP")!), (int)(listed.Number("targetPort") ?? port))
        ).FirstOrDefault();

    /// <summary>True if a validator's RPC listens at the target. A private RPC without a bind address listens only on loopback.</summary>
    private bool HasRpcAt(string node, IPEndPoint target) =>
        All(BuiltInResources.Pods)
            .Where(pod => pod.Text("spec", "nodeName") == node && pod.Text("status", "phase") == "Running")
            .Select(pod => PodJson.ReadOptions(pod["spec"]).ToLookup(option => option.Name, option => option.Value))
            .Where(options => options["--rpc-port"].Contains($"{target.Port}"))
            .Select(options => options["--rpc-bind-address"].FirstOrDefault(options.Contains("--private-rpc") ? "127.0.0.1" : "0.0.0.0"))
            .Any(address => address == "0.0.0.0" || address == $"{target.Address}") && validators.IsListening(node);

    private static NetworkEnd NodeEnd(JsonObject node) =>
        NetworkEnd.Node(node.Text("metadata", "name")!, Labels(node), IsControlPlane(node));

    private static NetworkEnd End(JsonObject pod) =>
        NetworkEnd.Pod(pod.Text("metadata", "namespace") ?? "", Labels(pod), pod.Text("spec", "nodeName"));

    private static Dictionary<string, string> Labels(JsonObject item) =>
        (item.At("metadata", "labels") as JsonObject ?? []).ToDictionary(label => label.Key, label => label.Value.Text() ?? "");

    private static IEnumerable<string?> Addresses(JsonObject node) =>
        node.Items("status", "addresses").Select(address => address.Text("address"));

    private static bool IsControlPlane(JsonObject node) => Labels(node).ContainsKey("node-role.kubernetes.io/control-plane");
}

/// <param name="Source">The pod's address.</param>
internal sealed record EvaluatedConnection(DateTimeOffset Time, string Source, string Destination, int Port)
{
    /// <summary>The source pod; null for a connection from outside the cluster.</summary>
    public (string Namespace, string Name)? Pod { get; init; }

    /// <summary>The node whose agent gave the verdict; null when no policy applies to the connection.</summary>
    public string? JudgedOn { get; init; }

    public bool IsEgress { get; init; }

    /// <summary>The destination's reserved Cilium identity, as seen by the agent that gave the verdict; null for a pod.</summary>
    public string? Entity { get; init; } = "host";

    public int SourcePort { get; init; } = 40_000;

    /// <summary>False if policies dropped the connection, or would have outside audit mode.</summary>
    public bool IsAllowed { get; init; }
}
