using System.Globalization;
using System.Text.Json.Nodes;
using Slipway.Rehearsal.Kubernetes.Controllers;
using Slipway.Rehearsal.Kubernetes.Json;
using Slipway.Rehearsal.Kubernetes.Resources;
using Slipway.Rehearsal.Kubernetes.Storage;

namespace Slipway.Rehearsal.Kubernetes.Containers.Cilium;

/// <summary>The state of the agent in a pod: its configuration, the other nodes, and which policies are about its own.</summary>
internal sealed class AgentView
{
    /// <summary>Measured with real agents: policies hold this much later than the agent calls itself ready.</summary>
    private static readonly TimeSpan s_compiling = TimeSpan.FromSeconds(15);

    /// <summary>An agent takes up a new node with its next round of probes, and shows the results a minute after that.</summary>
    private static readonly TimeSpan s_probing = TimeSpan.FromMinutes(2);

    private readonly Func<Misconfiguration, string, bool> _has;
    private readonly JsonObject _config;

    public AgentView(KubernetesStore store, TimeProvider time, Func<Misconfiguration, string, bool> has, JsonObject pod)
    {
        _has = has;
        Now = time.GetUtcNow();
        Node = pod.Text("spec", "nodeName") ?? "";
        Pod = pod.Text("metadata", "name") ?? "";
        Address = pod.Text("status", "hostIP") ?? "";
        SecondsUp = (long)Math.Max((Now - StartOf(pod)).TotalSeconds, 0);
        _config = store.Find(BuiltInResources.ConfigMaps, "kube-system", "cilium-config")?.Json["data"] as JsonObject ?? [];
        StartedInAudit = Config("policy-audit-mode") == "true";
        Nodes = [.. store.List(BuiltInResources.Nodes).Items.OrderBy(node => node.Name, StringComparer.Ordinal)];
        var own = Nodes.FirstOrDefault(node => node.Name == Node)?.Json;
        var policies = ((string[])["ciliumclusterwidenetworkpolicies.cilium.io", "ciliumnetworkpolicies.cilium.io"])
            .Select(store.Registry.Stored)
            .OfType<ResourceType>()
            .SelectMany(type => store.List(type).Items)
            .ToList();
        var selecting = policies.FindAll(policy => !policy.IsDeleting && Selects(policy.Json, own));
        Revision = CountChanges(policies);
        HostRevision = CountChanges(selecting) + policies.Count - selecting.Count;
        Policies = [.. selecting.Select(policy => policy.Name)];
        Loaded = [.. policies.Select(policy => policy.Json)];
        Start = $"{pod.Text("metadata", "uid")} {own.Text("status", "nodeInfo", "bootID")}";
        var tag = $"{pod.Items("spec", "containers").FirstOrDefault().Text("image")}".Split('@')[0].Split(':')[^1];
        Minor = tag.Split('.') is [_, var minor, ..] && int.TryParse(minor, CultureInfo.InvariantCulture, out var number) ? number : 0;
    }

    /// <summary>Empty for a Node without a machine.</summary>
    public IReadOnlyList<HostLink> Links { get; init; } = [];

    public Func<string, DateTimeOffset?> FindInstall { get; init; } = _ => null;

    public IEnumerable<string> Devices => Links.Where(link => link.IsDevice).Select(link => link.Name);

    public DateTimeOffset Now { get; }

    public string Node { get; }

    public string Pod { get; }

    public string Address { get; }

    public long SecondsUp { get; }

    /// <summary>This text differs for each start of an agent.</summary>
    public string Start { get; }

    /// <summary>The 19 of Cilium 1.19, by the image's tag.</summary>
    public int Minor { get; }

    /// <summary>All policies of the cluster.</summary>
    public IReadOnlyList<JsonObject> Loaded { get; }

    public IEnumerable<string> SettingNames => _config.Select(setting => setting.Key);

    public IReadOnlyList<StoredObject> Nodes { get; }

    /// <summary>Revision of all policies; it grows with each change.</summary>
    public long Revision { get; }

    /// <summary>The revision that the node's own rules were last computed for. A change of a policy for others leaves it behind.</summary>
    public long HostRevision { get; }

    /// <summary>Names of those that select this node.</summary>
    public IReadOnlyList<string> Policies { get; }

    /// <summary>Until the policies hold; zero when they do.</summary>
    public TimeSpan TimeToForce => TimeSpan.FromSeconds(Math.Max(s_compiling.TotalSeconds - SecondsUp, 0));

    public bool IsInForce => TimeToForce == TimeSpan.Zero && !Has(Misconfiguration.PoliciesLate);

    /// <summary>Whether the agent enforces its node's policies for a trial.</summary>
    public bool IsTried { get; init; }

    /// <summary>Whether a command has set the agent to audit mode.</summary>
    public bool IsOpened { get; init; }

    public bool IsCompiling { get; init; }

    /// <summary>The mode that the agent read when it started. A later change of the ConfigMap does not reach it.</summary>
    public bool StartedInAudit { get; set; }

    public bool IsAudit => !IsTried && (IsOpened || Has(Misconfiguration.PoliciesInAudit) || StartedInAudit);

    /// <summary>Directions that are judged now, as Cilium writes them.</summary>
    public string Enforcement =>
        Policies.Count == 0 || !IsInForce ? "none"
        : IsAudit ? "audit-ingress"
        : "ingress";

    public string ClusterName => Config("cluster-name") ?? "default";

    public bool Has(Misconfiguration misconfiguration) => _has(misconfiguration, Node);

    public bool NodeHas(Misconfiguration misconfiguration, string node) => _has(misconfiguration, node);

    public string? Config(string key) => _config.Text(key);

    /// <summary>How long the agent's health report still fails a ready node that was installed or wiped after the agent's start.</summary>
    public TimeSpan TimeToProbe(StoredObject node)
    {
        var left = Conditions.TrueSince(node.Json, "Ready") + s_probing - Now;
        return left > TimeSpan.Zero && node.Name != Node && FindInstall(node.Name) > Now.AddSeconds(-SecondsUp)
            ? left.Value
            : TimeSpan.Zero;
    }

    public bool Reaches(StoredObject node) => IsReady(node) && TimeToProbe(node) == TimeSpan.Zero;

    public static bool IsReady(StoredObject node) => Conditions.IsTrue(node.Json, "Ready");

    private static long CountChanges(List<StoredObject> policies) =>
        1 + policies.Sum(policy => policy.Json.Number("metadata", "generation") ?? 1);

    private static DateTimeOffset StartOf(JsonObject pod) =>
        DateTimeOffset.TryParse(pod.Text("status", "startTime"), CultureInfo.InvariantCulture, out var start)
            ? start
            : DateTimeOffset.MaxValue;

    private static bool Selects(JsonObject policy, JsonNode? node) =>
        policy.At("spec", "nodeSelector") is JsonObject selector && node.HasLabels(selector["matchLabels"]);
}
