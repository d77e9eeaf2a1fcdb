using System.ComponentModel;
using System.Text.Json.Nodes;

namespace Slipway.Core.Probes;

/// <summary>
/// Builds the Kubernetes objects for network probes. All have a label by which a later run finds the leftovers of an aborted run.
/// </summary>
/// <param name="Run">A run ID that is part of all names, so that runs never share an object.</param>
/// <param name="Key">A secret that prevents unknown senders from using the probe servers.</param>
internal sealed record ProbeManifests(string Run, ulong Key)
{
    public const string Container = "probe";

    /// <summary>
    /// The path of the probe program. It is in the container's own file system, because some Talos releases forbid executing files in
    /// volumes (siderolabs/talos#13944).
    /// </summary>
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
                // The privileged level lets probe pods use real-time priority and the host network.
                ["pod-security.kubernetes.io/enforce"] = "privileged",
                ["pod-security.kubernetes.io/warn"] = "privileged",
                ["pod-security.kubernetes.io/audit"] = "privileged",
            },
            null
        );

    /// <summary>Builds the pods' ServiceAccount. A new namespace gets its default ServiceAccount only after a delay.</summary>
    public Manifest ServiceAccount() =>
        Object("ServiceAccount", OwnNamespace, Container, new JsonObject { [ProbeMarks.Label] = Run }, null);

    public string Name(ProbePod pod) => $"{OwnNamespace}-{pod.Name}";

    public string NamespaceOf(ProbePod pod) => pod.Namespace ?? OwnNamespace;

    /// <param name="image">An image that contains bash and is already on the node.</param>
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
            // The image's working directory is a home directory, which other users may not be allowed to enter.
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
    /// Isolates a probe from real pods that have the same labels. It never becomes ready, so no Service routes traffic to it. It is owned
    /// by the run's namespace, so no ReplicaSet adopts it and scales down a real pod, and it is deleted with that namespace.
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

    /// <summary>
    /// Returns the container's script. A server waits until the program has been copied in and then starts it; other pods sleep.
    /// </summary>
    private string Main(ProbePod pod) =>
        pod.Serve is { } port
            ? $"until [ -e {Program} ]; do sleep 0.1; done; "
                + $"exec {Program} serve --port {port} --seconds {ProbeMarks.LongestSeconds} --key {Key}"
            : $"exec sleep {ProbeMarks.LongestSeconds}";

    /// <summary>
    /// Returns the container's requests and limits, which a ResourceQuota requires. The requests are zero, so that the kubelet admits the
    /// pod even on a full node. The limits suffice for a measuring pod (four streams and 64 MB of socket buffers); other pods use only one
    /// thread.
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

    /// <summary>Returns a security context that meets the restricted Pod Security Standard.</summary>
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
/// <param name="Node">The Kubernetes node name. The pod runs there despite taints and cordons.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record ProbePod(string Name, string Node)
{
    /// <summary>
    /// An existing namespace, for testing policies that select by namespace. The pod is unprivileged there and gets no Service traffic. If
    /// null, the pod runs in the run's own namespace, where it may use real-time priority.
    /// </summary>
    public string? Namespace { get; init; }

    /// <summary>Additional pod labels, for testing policies that select by label, such as the Jupiter policy.</summary>
    public IReadOnlyDictionary<string, string> Labels { get; init; } = new Dictionary<string, string>();

    /// <summary>True to use the host network, as validators do. <see cref="Namespace"/> must be null.</summary>
    public bool HostNetwork { get; init; }

    /// <summary>
    /// True to allow inspecting all BPF programs on the node, which requires CAP_SYS_ADMIN. <see cref="Namespace"/> must be null.
    /// </summary>
    public bool SeesBpf { get; init; }

    /// <summary>True to allow listing nftables, which requires CAP_NET_ADMIN. <see cref="HostNetwork"/> must be true.</summary>
    internal bool SeesNftables { get; init; }

    /// <summary>Runs 'slipway-probe serve' on this port, UDP and TCP, behind a Service of the same port.</summary>
    public int? Serve { get; init; }
}
