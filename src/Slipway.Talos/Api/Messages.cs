using System.Runtime.CompilerServices;
using Google.Protobuf;
using Grpc.Core;
using Slipway.Core.Failures;
using Slipway.Talos.Connections;

namespace Slipway.Talos.Api;

/// <summary>Helpers for responses of the Talos API.</summary>
internal static class Messages
{
    private const int Chunk = 256 * 1024;
    private const int LongestError = 300;

    /// <summary>
    /// Returns the only message of a response. Responses contain one message per node, and Slipway always calls one node.
    /// </summary>
    internal static T Only<T>(this IReadOnlyList<T> messages, TalosConnection connection, string call) =>
        messages.Count > 0
            ? messages[0]
            : throw new SlipwayException(FailureReason.Unknown, $"{connection.Target}: {call} returned an empty response")
            {
                Node = connection.Target.Name,
            };

    /// <summary>Copies a stream of chunks to <paramref name="target"/>.</summary>
    internal static async Task CopyToAsync(
        this AsyncServerStreamingCall<Wire.Common.Data> call,
        Stream target,
        CancellationToken cancellationToken
    )
    {
        await foreach (var piece in call.ResponseStream.ReadAllAsync(cancellationToken))
        {
            await target.WriteAsync(piece.Bytes.Memory, cancellationToken);
        }
    }

    /// <summary>Starts a call and streams what it sends, in chunks.</summary>
    /// <exception cref="SlipwayException">
    /// Unknown: the last message is an error. Dmesg reports errors this way, with the status OK.
    /// </exception>
    internal static async IAsyncEnumerable<ReadOnlyMemory<byte>> PiecesAsync(
        Func<AsyncServerStreamingCall<Wire.Common.Data>> start,
        [EnumeratorCancellation] CancellationToken cancellationToken
    )
    {
        using var call = start();
        string? error = null;
        await foreach (var piece in call.ResponseStream.ReadAllAsync(cancellationToken))
        {
            error = piece.Metadata?.Error;
            yield return piece.Bytes.Memory;
        }

        if (error is { Length: > 0 })
        {
            throw new SlipwayException(FailureReason.Unknown, "the output is incomplete: the node could not read the rest")
            {
                Found = error[..Math.Min(error.Length, LongestError)],
            };
        }
    }

    /// <summary>
    /// Sends a stream in chunks, and ends the request. Stops when the node ends the call early; its response has the reason.
    /// </summary>
    /// <param name="source">Read errors are passed on unchanged.</param>
    internal static async Task SendAllAsync<T, TAnswer>(
        this AsyncClientStreamingCall<T, TAnswer> call,
        Stream source,
        Func<ByteString, T> message,
        CancellationToken cancellationToken
    )
    {
        var buffer = new byte[Chunk];
        while (await source.ReadAsync(buffer, cancellationToken) is > 0 and var count)
        {
            if (!await call.TrySendAsync(message(ByteString.CopyFrom(buffer, 0, count)), cancellationToken))
            {
                return;
            }
        }

        await call.RequestStream.CompleteAsync();
    }

    /// <returns>False when the node ended the call early; its response has the reason.</returns>
    internal static async Task<bool> TrySendAsync<T, TAnswer>(
        this AsyncClientStreamingCall<T, TAnswer> call,
        T message,
        CancellationToken cancellationToken
    )
    {
        try
        {
            // Also wait for the response: once it arrives, the call's deadline no longer cancels a write that is blocked by HTTP/2 flow
            // control.
            var write = call.RequestStream.WriteAsync(message, cancellationToken);
            if (await Task.WhenAny(write, call.ResponseAsync) != write)
            {
                return false;
            }

            await write;
            return true;
        }
        catch (Exception error) when (error is RpcException or HttpRequestException or InvalidOperationException or NullReferenceException)
        {
            // .NET's Http2Stream.SendDataAsync throws NullReferenceException if the node resets the stream while flow control blocks a
            // write.
            cancellationToken.ThrowIfCancellationRequested();
            return false;
        }
    }
}
