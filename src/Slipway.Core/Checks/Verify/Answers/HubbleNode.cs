using System.ComponentModel;

namespace Slipway.Core.Evidence.Answers;

/// <summary>A node as reported by Hubble Relay in <c>hubble list nodes -o json</c>.</summary>
/// <param name="Name">The node's name, without the cluster name prefix.</param>
/// <param name="SeenFlows">The number of flows seen; null if the relay does not report it.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record HubbleNode(string Name, bool IsConnected, string? State, long? SeenFlows)
{
    /// <summary>Parses the command's output; null if it is not a list of nodes.</summary>
    public static IReadOnlyList<HubbleNode>? Read(string text) => LenientJson.Read<IReadOnlyList<HubbleNode>>(text, answer =>
        {
            var nodes = answer.IsList ? answer : answer["nodes"];
            return nodes.IsList ? [.. nodes.Items.Select(Read)] : null;
        });

    private static HubbleNode Read(LenientJson node)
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
