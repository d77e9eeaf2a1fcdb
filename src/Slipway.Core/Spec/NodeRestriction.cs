using System.ComponentModel;

namespace Slipway.Core.Spec;

/// <summary>
/// Identifies labels that the NodeRestriction admission plugin forbids a node to set on itself (Kubernetes:
/// plugin/pkg/admission/noderestriction). Talos sets labels with the node's credentials on a worker, and as an administrator on a control
/// plane.
/// </summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class NodeRestriction
{
    internal const string Expected = "a prefix of your own, or node.kubernetes.io/";

    internal const string Hint = "remove it here and set it with 'kubectl label node'";

    private static readonly string[] s_prefixes = ["kubelet.kubernetes.io", "node.kubernetes.io"];

    private static readonly string[] s_keys =
    [
        "kubernetes.io/hostname",
        "kubernetes.io/arch",
        "kubernetes.io/os",
        "beta.kubernetes.io/instance-type",
        "beta.kubernetes.io/arch",
        "beta.kubernetes.io/os",
        "failure-domain.beta.kubernetes.io/zone",
        "failure-domain.beta.kubernetes.io/region",
        "topology.kubernetes.io/zone",
        "topology.kubernetes.io/region",
    ];

    /// <param name="key">A label's key with its prefix.</param>
    public static bool Forbids(string key)
    {
        var slash = key.IndexOf('/', StringComparison.Ordinal);
        var prefix = slash < 0 ? "" : key[..slash];
        return (IsUnder(prefix, "kubernetes.io") || IsUnder(prefix, "k8s.io"))
            && !s_keys.Contains(key)
            && !s_prefixes.Any(allowed => IsUnder(prefix, allowed));
    }

    internal static string Message(string key) =>
        $"a worker cannot set the label {key} on itself (NodeRestriction), and would lose all its labels";

    private static bool IsUnder(string name, string domain) => name == domain || name.EndsWith($".{domain}", StringComparison.Ordinal);
}
