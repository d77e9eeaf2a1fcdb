using System.Collections;
using Google.Protobuf;
using Grpc.Core;
using Slipway.Talos.Wire.Common;
using Metadata = Slipway.Talos.Wire.Common.Metadata;

namespace Slipway.Rehearsal.Serving;

/// <summary>
/// Merges the responses of several nodes as apid does (Talos internal/app/apid/pkg/backend). Each message is tagged with the node name from
/// the request. A node's error becomes a message too, and the call as a whole succeeds.
/// </summary>
internal static class ResponseMerger
{
    /// <summary>
    /// The protobuf field number of the message list in a unary response. Each message also uses this number for its metadata.
    /// </summary>
    private const int Messages = 1;

    public static async Task<T> MergeAsync<T>(IReadOnlyList<string> names, Func<string, Task<T>> ask)
    {
        var merged = Activator.CreateInstance<T>();
        var field = ((IMessage)merged!).Descriptor.Fields[Messages];
        foreach (var message in await Task.WhenAll(names.Select(AskAsync)))
        {
            MessagesOf((IMessage)merged).Add(message);
        }

        return merged;

        async Task<IMessage> AskAsync(string name)
        {
            try
            {
                var response = await ask(name);
                var first = (IMessage)MessagesOf((IMessage)response!)[0]!;
                return Mark(first, new Metadata { Hostname = name });
            }
            catch (RpcException error)
            {
                return Mark(field.MessageType.Parser.ParseFrom(ByteString.Empty), Failure(name, error.Status));
            }
        }
    }

    /// <param name="names">
    /// The target nodes. A null entry means a single-node call, whose messages and errors pass through unchanged.
    /// </param>
    public static async Task MergeStreamsAsync<T>(
        IReadOnlyList<string?> names,
        IServerStreamWriter<T> stream,
        Func<string?, IServerStreamWriter<T>, Task> ask,
        CancellationToken cancellationToken
    )
    {
        using var turn = new SemaphoreSlim(1);
        await Task.WhenAll(names.Select(AskAsync));

        async Task AskAsync(string? name)
        {
            var writer = new SharedStream<T>(stream, turn, name, cancellationToken);
            try
            {
                await ask(name, writer);
            }
            catch (RpcException error) when (name is not null && !cancellationToken.IsCancellationRequested)
            {
                await writer.WriteAsync((T)Mark((IMessage)Activator.CreateInstance<T>()!, Failure(name, error.Status)), cancellationToken);
            }
        }
    }

    private static IList MessagesOf(IMessage response) => (IList)response.Descriptor.Fields[Messages].Accessor.GetValue(response);

    private static IMessage Mark(IMessage message, Metadata metadata)
    {
        message.MergeFrom(new Empty { Metadata = metadata }.ToByteArray());
        return message;
    }

    private static Metadata Failure(string name, Status status) =>
        new()
        {
            Hostname = name,
            Error = $"rpc error: code = {status.StatusCode} desc = {status.Detail}",
            Status = new Talos.Wire.Rpc.Status { Code = (int)status.StatusCode, Message = status.Detail },
        };

    /// <param name="call">
    /// The call's cancellation token. Every write uses it instead of a per-node token, because gRPC aborts the whole call when one write is
    /// canceled.
    /// </param>
    private sealed class SharedStream<T>(IServerStreamWriter<T> inner, SemaphoreSlim turn, string? name, CancellationToken call)
        : IServerStreamWriter<T>
    {
        public WriteOptions? WriteOptions { get; set; }

        public Task WriteAsync(T message) => WriteAsync(message, CancellationToken.None);

        public async Task WriteAsync(T message, CancellationToken cancellationToken)
        {
            cancellationToken.ThrowIfCancellationRequested();
            await turn.WaitAsync(call);
            try
            {
                await inner.WriteAsync(name is null ? message : (T)Mark((IMessage)message!, new Metadata { Hostname = name }), call);
            }
            finally
            {
                turn.Release();
            }
        }
    }
}
