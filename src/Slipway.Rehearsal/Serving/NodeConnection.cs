using System.Net;
using Microsoft.AspNetCore.Connections;
using Slipway.Rehearsal.Nodes;

namespace Slipway.Rehearsal.Serving;

/// <summary>
/// One connection to a node, with the client's roles and the generation of the node's API. Calls get it as a connection feature.
/// </summary>
internal sealed class NodeConnection(
    RehearsedNode node,
    IPAddress client,
    int generation,
    NodeApiMode api,
    IReadOnlyList<string> roles,
    ConnectionContext context,
    SocketStream socket,
    ResponseTrackingStream answers
)
{
    public RehearsedNode Node => node;

    /// <summary>True when the node went down or restarted its API since the connection was made, or now drops its packets.</summary>
    public bool IsStale => node.ApiGeneration != generation || !node.KeepsConnection(client, LoopbackBlock.TalosPort);

    /// <summary>The API that was active when the connection was made; a connection serves no other.</summary>
    public NodeApiMode Api => api;

    /// <summary>The roles in the client certificate; empty if no certificate was required.</summary>
    public IReadOnlyList<string> Roles => roles;

    public CancellationToken Closed => context.ConnectionClosed;

    public ResponseTrackingStream Answers => answers;

    /// <inheritdoc cref="SocketStream.End"/>
    public void End() => socket.End();

    /// <summary>Resets the connection and waits until it is closed.</summary>
    public async Task CutAsync()
    {
        context.Abort();
        var closed = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        await using (context.ConnectionClosed.Register(closed.SetResult))
        {
            await closed.Task;
        }
    }
}
