using System.ComponentModel;
using System.Text;
using System.Text.Json.Nodes;
using System.Text.Unicode;

namespace Slipway.Core.Daemon;

/// <summary>A file that the daemon's pods get.</summary>
/// <param name="Path">Below the folder that has all of them.</param>
/// <param name="Key">Its name in the ConfigMap or the Secret.</param>
/// <param name="Source">Its full path on this machine.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record DaemonFile(string Path, string Key, string Source, ReadOnlyMemory<byte> Content, bool IsSecret)
{
    /// <summary>The stored text that was decrypted into <see cref="Content"/>; null if the file was not decrypted.</summary>
    internal string? Ciphertext { get; init; }
}

/// <summary>
/// The Kubernetes objects that run 'slipway serve' in its own cluster. Unless it only observes by service accounts, the daemon signs
/// its own certificates with the cluster's secrets, as every command does.
/// </summary>
/// <param name="Files">The spec first.</param>
/// <param name="Nodes">The nodes that may run it; empty for the control planes, which have the cluster's keys anyway.</param>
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

    /// <summary>'slipway serve' gets these arguments too.</summary>
    internal IReadOnlyList<string> Arguments { get; init; } = [];

    /// <summary>The keys of this Secret become variables. The operator makes it.</summary>
    internal string? VariablesFrom { get; init; }

    /// <summary>A second replica on the same node would be of no use.</summary>
    public int Replicas => Math.Min(2, Nodes.Count > 0 ? Nodes.Count : Spec.ControlPlanes.Count());

    /// <summary>True when enforced policies or Talos' firewall would keep the pods from a node's Talos API.</summary>
    public bool IsCutOff =>
        !Spec.Daemon.InCluster
        && Spec.Nodes.Any(node =>
            TalosFirewall.IsOn(Spec, node) || (Spec.Policies is { Enabled: true, Audit: false } && ValidatorNodes.Contains(node))
        );

    private bool HasIpv6 => Spec.Network.PodCidrs.Any(range => range.Contains(':', StringComparison.Ordinal));

    /// <summary>In the order in which they have to be applied.</summary>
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
                // There may be no node for a third pod.
                ["strategy"] = Parse("""{"type": "RollingUpdate", "rollingUpdate": {"maxSurge": 0, "maxUnavailable": 1}}"""),
                ["template"] = new JsonObject
                {
                    ["metadata"] = new JsonObject { ["labels"] = Labels() },
                    ["spec"] = IsKeyless ? WithReaderAccounts(CreatePod()) : CreatePod(),
                },
            }
        );

    /// <summary>A daemon that cannot see its cluster is not ready, and its page and metrics say why.</summary>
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
            // The node's name servers: the daemon must find its endpoint also while the cluster's DNS is broken.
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

    /// <summary>Kubernetes would put a variable in the place of $(NAME).</summary>
    private static string EscapeVariables(string argument) => argument.Replace("$", "$$", StringComparison.Ordinal);

    private JsonObject CreateContainer() =>
        new()
        {
            ["name"] = Name,
            ["image"] = Image,
            ["args"] = PolicyJson.Texts(
                "serve",
                $"--file={SpecFolder}/{EscapeVariables(Files[0].Path)}",
                // Everybody may write to an emptyDir itself, so Slipway would refuse it.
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
            // A request below the limit keeps it in the shared CPUs: the kubelet gives a validator's CPUs to nobody else.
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

    /// <summary>No kubelet can give itself the label of control planes. A selector of a field takes one value.</summary>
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

    /// <summary>The operator applies these objects: no run manages them.</summary>
    private static Manifest Unmanaged(Manifest manifest)
    {
        manifest.Content["metadata"]!["labels"] = Labels();
        return manifest;
    }

    private static JsonObject Data(IEnumerable<DaemonFile> files, Func<byte[], string> encode) =>
        new(files.Select(file => KeyValuePair.Create(file.Key, (JsonNode?)encode(file.Content.ToArray()))));

    /// <summary>YAML has its own ideas of other line breaks and of control characters.</summary>
    private static bool IsPlainText(ReadOnlySpan<byte> content) =>
        Utf8.IsValid(content)
        && !Encoding
            .UTF8.GetString(content)
            .Any(letter => letter is '\u2028' or '\u2029' or >= '\uFEFF' || (char.IsControl(letter) && letter != '\n'));

    private static JsonObject Required(JsonNode rule) => new() { ["requiredDuringSchedulingIgnoredDuringExecution"] = rule };

    private static JsonObject Labels() => new() { [DaemonPods.Label.Key] = DaemonPods.Label.Value };

    private static JsonNode Parse(string json) => JsonNode.Parse(json)!;
}
