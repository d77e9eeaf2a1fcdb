using System.ComponentModel;
using System.Text.Json.Nodes;

namespace Slipway.Core.Probes;

/// <summary>The objects that probes need in a cluster. All carry a label, by which the next run finds what a killed one left.</summary>
/// <param name="Run">Part of all names, so that no two runs share an object.</param>
/// <param name="Key">Keeps strangers from using the servers.</param>
internal sealed record ProbeManifests(string Run, ulong Key)
{
    public const string Container = "probe";

    /// <summary>In the image's own files: on some releases of Talos nothing in a volume may be executed (siderolabs/talos#13944).</summary>
    public const string Program = "/tmp/slipway-probe";

    /// <summary>Kinds that carry the probe label, in deletion order: deleting a namespace deletes its contents.</summary>
    public static IReadOnlyList<string> Kinds { get; } = ["Pod", "Service", "Namespace"];

    public bool IsOwn(JsonObject live) => ProbeMarks.Name(live)?.StartsWith(OwnNamespace, StringComparison.Ordinal) == true;

    public string OwnNamespace => $"{ProbeMarks.Prefix}{Run}";

    public Manifest Namespace() =>
        Object(
            "Namespace",
            "",
            OwnNamespace,
            new JsonObject
            {
                [ProbeMarks.Label] = Run,
                // For real-time priority and the host's network.
                ["pod-security.kubernetes.io/enforce"] = "privileged",
                ["pod-security.kubernetes.io/warn"] = "privileged",
                ["pod-security.kubernetes.io/audit"] = "privileged",
            },
            null
        );

    /// <summary>A pod needs one, and a new namespace has its own only after a moment.</summary>
    public Manifest ServiceAccount() =>
        Object("ServiceAccount", OwnNamespace, Container, new JsonObject { [ProbeMarks.Label] = Run }, null);

    public string Name(ProbePod pod) => $"{OwnNamespace}-{pod.Name}";

    public string NamespaceOf(ProbePod pod) => pod.Namespace ?? OwnNamespace;

    /// <param name="image">One that the node has, with bash.</param>
    /// <param name="owner">The UID of <see cref="Namespace"/>.</param>
    /// <param name="withResources">False leaves requests and limits to the namespace's LimitRange.</param>
    public Manifest Pod(ProbePod pod, string image, string owner, bool withResources)
    {
        var labels = new JsonObject { [ProbeMarks.Label] = Name(pod) };
        foreach (var (key, value) in pod.Labels)
        {
            labels[key] = value;
        }

        var container = new JsonObject
        {
            ["name"] = Container,
            ["image"] = image,
            ["imagePullPolicy"] = "IfNotPresent",
            ["command"] = PolicyJson.Texts("bash", "-c", Main(pod)),
            // The image's own is a home, which others may be kept out of.
            ["workingDir"] = "/tmp",
            ["securityContext"] = pod.Namespace is null ? Measuring(pod) : Powerless(),
        };
        if (withResources)
        {
            container["resources"] = Resources(pod);
        }

        var manifest = Object(
            "Pod",
            NamespaceOf(pod),
            Name(pod),
            labels,
            new JsonObject
            {
                ["nodeName"] = pod.Node,
                ["hostNetwork"] = pod.HostNetwork,
                ["restartPolicy"] = "Never",
                ["activeDeadlineSeconds"] = ProbeMarks.LongestSeconds,
                ["terminationGracePeriodSeconds"] = 1,
                ["serviceAccountName"] = pod.Namespace is null ? Container : "default",
                ["automountServiceAccountToken"] = false,
                ["enableServiceLinks"] = false,
                ["tolerations"] = new JsonArray(new JsonObject { ["operator"] = "Exists" }),
                ["containers"] = new JsonArray(container),
            }
        );
        if (pod.Namespace is not null)
        {
            KeepApart(manifest.Content, owner);
        }

        return manifest;
    }

    public Manifest Service(ProbePod pod, int port)
    {
        JsonObject Port(string protocol) =>
            new()
            {
                ["name"] = protocol.ToLowerInvariant(),
                ["port"] = port,
                ["protocol"] = protocol,
            };

        return Object(
            "Service",
            NamespaceOf(pod),
            Name(pod),
            new JsonObject { [ProbeMarks.Label] = Run },
            new JsonObject
            {
                ["selector"] = new JsonObject { [ProbeMarks.Label] = Name(pod) },
                ["ports"] = new JsonArray(Port("TCP"), Port("UDP")),
            }
        );
    }

    public Manifest NodePortService(string podName, int port) =>
        Object(
            "Service",
            OwnNamespace,
            $"{podName}-node-port",
            new JsonObject { [ProbeMarks.Label] = Run },
            new JsonObject
            {
                ["type"] = "NodePort",
                ["selector"] = new JsonObject { [ProbeMarks.Label] = podName },
                ["ports"] = new JsonArray(new JsonObject { ["port"] = port, ["protocol"] = "TCP" }),
            }
        );

    /// <summary>
    /// Beside pods with the same labels: never ready, so that no Service sends users to the probe; and with an owner, so that no ReplicaSet
    /// takes it for one of its own and removes another. It is gone with our namespace.
    /// </summary>
    private void KeepApart(JsonObject pod, string owner)
    {
        pod["spec"]!["readinessGates"] = new JsonArray(new JsonObject { ["conditionType"] = "slipway.dev/never-ready" });
        pod["metadata"]!["ownerReferences"] = new JsonArray(
            new JsonObject
            {
                ["apiVersion"] = "v1",
                ["kind"] = "Namespace",
                ["name"] = OwnNamespace,
                ["uid"] = owner,
                ["controller"] = true,
            }
        );
    }

    /// <summary>Waits for the program, which comes by exec, and serves or sleeps.</summary>
    private string Main(ProbePod pod) =>
        pod.Serve is { } port
            ? $"until [ -e {Program} ]; do sleep 0.1; done; "
                + $"exec {Program} serve --port {port} --seconds {ProbeMarks.LongestSeconds} --key {Key}"
            : $"exec sleep {ProbeMarks.LongestSeconds}";

    /// <summary>
    /// A ResourceQuota refuses a pod that declares none. The requests are zero, since kubelet refuses any other on a node that is full. A
    /// measuring pod has four streams and 64 MB of socket buffers, and never reaches its limits; the others have one thread.
    /// </summary>
    private static JsonObject Resources(ProbePod pod) =>
        new()
        {
            ["requests"] = new JsonObject { ["cpu"] = "0", ["memory"] = "0" },
            ["limits"] = pod.Namespace is null
                ? new JsonObject { ["cpu"] = "5", ["memory"] = "512Mi" }
                : new JsonObject { ["cpu"] = "1", ["memory"] = "128Mi" },
        };

    private static JsonObject Measuring(ProbePod pod) =>
        new()
        {
            ["runAsUser"] = 0,
            ["capabilities"] = new JsonObject { ["add"] = PolicyJson.Texts([.. ListCapabilities(pod)]) },
        };

    private static IEnumerable<string> ListCapabilities(ProbePod pod)
    {
        yield return "NET_RAW";
        yield return "SYS_NICE";
        if (pod.SeesBpf)
        {
            yield return "SYS_ADMIN";
        }

        if (pod.SeesNftables)
        {
            yield return "NET_ADMIN";
        }
    }

    /// <summary>As the strictest Pod Security Standard demands it.</summary>
    private static JsonObject Powerless() =>
        new()
        {
            ["runAsNonRoot"] = true,
            ["runAsUser"] = 65534,
            ["allowPrivilegeEscalation"] = false,
            ["capabilities"] = new JsonObject { ["drop"] = PolicyJson.Texts("ALL") },
            ["seccompProfile"] = new JsonObject { ["type"] = "RuntimeDefault" },
        };

    private static Manifest Object(string kind, string ns, string name, JsonObject labels, JsonObject? spec)
    {
        labels[PolicyJson.ManagedBy] = "slipway";
        var metadata = new JsonObject { ["name"] = name, ["labels"] = labels };
        if (ns.Length > 0)
        {
            metadata["namespace"] = ns;
        }

        var content = new JsonObject
        {
            ["apiVersion"] = "v1",
            ["kind"] = kind,
            ["metadata"] = metadata,
        };
        if (spec is not null)
        {
            content["spec"] = spec;
        }

        return new Manifest(new ManifestId("v1", kind, ns, name), content);
    }
}

/// <summary>A short-lived pod that runs slipway-probe.</summary>
/// <param name="Name">The caller's name for the pod, such as "client".</param>
/// <param name="Node">Kubernetes' name of the node. Taints and cordons do not keep the pod away.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record ProbePod(string Name, string Node)
{
    /// <summary>
    /// A namespace that exists, for policies that select by it; there the pod has no rights at all, and no Service sends anybody to it.
    /// Null for a namespace of its own, where it may measure at real-time priority.
    /// </summary>
    public string? Namespace { get; init; }

    /// <summary>For policies that select by label, such as Jupiter's.</summary>
    public IReadOnlyDictionary<string, string> Labels { get; init; } = new Dictionary<string, string>();

    /// <summary>Stands in the node's own network, as validators do. Only without <see cref="Namespace"/>.</summary>
    public bool HostNetwork { get; init; }

    /// <summary>May look at all BPF programs of the node, which takes root's rights there. Only without <see cref="Namespace"/>.</summary>
    public bool SeesBpf { get; init; }

    /// <summary>May list nftables, which requires CAP_NET_ADMIN. Only with <see cref="HostNetwork"/>.</summary>
    internal bool SeesNftables { get; init; }

    /// <summary>Runs 'slipway-probe serve' on this port, UDP and TCP, behind a Service of the same port.</summary>
    public int? Serve { get; init; }
}
