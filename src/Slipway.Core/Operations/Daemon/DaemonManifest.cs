using System.ComponentModel;
using System.Text;
using System.Text.Json.Nodes;
using System.Text.Unicode;

namespace Slipway.Core.Daemon;

/// <summary>A file that is mounted into the daemon's pods.</summary>
/// <param name="Path">The file's path, relative to the directory in which all the files are mounted.</param>
/// <param name="Key">The file's key in the ConfigMap or Secret.</param>
/// <param name="Source">The file's absolute path on this machine.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record DaemonFile(string Path, string Key, string Source, ReadOnlyMemory<byte> Content, bool IsSecret)
{
    /// <summary>The stored text that was decrypted into <see cref="Content"/>; null if the file was not decrypted.</summary>
    internal string? Ciphertext { get; init; }
}

/// <summary>
/// The Kubernetes objects that run 'slipway serve' inside the cluster that it manages. The daemon normally signs its client certificates
/// with the cluster's secrets, as every command does. A daemon that only observes can use service accounts instead.
/// </summary>
/// <param name="Files">The files to mount, starting with the spec.</param>
/// <param name="Nodes">The nodes that may run the daemon; empty to use the control planes, which have the cluster's keys anyway.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record DaemonManifest(ClusterSpec Spec, string Image, IReadOnlyList<DaemonFile> Files, IReadOnlyList<NodeSpec> Nodes)
{
    public const string Name = "slipway";

    public const string Namespace = DaemonPods.Namespace;

    private const int Port = 9469;
    private const int User = 65532;
    private const string ControlPlane = "node-role.kubernetes.io/control-plane";
    internal const string SpecFolder = "/etc/slipway";
    private const string StateVolume = "/var/lib/slipway";

    /// <summary>True for a daemon that has <see cref="ReaderAccounts"/> in place of the cluster's keys.</summary>
    internal bool IsKeyless { get; init; }

    /// <summary>Additional arguments for 'slipway serve'.</summary>
    internal IReadOnlyList<string> Arguments { get; init; } = [];

    /// <summary>The name of a Secret, created by the operator, whose keys become environment variables.</summary>
    internal string? VariablesFrom { get; init; }

    /// <summary>Two replicas, or one if only one node is eligible, because a second replica on the same node adds nothing.</summary>
    public int Replicas => Math.Min(2, Nodes.Count > 0 ? Nodes.Count : Spec.ControlPlanes.Count());

    /// <summary>True if enforced network policies or Talos' firewall would block the pods' access to a node's Talos API.</summary>
    public bool IsCutOff =>
        !Spec.Daemon.InCluster
        && Spec.Nodes.Any(node =>
            TalosFirewall.Blocks(Spec, node) || (Spec.Policies is { Enabled: true, Audit: false } && ValidatorNodes.Contains(node))
        );

    private bool HasIpv6 => Spec.Network.PodCidrs.Any(range => range.Contains(':', StringComparison.Ordinal));

    /// <summary>Returns the objects in the order in which they must be applied.</summary>
    public IReadOnlyList<Manifest> Create(bool withSecret) =>
        [
            CreateNamespace(),
            .. IsKeyless ? ReaderAccounts.Create().Select(Unmanaged) : [],
            .. withSecret ? [CreateSecret()] : (Manifest[])[],
            CreateConfigMap(),
            CreateDeployment(),
            CreateService(),
        ];

    private static Manifest CreateNamespace()
    {
        var manifest = PolicyJson.Object("v1", "Namespace", "", Namespace, null, null);
        manifest.Content["metadata"]!["labels"] = new JsonObject { ["pod-security.kubernetes.io/enforce"] = "restricted" };
        return manifest;
    }

    private Manifest CreateSecret() => Create("v1", "Secret", "data", Data(Files.Where(file => file.IsSecret), Convert.ToBase64String));

    private Manifest CreateConfigMap()
    {
        var isText = Files.Where(file => !file.IsSecret).ToLookup(file => IsPlainText(file.Content.Span));
        var manifest = Create("v1", "ConfigMap", "data", Data(isText[true], Encoding.UTF8.GetString));
        if (isText.Contains(false))
        {
            manifest.Content["binaryData"] = Data(isText[false], Convert.ToBase64String);
        }

        return manifest;
    }

    private Manifest CreateDeployment() =>
        Create(
            "apps/v1",
            "Deployment",
            "spec",
            new JsonObject
            {
                ["replicas"] = Replicas,
                ["selector"] = PolicyJson.Labels(DaemonPods.Label),
                // maxSurge is 0 because no node may be available for a third pod.
                ["strategy"] = Parse("""{"type": "RollingUpdate", "rollingUpdate": {"maxSurge": 0, "maxUnavailable": 1}}"""),
                ["template"] = new JsonObject
                {
                    ["metadata"] = new JsonObject { ["labels"] = Labels() },
                    ["spec"] = IsKeyless ? WithReaderAccounts(CreatePod()) : CreatePod(),
                },
            }
        );

    /// <summary>
    /// Creates the Service. It includes pods that are not ready, because the status page and metrics of a daemon that cannot reach its
    /// cluster show why.
    /// </summary>
    private static Manifest CreateService() =>
        Create(
            "v1",
            "Service",
            "spec",
            new JsonObject
            {
                ["selector"] = Labels(),
                ["publishNotReadyAddresses"] = true,
                ["ports"] = Parse($$"""[{"name": "http", "port": {{Port}}, "targetPort": "http"}]"""),
            }
        );

    private JsonObject[] Tolerations() =>
        [
            .. (Nodes.Count > 0 ? Nodes : Spec.ControlPlanes)
                .SelectMany(node => node.Taints, (_, taint) => (taint.Key, NodeTaint.Parse(taint.Key, taint.Value).Effect))
                .Prepend((Key: ControlPlane, Effect: "NoSchedule"))
                .Distinct()
                .Select(taint => new JsonObject
                {
                    ["key"] = taint.Key,
                    ["operator"] = "Exists",
                    ["effect"] = taint.Effect,
                }),
        ];

    private JsonObject CreatePod() =>
        new()
        {
            ["automountServiceAccountToken"] = false,
            ["enableServiceLinks"] = false,
            // Use the node's name servers, so that the daemon can resolve the cluster endpoint even while cluster DNS is broken.
            ["dnsPolicy"] = "Default",
            ["securityContext"] = Parse(
                $$"""
                {"runAsNonRoot": true, "runAsUser": {{User}}, "runAsGroup": {{User}}, "fsGroup": {{User}},
                 "seccompProfile": {"type": "RuntimeDefault"} }
                """
            ),
            ["tolerations"] = PolicyJson.List(Tolerations()),
            ["affinity"] = new JsonObject
            {
                ["nodeAffinity"] = Required(new JsonObject { ["nodeSelectorTerms"] = PolicyJson.List(NodeTerms()) }),
                ["podAntiAffinity"] = Required(
                    PolicyJson.List(
                        new JsonObject
                        {
                            ["labelSelector"] = PolicyJson.Labels(DaemonPods.Label),
                            ["topologyKey"] = "kubernetes.io/hostname",
                        }
                    )
                ),
            },
            ["containers"] = PolicyJson.List(WithOperatorSettings(CreateContainer())),
            ["volumes"] = PolicyJson.List(
                new JsonObject
                {
                    ["name"] = "spec",
                    ["projected"] = new JsonObject
                    {
                        ["defaultMode"] = 0b100_100_000, // 0440
                        ["sources"] = PolicyJson.List(Files.GroupBy(file => file.IsSecret ? "secret" : "configMap").Select(Source)),
                    },
                },
                Parse("""{"name": "state", "emptyDir": {}}"""),
                Parse("""{"name": "tmp", "emptyDir": {}}""")
            ),
        };

    private static JsonObject WithReaderAccounts(JsonObject pod)
    {
        pod["serviceAccountName"] = Name;
        pod["automountServiceAccountToken"] = true;
        var container = pod["containers"]![0]!;
        container["args"]!.AsArray().Add((JsonNode)$"--service-accounts={ReaderAccounts.Folder}");
        container["volumeMounts"]!
            .AsArray()
            .Add(
                Parse($$"""{"name": "talos", "mountPath": "{{ReaderAccounts.Folder}}/{{ReaderAccounts.TalosFolder}}", "readOnly": true}""")
            );
        pod["volumes"]!.AsArray().Add(Parse($$"""{"name": "talos", "secret": {"secretName": "{{ReaderAccounts.TalosAccount}}"} }"""));
        return pod;
    }

    private JsonObject WithOperatorSettings(JsonObject container)
    {
        foreach (var argument in Arguments)
        {
            container["args"]!.AsArray().Add((JsonNode)EscapeVariables(argument));
        }

        if (VariablesFrom is not null)
        {
            container["envFrom"] = PolicyJson.List(new JsonObject { ["secretRef"] = new JsonObject { ["name"] = VariablesFrom } });
        }

        return container;
    }

    /// <summary>Escapes dollar signs, because Kubernetes expands $(NAME) in container arguments.</summary>
    private static string EscapeVariables(string argument) => argument.Replace("$", "$$", StringComparison.Ordinal);

    private JsonObject CreateContainer() =>
        new()
        {
            ["name"] = Name,
            ["image"] = Image,
            ["args"] = PolicyJson.Texts(
                "serve",
                $"--file={SpecFolder}/{EscapeVariables(Files[0].Path)}",
                // Use a subdirectory: the root of an emptyDir is world-writable, so Slipway would refuse it.
                $"--state-dir={StateVolume}/state",
                $"--listen={(HasIpv6 ? "[::]" : "0.0.0.0")}:{Port}",
                "--runs-on=$(NODE_NAME),$(NODE_ADDRESS)"
            ),
            ["env"] = Parse(
                """
                [{"name": "NODE_NAME", "valueFrom": {"fieldRef": {"fieldPath": "spec.nodeName"}}},
                 {"name": "NODE_ADDRESS", "valueFrom": {"fieldRef": {"fieldPath": "status.hostIP"}}},
                 {"name": "HOME", "value": "/tmp"}]
                """
            ),
            ["ports"] = Parse($$"""[{"name": "http", "containerPort": {{Port}} }]"""),
            ["startupProbe"] = Probe("/healthz", period: 2, failures: 150),
            ["livenessProbe"] = Probe("/healthz", period: 20, failures: 6),
            ["readinessProbe"] = Probe("/readyz", period: 5, failures: 3),
            // A request below the limit keeps the pod in the shared CPU pool, which excludes the CPUs that the kubelet reserves for a
            // validator.
            ["resources"] = Parse("""{"requests": {"cpu": "50m", "memory": "256Mi"}, "limits": {"cpu": "1", "memory": "1Gi"}}"""),
            ["securityContext"] = Parse(
                """{"allowPrivilegeEscalation": false, "readOnlyRootFilesystem": true, "capabilities": {"drop": ["ALL"]}}"""
            ),
            ["terminationMessagePolicy"] = "FallbackToLogsOnError",
            // No subPath: the kubelet would never update those files.
            ["volumeMounts"] = Parse(
                $$"""
                [{"name": "spec", "mountPath": "{{SpecFolder}}", "readOnly": true},
                 {"name": "state", "mountPath": "{{StateVolume}}"},
                 {"name": "tmp", "mountPath": "/tmp"}]
                """
            ),
        };

    /// <summary>
    /// Returns the node affinity terms. The control plane label is safe to use, because a kubelet cannot set it on its own Node. Each named
    /// node needs its own term, because a field selector accepts only one value.
    /// </summary>
    private IEnumerable<JsonNode> NodeTerms() =>
        Nodes.Count == 0
            ? [Parse($$"""{"matchExpressions": [{"key": "{{ControlPlane}}", "operator": "Exists"}]}""")]
            : Nodes.Select(node =>
                Parse($$"""{"matchFields": [{"key": "metadata.name", "operator": "In", "values": ["{{node.Name}}"]}]}""")
            );

    private static JsonNode Source(IGrouping<string, DaemonFile> files) =>
        new JsonObject
        {
            [files.Key] = new JsonObject
            {
                ["name"] = Name,
                ["items"] = PolicyJson.List(files.Select(file => new JsonObject { ["key"] = file.Key, ["path"] = file.Path })),
            },
        };

    private static JsonNode Probe(string path, int period, int failures) =>
        Parse(
            $$"""
            {"httpGet": {"path": "{{path}}", "port": "http"}, "periodSeconds": {{period}}, "timeoutSeconds": 5,
             "failureThreshold": {{failures}} }
            """
        );

    private static Manifest Create(string apiVersion, string kind, string key, JsonObject content) =>
        Unmanaged(PolicyJson.Object(apiVersion, kind, Namespace, Name, key, content));

    /// <summary>Replaces the object's labels, so that runs do not manage it. The operator applies these objects.</summary>
    private static Manifest Unmanaged(Manifest manifest)
    {
        manifest.Content["metadata"]!["labels"] = Labels();
        return manifest;
    }

    private static JsonObject Data(IEnumerable<DaemonFile> files, Func<byte[], string> encode) =>
        new(files.Select(file => KeyValuePair.Create(file.Key, (JsonNode?)encode(file.Content.ToArray()))));

    /// <summary>
    /// True if the content can be stored as YAML text unchanged. YAML alters or rejects control characters and line breaks other than LF.
    /// </summary>
    private static bool IsPlainText(ReadOnlySpan<byte> content) =>
        Utf8.IsValid(content)
        && !Encoding
            .UTF8.GetString(content)
            .Any(letter => letter is '\u2028' or '\u2029' or >= '\uFEFF' || (char.IsControl(letter) && letter != '\n'));

    private static JsonObject Required(JsonNode rule) => new() { ["requiredDuringSchedulingIgnoredDuringExecution"] = rule };

    private static JsonObject Labels() => new() { [DaemonPods.Label.Key] = DaemonPods.Label.Value };

    private static JsonNode Parse(string json) => JsonNode.Parse(json)!;
}
