using Grpc.Core;
using Slipway.Rehearsal.Nodes;

namespace Slipway.Rehearsal.Serving;

/// <summary>The context of a call that apid passes on to a node. It ends with the caller's call, and also with that node's API.</summary>
internal sealed class ForwardedCall : ServerCallContext, IDisposable
{
    private readonly ServerCallContext _caller;
    private readonly RehearsedNode _node;
    private readonly int _generation;
    private readonly CancellationTokenSource _ended;

    public ForwardedCall(ServerCallContext caller, RehearsedNode node)
    {
        (_caller, _node) = (caller, node);
        _ended = CancellationTokenSource.CreateLinkedTokenSource(caller.CancellationToken);
        // By this key ASP.NET Core's gRPC finds the request behind a context that is not its own.
        UserState["__HttpContext"] = caller.GetHttpContext();
        lock (node.Simulation.Gate)
        {
            _generation = node.ApiGeneration;
            node.ApiChanged += End;
        }
    }

    /// <summary>True when the node went down or restarted its API during the call.</summary>
    public bool IsCut => _node.ApiGeneration != _generation;

    protected override string MethodCore => _caller.Method;

    protected override string HostCore => _caller.Host;

    protected override string PeerCore => _caller.Peer;

    protected override DateTime DeadlineCore => _caller.Deadline;

    protected override Metadata RequestHeadersCore => _caller.RequestHeaders;

    protected override CancellationToken CancellationTokenCore => _ended.Token;

    protected override Metadata ResponseTrailersCore => _caller.ResponseTrailers;

    protected override Status StatusCore { get; set; }

    protected override WriteOptions? WriteOptionsCore { get; set; }

    protected override AuthContext AuthContextCore => _caller.AuthContext;

    public void Dispose()
    {
        lock (_node.Simulation.Gate)
        {
            _node.ApiChanged -= End;
        }

        _ended.Dispose();
    }

    protected override ContextPropagationToken CreatePropagationTokenCore(ContextPropagationOptions? options) =>
        _caller.CreatePropagationToken(options);

    protected override Task WriteResponseHeadersAsyncCore(Metadata responseHeaders) => _caller.WriteResponseHeadersAsync(responseHeaders);

    /// <summary>Comes under the world's lock, so the handlers are woken on another thread.</summary>
    private void End(RehearsedNode node) => _ = _ended.CancelAsync();
}
