using System.Globalization;
using System.Text.Json.Nodes;
using Slipway.Core.Policies;
using Slipway.Core.Spec;

namespace Slipway.Core.Validators;

/// <summary>The pod of a validator. It has the limits of open files and locked memory from the node's machine config.</summary>
internal static class ValidatorPod
{
    private const string Keys = "keys";

    /// <summary>Unknown to Agave before 4.2, which refuses arguments that it does not know.</summary>
    private const string NoXdp = "--no-xdp";

    /// <summary>Agave writes its accounts index before it ends, which takes minutes.</summary>
    private const int SecondsToEnd = 600;

    /// <summary>
    /// Kubernetes would tolerate these for 5 minutes only, and then restart a healthy validator whose node has merely lost the API. The pod
    /// can run on no other node, so an eviction gains nothing.
    /// </summary>
    private static readonly string[] s_lostNodeTaints = ["node.kubernetes.io/not-ready", "node.kubernetes.io/unreachable"];

    public static JsonObject Spec(ClusterSpec spec, NodeSpec node, ValidatorRequest request)
    {
        var volumes = ValidatorVolumes.Find(node);
        return new JsonObject
        {
            ["nodeSelector"] = new JsonObject { ["kubernetes.io/hostname"] = node.Name },
            ["hostNetwork"] = true,
            ["dnsPolicy"] = "ClusterFirstWithHostNet",
            ["automountServiceAccountToken"] = false,
            ["enableServiceLinks"] = false,
            ["terminationGracePeriodSeconds"] = SecondsToEnd,
            // Talos mounts data disks for root alone, and capabilities reach no other user.
            ["securityContext"] = new JsonObject { ["runAsUser"] = 0 },
            ["initContainers"] = new JsonArray(
                new JsonObject
                {
                    ["name"] = "check-disks",
                    ["image"] = request.Image,
                    ["command"] = ValidatorVolumes.Check(volumes),
                    // Limits keep the pod Guaranteed. With whole CPUs, a kubelet with full-pcpus-only would count them as taken when it
                    // comes to the validator, and refuse the pod (SMTAlignmentError).
                    ["resources"] = new JsonObject
                    {
                        ["limits"] = new JsonObject { ["cpu"] = "500m", ["memory"] = "128Mi" },
                    },
                    ["securityContext"] = Security([]),
                    ["volumeMounts"] = PolicyJson.List(volumes.Select(ValidatorVolumes.Mount)),
                }
            ),
            ["containers"] = new JsonArray(
                new JsonObject
                {
                    ["name"] = "validator",
                    ["image"] = request.Image,
                    ["command"] = PolicyJson.Texts("agave-validator"),
                    ["args"] = PolicyJson.Texts([.. Arguments(spec, node, request, volumes), .. request.Arguments]),
                    ["resources"] = new JsonObject { ["limits"] = Limits(node, request) },
                    ["securityContext"] = Security(Capabilities(node.Client)),
                    ["lifecycle"] = new JsonObject
                    {
                        ["preStop"] = new JsonObject
                        {
                            ["exec"] = new JsonObject { ["command"] = PolicyJson.Texts("agave-validator", Ledger, "exit", "--force") },
                        },
                    },
                    ["volumeMounts"] = PolicyJson.List([
                        new JsonObject
                        {
                            ["name"] = Keys,
                            ["mountPath"] = $"/{Keys}",
                            ["readOnly"] = true,
                        },
                        .. volumes.Select(ValidatorVolumes.Mount),
                    ]),
                }
            ),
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

    private static string Ledger => $"--ledger={ValidatorVolumes.Folder}/{ValidatorVolumes.Ledger}";

    private static IEnumerable<string> Arguments(ClusterSpec spec, NodeSpec node, ValidatorRequest request, IReadOnlyList<string> volumes)
    {
        var (gossip, policies) = (spec.Policies.Gossip, spec.Policies);
        yield return $"--identity=/{Keys}/identity.json";
        foreach (var volume in volumes)
        {
            yield return $"--{volume}={ValidatorVolumes.Folder}/{volume}";
        }

        yield return "--limit-ledger-size";
        yield return string.Create(CultureInfo.InvariantCulture, $"--gossip-port={gossip.First}");
        yield return string.Create(CultureInfo.InvariantCulture, $"--dynamic-port-range={gossip.First}-{gossip.Last}");
        yield return string.Create(CultureInfo.InvariantCulture, $"--rpc-port={policies.Rpc.First}");
        yield return "--private-rpc";
        yield return "--full-rpc-api";
        if (policies is { Enabled: true, Audit: false })
        {
            // Only now do the policies keep strangers away from it.
            yield return "--rpc-bind-address=0.0.0.0";
        }

        if (node.Client == ValidatorClient.Rpc)
        {
            yield return "--no-voting";
        }

        if (node.Client != ValidatorClient.AgaveXdp && request.HasXdpByDefault && !request.Arguments.Contains(NoXdp))
        {
            // Without the capabilities for XDP it would not start.
            yield return NoXdp;
        }

        yield return "--log=-";
    }

    /// <summary>Limits without requests: Kubernetes takes them for both, and only then gives the pod CPUs of its own.</summary>
    private static JsonObject Limits(NodeSpec node, ValidatorRequest request)
    {
        var limits = new JsonObject();
        if (node.Layout?.Cpus is { } cpus && ValidatorCpus.Count(cpus.Workload, cpus.WholeCores) is > 0 and var count)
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
    /// SYS_NICE for the priorities of its threads; the others for sockets of AF_XDP and the program that feeds them (docs.anza.xyz:
    /// operations/running-with-af-xdp).
    /// </summary>
    private static string[] Capabilities(ValidatorClient client) =>
        client == ValidatorClient.AgaveXdp ? ["SYS_NICE", "NET_ADMIN", "NET_RAW", "BPF", "PERFMON"] : ["SYS_NICE"];

    /// <summary>The seccomp profile is in talos-patches: containerd's own refuses io_uring, and Agave does not start without it.</summary>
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

    /// <param name="taint"><c>[value:]Effect</c></param>
    private static JsonObject Toleration(string key, string taint)
    {
        var colon = taint.IndexOf(':', StringComparison.Ordinal);
        var toleration = new JsonObject { ["key"] = key, ["effect"] = taint[(colon + 1)..] };
        if (colon > 0)
        {
            toleration["value"] = taint[..colon];
        }
        else
        {
            toleration["operator"] = "Exists";
        }

        return toleration;
    }
}
