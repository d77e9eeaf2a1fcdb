using System.Text.Json.Nodes;
using Slipway.Core.Daemon;
using Slipway.Core.Evidence.Answers;

namespace Slipway.Core.Policies;

/// <summary>
/// Adds a new stamp label to a policy's rules on each write. Cilium's agents report the label, which is the only way to see which version
/// of a policy an agent has: an agent that rejects a new version keeps the old one. The stamp is not part of the desired state, so it never
/// triggers a write.
/// </summary>
internal static class PolicyStamp
{
    /// <param name="live">
    /// The policy that this write replaces. Its generation is hashed into the stamp: a manual edit leaves the stamp unchanged, so the write
    /// that reverts the edit would otherwise get the same stamp.
    /// </param>
    public static Manifest Add(Manifest policy, JsonObject? live)
    {
        var content = Remove(policy.Content).DeepClone().AsObject();
        if (!policy.Id.IsPolicy || content["spec"] is not JsonObject spec)
        {
            return policy;
        }

        var stamp = new JsonObject
        {
            ["key"] = PolicyVersion.StampLabel,
            ["value"] = SpecChecksum.Hash([spec.ToJsonString(), $"{live?["metadata"]?["generation"]}"]),
            ["source"] = "unspec",
        };
        spec["labels"] = PolicyJson.List(Labels(content).Select(label => label.DeepClone()).Append(stamp));
        return policy with { Content = content };
    }

    /// <summary>Returns the same object if it has no stamp, and otherwise a copy.</summary>
    public static JsonObject Remove(JsonObject policy)
    {
        if (!Labels(policy).Any(IsStamp))
        {
            return policy;
        }

        var copy = policy.DeepClone().AsObject();
        var labels = copy["spec"]!["labels"]!.AsArray();
        labels.RemoveAll(label => label is JsonObject one && IsStamp(one));
        if (labels.Count == 0)
        {
            copy["spec"]!.AsObject().Remove("labels");
        }

        return copy;
    }

    public static PolicyVersion ReadVersion(Manifest live) =>
        new(live.Id, $"{live.Content["metadata"]?["uid"]}", $"{Labels(live.Content).FirstOrDefault(IsStamp)?["value"]}");

    private static IEnumerable<JsonObject> Labels(JsonObject policy) =>
        ((policy["spec"] as JsonObject)?["labels"] as JsonArray ?? []).OfType<JsonObject>();

    private static bool IsStamp(JsonObject label) => $"{label["key"]}" == PolicyVersion.StampLabel;
}
