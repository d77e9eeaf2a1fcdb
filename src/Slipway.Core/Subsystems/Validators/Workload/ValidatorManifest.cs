using System.ComponentModel;
using System.Security.Cryptography;
using System.Text;
using System.Text.Json.Nodes;
using Slipway.Core.Configs.Generation;

namespace Slipway.Core.Validators;

/// <summary>
/// Creates the Kubernetes objects that run a validator on its node. They match the node's machine config (CPUs, limits, seccomp profile,
/// disks) and the network policies (labels, ports). They contain no keys, which the operator supplies.
/// </summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class ValidatorManifest
{
    /// <summary>
    /// The maximum length of a StatefulSet's name. Kubernetes labels each pod with that name, '-' and a 10-character hash, and a label
    /// value is limited to 63 characters.
    /// </summary>
    private const int LongestName = 52;

    /// <summary>
    /// The label that distinguishes the validators' pods if <c>policies.validatorPods</c> overrides one of the standard selector labels.
    /// </summary>
    private const string NodeLabel = "slipway.dev/validator-of";

    /// <summary>
    /// The label with a validator's name in the spec. It is set on the StatefulSets and pods of the holder and of any spare.
    /// </summary>
    internal const string PairLabel = "slipway.dev/pair";

    /// <summary>Returns the name of the Secret with the node's keys, which the operator creates.</summary>
    public static string KeysOf(NodeSpec node) => $"{node.Name}-keys";

    /// <summary>Creates the objects, in the order in which they must be applied.</summary>
    public static IReadOnlyList<Manifest> Create(ClusterSpec spec, NodeSpec node, ValidatorRequest request) =>
        [Namespace(request.Namespace), StatefulSet(spec, node, request)];

    /// <summary>
    /// Returns the StatefulSet's name, which is the node's name. A name that is too long is truncated and gets a checksum.
    /// </summary>
    internal static string NameOf(NodeSpec node)
    {
        if (node.Name.Length <= LongestName)
        {
            return node.Name;
        }

        var checksum = Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(node.Name)))[..8];
        return $"{node.Name[..(LongestName - checksum.Length - 1)]}-{checksum}";
    }

    /// <summary>
    /// Creates a privileged namespace. It sets all three Pod Security modes, because the default for 'warn' is stricter and would cause a
    /// warning on each change.
    /// </summary>
    internal static Manifest Namespace(string name)
    {
        var manifest = PolicyJson.Object("v1", "Namespace", "", name, null, null);
        manifest.Content["metadata"]!["labels"] = new JsonObject(
            ((string[])["enforce", "audit", "warn"]).Select(mode =>
                KeyValuePair.Create($"pod-security.kubernetes.io/{mode}", (JsonNode?)"privileged")
            )
        );
        return manifest;
    }

    /// <summary>
    /// Creates the StatefulSet, bound to its node. An identity must never vote in two places, and a StatefulSet starts a pod only after the
    /// old pod is confirmed gone. Changes take effect on 'slipway validator restart', which picks a time without leader slots.
    /// </summary>
    private static Manifest StatefulSet(ClusterSpec spec, NodeSpec node, ValidatorRequest request)
    {
        var name = NameOf(node);
        var selector = Selector(spec, node);
        var pod = selector.DeepClone().AsObject();
        foreach (var (key, value) in spec.Policies.ValidatorPods)
        {
            pod.TryAdd(key, value);
        }

        return PolicyJson.Object(
            "apps/v1",
            "StatefulSet",
            request.Namespace,
            name,
            "spec",
            new JsonObject
            {
                ["replicas"] = 1,
                ["serviceName"] = name,
                ["selector"] = new JsonObject { ["matchLabels"] = selector },
                ["updateStrategy"] = new JsonObject { ["type"] = "OnDelete" },
                ["template"] = new JsonObject
                {
                    ["metadata"] = new JsonObject { ["labels"] = pod },
                    ["spec"] = ValidatorPod.Spec(spec, node, request),
                },
            }
        );
    }

    /// <summary>
    /// Creates the selector, without labels that conflict with policies.validatorPods. A selector is immutable and must match the pod, and
    /// the pod must have the labels that the network policies select.
    /// </summary>
    private static JsonObject Selector(ClusterSpec spec, NodeSpec node)
    {
        var labels = new JsonObject { ["app.kubernetes.io/name"] = "validator", ["app.kubernetes.io/instance"] = node.Name };
        foreach (var (key, value) in spec.Policies.ValidatorPods)
        {
            if (labels[key] is { } usual && (string?)usual != value)
            {
                labels.Remove(key);
                labels[NodeLabel] = node.Name;
            }
        }

        return labels;
    }
}

/// <summary>Validator settings that the operator supplies outside the spec.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record ValidatorRequest
{
    /// <summary>The container image, which must contain <c>agave-validator</c>, sh, bash, grep and sleep.</summary>
    public required string Image { get; init; }

    /// <summary>The Agave version in the image's tag; null if the tag is not a version.</summary>
    public ReleaseVersion? Version => Images.VersionOf(Image);

    internal bool HasXdpByDefault => IsAtLeast(4, 2);

    /// <summary>
    /// True if the PoH option accepts a CPU id of the machine, as it does from Agave 4.2. Agave exits if the pod lacks that CPU (Agave:
    /// poh/src/poh_service.rs). Up to 4.1 the value is an index into the pod's CPUs, and the default of 0 works. Agave 5.0 has no PoH.
    /// </summary>
    internal bool PinsPohByCpuId => IsAtLeast(4, 2) && HasPoh;

    internal bool HasPoh => Version?.IsAtLeast(5, 0) != true;

    /// <summary>The build that the spec names; null if it names none.</summary>
    internal ClientBuild? NamedBuild { get; init; }

    internal ClientBuild Build => ClientBuild.Choose(NamedBuild, Image);

    /// <summary>
    /// The minimum size of the port range: MINIMUM_VALIDATOR_PORT_RANGE_WIDTH in Agave's net-utils, plus the range's last port, which is
    /// unused.
    /// </summary>
    internal int LeastPorts =>
        IsAtLeast(4, 1) ? PolicySpec.MinGossipPorts
        : IsAtLeast(3, 0) ? 26
        : 18;

    public string Namespace { get; init; } = "validators";

    /// <summary>The container's memory limit, as a Kubernetes quantity.</summary>
    public string Memory { get; init; } = ValidatorMemory.Default;

    /// <summary>
    /// Arguments of agave-validator, such as entrypoints and vote account. They come last, and replace Slipway's default options with the
    /// same name.
    /// </summary>
    public IReadOnlyList<string> Arguments { get; init; } = [];

    /// <summary>Environment variables of the validator.</summary>
    public IReadOnlyDictionary<string, string> Environment { get; init; } = new Dictionary<string, string>();

    /// <summary>Names of Secrets in the validator's namespace; each of their keys becomes an environment variable.</summary>
    public IReadOnlyList<string> EnvironmentSecrets { get; init; } = [];

    /// <summary>The variables that the kubelet expands in the arguments, where they appear as <c>$(NAME)</c>.</summary>
    internal IReadOnlyCollection<string> LateVariables { get; init; } = [];

    /// <summary>True if Agave has at least this version. Always true if the version is unknown.</summary>
    internal bool IsAtLeast(int major, int minor) => Version?.IsAtLeast(major, minor) != false;
}
