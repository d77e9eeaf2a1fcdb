using Google.Protobuf;
using Grpc.Core;
using Grpc.Core.Interceptors;
using Slipway.Core.Failures;
using Slipway.Talos.Tls;
using Slipway.Talos.Wire.Machine;

namespace Slipway.Talos.Connections;

/// <summary>
/// Adds the deadline and the <c>node</c> metadata to each call, and converts errors to exceptions with a reason. Supports only asynchronous
/// calls.
/// </summary>
internal sealed class NodeInterceptor(
    TalosTarget target,
    bool maintenance,
    Func<string, TimeSpan> deadlines,
    Func<TlsFailedException?> lateFailure
) : Interceptor
{
    public override AsyncUnaryCall<TResponse> AsyncUnaryCall<TRequest, TResponse>(
        TRequest request,
        ClientInterceptorContext<TRequest, TResponse> context,
        AsyncUnaryCallContinuation<TRequest, TResponse> continuation
    )
    {
        var call = continuation(request, Prepare(context, context.Method.FullName));
        return new AsyncUnaryCall<TResponse>(
            MappedAsync(call.ResponseAsync, context.Method.FullName, context.Options.CancellationToken),
            call.ResponseHeadersAsync,
            call.GetStatus,
            call.GetTrailers,
            call.Dispose
        );
    }

    public override AsyncServerStreamingCall<TResponse> AsyncServerStreamingCall<TRequest, TResponse>(
        TRequest request,
        ClientInterceptorContext<TRequest, TResponse> context,
        AsyncServerStreamingCallContinuation<TRequest, TResponse> continuation
    )
    {
        var method = context.Method.FullName;
        // The limits of the log methods are meant for following a log: unlimited size and a long deadline. When not following, use the
        // stricter limits of a file read.
        var limitsOf = request is LogsRequest { Follow: false } or DmesgRequest { Follow: false } ? StreamLimits.ReadFile : method;
        var call = continuation(request, Prepare(context, limitsOf));
        var reader = new MappedReader<TResponse>(this, call.ResponseStream, method, limitsOf, context.Options.CancellationToken);
        return new AsyncServerStreamingCall<TResponse>(reader, call.ResponseHeadersAsync, call.GetStatus, call.GetTrailers, call.Dispose);
    }

    public override AsyncClientStreamingCall<TRequest, TResponse> AsyncClientStreamingCall<TRequest, TResponse>(
        ClientInterceptorContext<TRequest, TResponse> context,
        AsyncClientStreamingCallContinuation<TRequest, TResponse> continuation
    )
    {
        var call = continuation(Prepare(context, context.Method.FullName));
        return new AsyncClientStreamingCall<TRequest, TResponse>(
            call.RequestStream,
            MappedAsync(call.ResponseAsync, context.Method.FullName, context.Options.CancellationToken),
            call.ResponseHeadersAsync,
            call.GetStatus,
            call.GetTrailers,
            call.Dispose
        );
    }

    /// <param name="limitsOf">The method whose deadline applies.</param>
    private ClientInterceptorContext<TRequest, TResponse> Prepare<TRequest, TResponse>(
        ClientInterceptorContext<TRequest, TResponse> context,
        string limitsOf
    )
        where TRequest : class
        where TResponse : class
    {
        var headers = context.Options.Headers ?? [];
        if (target.Node is { } node)
        {
            headers.Add("node", node);
        }

        // Network deadlines use the system clock, also in a rehearsal.
        var deadline = TimeProvider.System.GetUtcNow().UtcDateTime + deadlines(limitsOf);
        return new ClientInterceptorContext<TRequest, TResponse>(
            context.Method,
            context.Host,
            context.Options.WithHeaders(headers).WithDeadline(deadline)
        );
    }

    private async Task<T> MappedAsync<T>(Task<T> answer, string method, CancellationToken cancellationToken)
    {
        try
        {
            return await answer;
        }
        catch (RpcException error)
        {
            // gRPC reports our own cancellation as an ordinary status.
            cancellationToken.ThrowIfCancellationRequested();
            throw Map(error, method, method);
        }
    }

    private SlipwayException TooMuch(string method, string limitsOf) =>
        new(
            FailureReason.UntrustedPeer,
            $"{target}: {method[(method.LastIndexOf('/') + 1)..]} was stopped: the response exceeded "
                + $"{StreamLimits.ForMethod(limitsOf) / 1024 / 1024} MiB"
        )
        {
            Node = target.Name,
            Hint = "a healthy node never sends this much data; check the node",
        };

    private SlipwayException Map(RpcException error, string method, string limitsOf) =>
        RpcFailures.Map(error, method, target, maintenance, lateFailure(), deadlines(limitsOf));

    private sealed class MappedReader<T>(
        NodeInterceptor owner,
        IAsyncStreamReader<T> inner,
        string method,
        string limitsOf,
        CancellationToken callToken
    ) : IAsyncStreamReader<T>
    {
        public T Current => inner.Current;

        private long _read;

        public async Task<bool> MoveNext(CancellationToken cancellationToken)
        {
            try
            {
                var more = await inner.MoveNext(cancellationToken);
                _read += more && inner.Current is IMessage message ? StreamLimits.Charge(method, message.CalculateSize()) : 0;
                return _read <= StreamLimits.ForMethod(limitsOf) ? more : throw owner.TooMuch(method, limitsOf);
            }
            catch (RpcException error)
            {
                cancellationToken.ThrowIfCancellationRequested();
                callToken.ThrowIfCancellationRequested();
                throw owner.Map(error, method, limitsOf);
            }
        }
    }
}

/// <summary>The maximum size of each streamed response, in bytes, so that an endless response cannot exhaust memory.</summary>
internal static class StreamLimits
{
    public const string ReadFile = "/machine.MachineService/Read";

    /// <summary>
    /// The size limit for directory listings, resources and installer output. The largest real response, a list of all resources of one
    /// type, is a few MiB.
    /// </summary>
    private const long Usual = 64 * 1024 * 1024;

    /// <summary>
    /// The limit for files, sized for logs, which are read line by line. The kubelet rotates logs at 10 MB unless configured otherwise.
    /// </summary>
    private const long File = 1024 * 1024 * 1024;

    /// <summary>The limit for archives, which are streamed to disk. etcd recommends a database of at most 8 GiB.</summary>
    private const long Archive = 64L * 1024 * 1024 * 1024;

    /// <summary>
    /// Returns how many bytes a message counts toward the limit. A list entry counts at least 2 KiB, because entries stay in memory.
    /// </summary>
    public static long Charge(string method, int bytes) =>
        method.EndsWith("/List", StringComparison.Ordinal) ? Math.Max(bytes, 2048) : bytes;

    /// <param name="method">Full gRPC name.</param>
    public static long ForMethod(string method) =>
        method switch
        {
            "/machine.MachineService/Logs" or "/machine.MachineService/Dmesg" => long.MaxValue,
            "/machine.MachineService/EtcdSnapshot" or "/machine.MachineService/Copy" => Archive,
            ReadFile => File,
            _ => Usual,
        };
}
