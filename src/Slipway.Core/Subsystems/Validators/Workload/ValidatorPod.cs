using System.Globalization;
using System.Text.Json.Nodes;

namespace Slipway.Core.Validators;

/// <summary>Builds a validator's pod spec. The limits for open files and locked memory come from the node's machine config.</summary>
internal static class ValidatorPod
{
    public const string DiskCheck = "check-disks";

    private const string Keys = "keys";

    /// <summary>
    /// Makes Kubernetes copy a failed container's last log lines into the pod's status. 'slipway status' shows the last line.
    /// </summary>
    private const string LogAsReason = "FallbackToLogsOnError";

    /// <summary>The termination grace period. Agave writes its accounts index before it exits, which takes minutes.</summary>
    private const int SecondsToEnd = 600;

    /// <summary>
    /// Taints that the pod tolerates indefinitely. By default, Kubernetes evicts a pod after 5 minutes, which would restart a healthy
    /// validator whose node has only lost its connection to the API. Eviction gains nothing, because the pod cannot run on another node.
    /// </summary>
    private static readonly string[] s_lostNodeTaints = ["node.kubernetes.io/not-ready", "node.kubernetes.io/unreachable"];

    public static JsonObject Spec(ClusterSpec spec, NodeSpec node, ValidatorRequest request)
    {
        var volumes = ValidatorVolumes.Find(node);
        return new JsonObject
        {
            ["nodeSelector"] = new JsonObject { ["kubernetes.io/hostname"] = node.Name },
            ["hostNetwork"] = true,
            ["dnsPolicy"] = NamesService(request) ? "ClusterFirstWithHostNet" : "Default",
            ["automountServiceAccountToken"] = false,
            ["enableServiceLinks"] = false,
            ["terminationGracePeriodSeconds"] = SecondsToEnd,
            // Talos mounts data disks for root only, and added capabilities are effective only for root.
            ["securityContext"] = new JsonObject { ["runAsUser"] = 0 },
            ["initContainers"] = new JsonArray(
                new JsonObject
                {
                    ["name"] = DiskCheck,
                    ["image"] = request.Image,
                    ["command"] = ValidatorVolumes.Check(volumes),
                    ["terminationMessagePolicy"] = LogAsReason,
                    // Limits keep the pod's QoS class Guaranteed. The CPU limit is fractional, so that this container gets no exclusive
                    // CPUs. A kubelet with full-pcpus-only would still count those as allocated when it admits the validator, and reject
                    // the pod (SMTAlignmentError).
                    ["resources"] = new JsonObject
                    {
                        ["limits"] = new JsonObject { ["cpu"] = "500m", ["memory"] = "128Mi" },
                    },
                    ["securityContext"] = Security([]),
                    ["volumeMounts"] = PolicyJson.List(volumes.Select(ValidatorVolumes.Mount)),
                }
            ),
            ["containers"] = new JsonArray(Validator(spec, node, request, volumes)),
            ["volumes"] = PolicyJson.List([
                new JsonObject
                {
                    ["name"] = Keys,
                    ["secret"] = new JsonObject { ["secretName"] = ValidatorManifest.KeysOf(node), ["defaultMode"] = 256 },
                },
                .. volumes.Select(ValidatorVolumes.Volume),
            ]),
            ["tolerations"] = PolicyJson.List([
                .. node.Taints.Select(taint => Toleration(taint.Key, taint.Value)),
                .. s_lostNodeTaints.Select(key => Toleration(key, "NoExecute")),
            ]),
        };
    }

    /// <summary>Returns the number of the pod's exclusive CPUs; 0 if it shares all CPUs.</summary>
    public static int OwnCpus(NodeSpec node) =>
        node.Layout?.Cpus is { } cpus ? ValidatorCpus.Count(cpus.Workload, cpus.WholeCores, cpus.ForOtherPods) : 0;

    private static JsonObject Validator(ClusterSpec spec, NodeSpec node, ValidatorRequest request, IReadOnlyList<string> volumes)
    {
        var arguments = new AgaveArguments(spec, node, request);
        var taken = string.Join(',', arguments.TakenCpus.Cpus);
        var container = new JsonObject
        {
            ["name"] = "validator",
            ["image"] = request.Image,
            ["command"] = PolicyJson.Texts("sh", "-c", ValidatorScripts.Start, "start", PodVariables.Escape(arguments.Ledger), taken),
            ["args"] = PolicyJson.Texts(arguments.All.Select(argument => PodVariables.Escape(argument, request.LateVariables))),
            ["terminationMessagePolicy"] = LogAsReason,
            ["resources"] = new JsonObject { ["limits"] = Limits(node, request) },
            ["securityContext"] = Security(Capabilities(node.Client)),
            // There is no liveness probe, because a restart would discard hours of catching up.
            ["readinessProbe"] = Readiness(spec.Policies.Rpc.First),
            ["volumeMounts"] = PolicyJson.List([
                new JsonObject
                {
                    ["name"] = Keys,
                    ["mountPath"] = AgaveArguments.KeysFolder,
                    ["readOnly"] = true,
                },
                .. volumes.Select(ValidatorVolumes.Mount),
            ]),
        };
        if (request.Environment.Count > 0)
        {
            container["env"] = PolicyJson.List(
                request.Environment.Select(variable => new JsonObject
                {
                    ["name"] = variable.Key,
                    ["value"] = PodVariables.Escape(variable.Value),
                })
            );
        }

        if (request.EnvironmentSecrets.Count > 0)
        {
            container["envFrom"] = PolicyJson.List(
                request.EnvironmentSecrets.Select(name => new JsonObject { ["secretRef"] = new JsonObject { ["name"] = name } })
            );
        }

        return container;
    }

    private static JsonObject Readiness(int port) =>
        new()
        {
            ["exec"] = new JsonObject
            {
                ["command"] = PolicyJson.Texts(
                    "bash",
                    "-c",
                    ValidatorScripts.Ready,
                    "ready",
                    $"{port}",
                    $"{ValidatorScripts.MaxSlotsBehind}",
                    $"{ValidatorScripts.SecondsToAdvance}"
                ),
            },
            ["periodSeconds"] = 10,
            ["timeoutSeconds"] = 10,
        };

    /// <summary>
    /// True if an argument or variable refers to a Kubernetes Service. Only such a pod uses CoreDNS; other pods resolve the entrypoints
    /// through the node's resolver.
    /// </summary>
    private static bool NamesService(ValidatorRequest request) =>
        request.Arguments.Concat(request.Environment.Values).Any(text => text.Contains(".svc", StringComparison.Ordinal));

    /// <summary>
    /// Creates limits without requests. Kubernetes then sets the requests equal to the limits, which exclusive CPUs require.
    /// </summary>
    private static JsonObject Limits(NodeSpec node, ValidatorRequest request)
    {
        var limits = new JsonObject();
        if (OwnCpus(node) is > 0 and var count)
        {
            limits["cpu"] = count;
        }

        limits["memory"] = request.Memory;
        foreach (
            var (size, bytes, pages) in new[]
            {
                ("hugepages-1Gi", 1, node.Layout?.HugePages.Gigantic ?? 0),
                ("hugepages-2Mi", 2, node.Layout?.HugePages.Huge ?? 0),
            }
        )
        {
            if (pages > 0)
            {
                limits[size] = string.Create(CultureInfo.InvariantCulture, $"{bytes * pages}{size[^2..]}");
            }
        }

        return limits;
    }

    /// <summary>
    /// Lists the required capabilities: SYS_NICE for thread priorities, and the others for AF_XDP sockets and their XDP program
    /// (docs.anza.xyz: operations/running-with-af-xdp).
    /// </summary>
    private static string[] Capabilities(ValidatorClient client) =>
        client == ValidatorClient.AgaveXdp ? ["SYS_NICE", "NET_ADMIN", "NET_RAW", "BPF", "PERFMON"] : ["SYS_NICE"];

    /// <summary>
    /// Creates the security context, with the seccomp profile from talos-patches. containerd's default profile blocks io_uring, which Agave
    /// needs in order to start.
    /// </summary>
    private static JsonObject Security(string[] capabilities)
    {
        var rights = new JsonObject { ["drop"] = PolicyJson.Texts("ALL") };
        if (capabilities.Length > 0)
        {
            rights["add"] = PolicyJson.Texts(capabilities);
        }

        return new JsonObject
        {
            ["allowPrivilegeEscalation"] = false,
            ["capabilities"] = rights,
            ["seccompProfile"] = new JsonObject { ["type"] = "Localhost", ["localhostProfile"] = "profiles/validator.json" },
        };
    }

    /// <param name="taint">The taint's value and effect, as <c>[value:]Effect</c>.</param>
    private static JsonObject Toleration(string key, string taint)
    {
        var (_, value, effect) = NodeTaint.Parse(key, taint);
        var toleration = new JsonObject { ["key"] = key, ["effect"] = effect };
        if (value.Length > 0)
        {
            toleration["value"] = value;
        }
        else
        {
            toleration["operator"] = "Exists";
        }

        return toleration;
    }
}
