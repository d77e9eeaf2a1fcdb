using Microsoft.AspNetCore.Connections;
using Slipway.Rehearsal.Nodes;

namespace Slipway.Rehearsal.Serving;

/// <summary>One connection to a node: the client, and the generation of the node's API. Every call on it finds this as a feature.</summary>
internal sealed class NodeConnection(
    RehearsedNode node,
    int generation,
    ApiPresence api,
    IReadOnlyList<string> roles,
    ConnectionContext context,
    SocketStream socket,
    AnswerWatch answers
)
{
    public RehearsedNode Node => node;

    /// <summary>True when the node went down or restarted its API since the connection was made.</summary>
    public bool IsStale => node.ApiGeneration != generation;

    /// <summary>The API that was active when the connection was made; a connection serves no other.</summary>
    public ApiPresence Api => api;

    /// <summary>From the client's certificate; empty where none was asked for.</summary>
    public IReadOnlyList<string> Roles => roles;

    public CancellationToken Closed => context.ConnectionClosed;

    public AnswerWatch Answers => answers;

    /// <inheritdoc cref="SocketStream.End"/>
    public void End() => socket.End();

    /// <summary>Resets the connection, and waits until nothing can go out any more.</summary>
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
