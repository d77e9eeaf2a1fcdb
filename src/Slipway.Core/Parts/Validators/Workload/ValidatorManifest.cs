using System.ComponentModel;
using System.Security.Cryptography;
using System.Text;
using System.Text.Json.Nodes;
using Slipway.Core.Configs.Generation;

namespace Slipway.Core.Validators;

/// <summary>
/// The Kubernetes objects that run a validator on its node: what the node's machine config prepares (CPUs, limits, seccomp profile, disks)
/// and the policies expect (labels, ports). Keys are the operator's: no object here holds one.
/// </summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class ValidatorManifest
{
    /// <summary>Kubernetes labels each pod with its StatefulSet's name, '-' and a hash of 10 characters; a label holds 63.</summary>
    private const int LongestName = 52;

    /// <summary>Tells the validators' pods apart where <c>policies.validatorPods</c> sets one of the usual labels.</summary>
    private const string NodeLabel = "slipway.dev/validator-of";

    /// <summary>
    /// On the StatefulSets and pods of one validator of the spec, with its name: its holder, and its spare if it has one.
    /// </summary>
    internal const string PairLabel = "slipway.dev/pair";

    /// <summary>Name of the Secret that the operator makes.</summary>
    public static string KeysOf(NodeSpec node) => $"{node.Name}-keys";

    /// <summary>In the order in which they have to be applied.</summary>
    public static IReadOnlyList<Manifest> Create(ClusterSpec spec, NodeSpec node, ValidatorRequest request) =>
        [Namespace(request.Namespace), StatefulSet(spec, node, request)];

    /// <summary>Name of the StatefulSet: the node's, or its beginning and a checksum where that is too long.</summary>
    internal static string NameOf(NodeSpec node)
    {
        if (node.Name.Length <= LongestName)
        {
            return node.Name;
        }

        var checksum = Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(node.Name)))[..8];
        return $"{node.Name[..(LongestName - checksum.Length - 1)]}-{checksum}";
    }

    /// <summary>All three modes: the default for warnings is stricter, and would warn of each change.</summary>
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
    /// One identity must never vote in two places. A StatefulSet starts a pod only after the old one is gone for certain, and this one is
    /// bound to its node. A change waits for 'slipway validator restart', which picks a moment without leader slots.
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

    /// <summary>A selector cannot be changed, and must match the pod. The pod must have the labels that the policies select.</summary>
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
    /// <summary>With the program <c>agave-validator</c>, sh, bash, grep and sleep.</summary>
    public required string Image { get; init; }

    /// <summary>Version of Agave, by the image's tag; null when that is no version.</summary>
    public ReleaseVersion? Version => Images.VersionOf(Image);

    internal bool HasXdpByDefault => IsAtLeast(4, 2);

    /// <summary>
    /// Up to 4.1 Agave pins PoH by an index into its own CPUs, and the default 0 is right. From 4.2 the number is a CPU of the machine, and
    /// Agave ends if it does not have it (Agave: poh/src/poh_service.rs). 5.0 has no PoH.
    /// </summary>
    internal bool PinsPohByCpuId => IsAtLeast(4, 2) && HasPoh;

    internal bool HasPoh => Version?.IsAtLeast(5, 0) != true;

    /// <summary>The build that the spec names; null if it names none.</summary>
    internal ClientBuild? NamedBuild { get; init; }

    internal ClientBuild Build => ClientBuild.Choose(NamedBuild, Image);

    /// <summary>Jito's build does so unless it gets --no-voting. Guessing this for more images would restart their running pods.</summary>
    internal bool AssumesThatItVotes =>
        NamedBuild is null ? Image.Contains(ClientBuild.Jito.Name, StringComparison.OrdinalIgnoreCase) : Build.HasTips;

    /// <summary>MINIMUM_VALIDATOR_PORT_RANGE_WIDTH of Agave's net-utils, and the range's last port, which is not used.</summary>
    internal int LeastPorts =>
        IsAtLeast(4, 1) ? PolicySpec.MinGossipPorts
        : IsAtLeast(3, 0) ? 26
        : 18;

    public string Namespace { get; init; } = "validators";

    /// <summary>Memory of the container, as Kubernetes writes quantities.</summary>
    public string Memory { get; init; } = ValidatorMemory.Default;

    /// <summary>Arguments of agave-validator, such as entrypoints and vote account. They come last, and replace Slipway's own.</summary>
    public IReadOnlyList<string> Arguments { get; init; } = [];

    /// <summary>Environment variables of the validator.</summary>
    public IReadOnlyDictionary<string, string> Environment { get; init; } = new Dictionary<string, string>();

    /// <summary>Names of Secrets in the validator's namespace; each of their keys becomes an environment variable.</summary>
    public IReadOnlyList<string> EnvironmentSecrets { get; init; } = [];

    /// <summary>Kubelet fills these variables into the arguments, which have them as <c>$(NAME)</c>.</summary>
    internal IReadOnlyCollection<string> LateVariables { get; init; } = [];

    /// <summary>An unknown version is taken for the newest of 4.</summary>
    internal bool IsAtLeast(int major, int minor) => Version?.IsAtLeast(major, minor) != false;
}
