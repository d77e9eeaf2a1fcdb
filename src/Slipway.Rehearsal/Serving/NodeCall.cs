using Grpc.Core;
using Slipway.Rehearsal.Nodes;

namespace Slipway.Rehearsal.Serving;

/// <summary>The context of a call, for the service that handles it.</summary>
/// <param name="Node">Whose call it is: the connection's node, or the one that it was forwarded to.</param>
/// <param name="Roles">The caller's.</param>
internal sealed record NodeCall(RehearsedNode Node, IReadOnlyList<string> Roles)
{
    private static readonly object Slot = new();

    public bool IsAdmin => Roles.Contains(CallPolicy.Admin);

    public static NodeCall Create(ServerCallContext context) => (NodeCall)context.UserState[Slot];

    public void AttachTo(ServerCallContext context) => context.UserState[Slot] = this;
}
