using System.ComponentModel;

namespace Slipway.Core.Policies;

/// <summary>
/// Identifies the nodes that the validator policies apply to: workers whose profile has a Solana client, and any node that the spec labels
/// as a validator. Network policies select them by a node label.
/// </summary>
/// <remarks>
/// The label must not be under kubernetes.io: Cilium's default label filter drops those from a host's identity, and a
/// nodeSelector on <c>kubernetes.io/hostname</c> would select no node and protect nothing, without an error.
/// </remarks>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class ValidatorNodes
{
    public const string LabelKey = "slipway/role";

    public const string LabelValue = "validator";

    public static bool Contains(NodeSpec node) => LabelsOf(node).TryGetValue(LabelKey, out var role) && role == LabelValue;

    public static IReadOnlyList<NodeSpec> Find(ClusterSpec spec) => [.. spec.Nodes.Where(Contains)];

    /// <summary>
    /// Returns the profile to suggest in a hint: a validator profile from the spec, such as the one from 'init', or else the built-in
    /// 'agave'.
    /// </summary>
    public static string SuggestProfile(ClusterSpec spec) =>
        spec.Profiles.FirstOrDefault(profile => profile.Value.Client is ValidatorClient.Agave or ValidatorClient.AgaveXdp).Key ?? "agave";

    /// <summary>
    /// Returns the Kubernetes labels for the node's machine config: those in the spec, plus the validator role for a worker with a Solana
    /// client. A role in the spec takes precedence. Other nodes, such as a database, get the role only by hand, because the default-deny
    /// policy would block their ports.
    /// </summary>
    public static IReadOnlyDictionary<string, string> LabelsOf(NodeSpec node)
    {
        if (node.Role != NodeRole.Worker || node.Client == ValidatorClient.None || node.Labels.ContainsKey(LabelKey))
        {
            return node.Labels;
        }

        return new SortedDictionary<string, string>(node.Labels.ToDictionary(), StringComparer.Ordinal) { [LabelKey] = LabelValue };
    }
}
