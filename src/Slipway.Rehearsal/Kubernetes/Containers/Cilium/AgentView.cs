using System.Globalization;
using System.Text.Json.Nodes;
using Slipway.Rehearsal.Kubernetes.Controllers;
using Slipway.Rehearsal.Kubernetes.Json;
using Slipway.Rehearsal.Kubernetes.Resources;
using Slipway.Rehearsal.Kubernetes.Storage;

namespace Slipway.Rehearsal.Kubernetes.Containers.Cilium;

/// <summary>
/// The state of the Cilium agent in a pod: its configuration, the cluster's nodes, and the policies that select its node.
/// </summary>
internal sealed class AgentView
{
    /// <summary>The delay between an agent becoming ready and its policies taking effect, measured with real agents.</summary>
    private static readonly TimeSpan s_compiling = TimeSpan.FromSeconds(15);

    /// <summary>
    /// The time until a new node appears healthy. An agent includes the node in its next round of health probes, and shows the results a
    /// minute later.
    /// </summary>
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

    /// <summary>The network links of the agent's machine; empty if the Node has no simulated machine.</summary>
    public IReadOnlyList<HostLink> Links { get; init; } = [];

    public Func<string, DateTimeOffset?> FindInstall { get; init; } = _ => null;

    public IEnumerable<string> Devices => Links.Where(link => link.IsDevice).Select(link => link.Name);

    public DateTimeOffset Now { get; }

    public string Node { get; }

    public string Pod { get; }

    public string Address { get; }

    public long SecondsUp { get; }

    /// <summary>An identifier that is unique to each start of an agent.</summary>
    public string Start { get; }

    /// <summary>The Cilium minor version from the image tag, such as 19 for 1.19.</summary>
    public int Minor { get; }

    /// <summary>All policies of the cluster.</summary>
    public IReadOnlyList<JsonObject> Loaded { get; }

    public IEnumerable<string> SettingNames => _config.Select(setting => setting.Key);

    public IReadOnlyList<StoredObject> Nodes { get; }

    /// <summary>Revision of all policies; it grows with each change.</summary>
    public long Revision { get; }

    /// <summary>
    /// The policy revision at which this node's rules were last computed. It does not advance when a policy for other nodes changes.
    /// </summary>
    public long HostRevision { get; }

    /// <summary>The names of the policies that select this node.</summary>
    public IReadOnlyList<string> Policies { get; }

    /// <summary>The time until the policies take effect; zero once they have.</summary>
    public TimeSpan TimeToForce => TimeSpan.FromSeconds(Math.Max(s_compiling.TotalSeconds - SecondsUp, 0));

    public bool IsInForce => TimeToForce == TimeSpan.Zero && !Has(Misconfiguration.PoliciesLate);

    /// <summary>True while the agent temporarily enforces its node's policies as a trial, although the cluster is in audit mode.</summary>
    public bool IsTried { get; init; }

    /// <summary>Whether a command has set the agent to audit mode.</summary>
    public bool IsOpened { get; init; }

    public bool IsCompiling { get; init; }

    /// <summary>True if audit mode was set when the agent started. Later changes to the ConfigMap have no effect.</summary>
    public bool StartedInAudit { get; set; }

    public bool IsAudit => !IsTried && (IsOpened || Has(Misconfiguration.PoliciesInAudit) || StartedInAudit);

    /// <summary>The directions in which policies currently apply, as Cilium reports them.</summary>
    public string Enforcement =>
        Policies.Count == 0 || !IsInForce ? "none"
        : IsAudit ? "audit-ingress"
        : "ingress";

    public string ClusterName => Config("cluster-name") ?? "default";

    public bool Has(Misconfiguration misconfiguration) => _has(misconfiguration, Node);

    public bool NodeHas(Misconfiguration misconfiguration, string node) => _has(misconfiguration, node);

    public string? Config(string key) => _config.Text(key);

    /// <summary>
    /// Returns how long the health report still shows a ready node as failing, if that node was installed or wiped after the agent started.
    /// </summary>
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
