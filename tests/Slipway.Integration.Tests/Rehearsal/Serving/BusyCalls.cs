using Grpc.Core;
using Grpc.Core.Interceptors;
using Slipway.Rehearsal;

namespace Slipway.Integration.Tests.Rehearsal.Serving;

/// <summary>
/// Holds virtual time from the start of a call until the client has its answer. A node holds it only while it serves the call, and a
/// test that asks about one moment of the node's life needs that moment to last.
/// </summary>
internal sealed class BusyCalls(VirtualClock clock) : Interceptor
{
    public override AsyncUnaryCall<TResponse> AsyncUnaryCall<TRequest, TResponse>(
        TRequest request,
        ClientInterceptorContext<TRequest, TResponse> context,
        AsyncUnaryCallContinuation<TRequest, TResponse> continuation
    )
    {
        // A pull is answered in virtual time.
        var busy = context.Method.Name == "ImagePull" ? null : clock.Busy();
        var call = continuation(request, context);
        return new(AnswerAsync(), call.ResponseHeadersAsync, call.GetStatus, call.GetTrailers, call.Dispose);

        async Task<TResponse> AnswerAsync()
        {
            using (busy)
            {
                return await call;
            }
        }
    }
}
