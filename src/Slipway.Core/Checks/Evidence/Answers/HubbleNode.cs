using System.ComponentModel;

namespace Slipway.Core.Evidence.Answers;

/// <summary>A node as Hubble's relay sees it: <c>hubble list nodes -o json</c>.</summary>
/// <param name="Name">Without the cluster's name before it.</param>
/// <param name="SeenFlows">Null when the relay does not tell.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record HubbleNode(string Name, bool IsConnected, string? State, long? SeenFlows)
{
    /// <summary>Null for what is no list of nodes.</summary>
    public static IReadOnlyList<HubbleNode>? Read(string text) => JsonAnswer.Read<IReadOnlyList<HubbleNode>>(text, answer =>
        {
            var nodes = answer.IsList ? answer : answer["nodes"];
            return nodes.IsList ? [.. nodes.Items.Select(Read)] : null;
        });

    private static HubbleNode Read(JsonAnswer node)
    {
        var name = node["name"].Text ?? "?";
        return new HubbleNode(
            name[(name.LastIndexOf('/') + 1)..],
            node["state"].Text == "NODE_CONNECTED",
            node["state"].Text,
            node["seen_flows"].Number
        );
    }
}
