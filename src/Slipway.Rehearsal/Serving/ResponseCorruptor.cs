using System.Collections;
using Google.Protobuf;
using Google.Protobuf.Reflection;
using Grpc.Core;
using Grpc.Core.Interceptors;
using Slipway.Rehearsal.Nodes;
using Slipway.Talos.Wire.Common;
using Slipway.Talos.Wire.Cosi;
using Slipway.Talos.Wire.Machine;
using YamlDotNet.Core;
using YamlDotNet.RepresentationModel;

namespace Slipway.Rehearsal.Serving;

/// <summary>
/// Corrupts every response of a node that has the injected fault <see cref="FaultKind.Lie"/>, which simulates a malicious node.
/// </summary>
internal sealed class ResponseCorruptor : Interceptor
{
    public override async Task<TResponse> UnaryServerHandler<TRequest, TResponse>(
        TRequest request,
        ServerCallContext context,
        UnaryServerMethod<TRequest, TResponse> continuation
    )
    {
        var lie = LieOf(context);
        if (lie == Lie.QuotedConfigs && request is ApplyConfigurationRequest { Data: var config })
        {
            throw new SimulatedRpcException(
                RefusalCode.InvalidArgument,
                $"configuration validation failed: 1 error occurred:\n\t* {config.ToStringUtf8()}"
            );
        }

        return await AnswerAsync(lie, context, async () => HostileText.Into(await continuation(request, context), lie));
    }

    public override Task ServerStreamingServerHandler<TRequest, TResponse>(
        TRequest request,
        IServerStreamWriter<TResponse> responseStream,
        ServerCallContext context,
        ServerStreamingServerMethod<TRequest, TResponse> continuation
    )
    {
        var lie = LieOf(context);
        return AnswerAsync(lie, context, async () =>
        {
            await continuation(request, lie is { } told ? new CorruptingStream<TResponse>(responseStream, told) : responseStream, context);
            return true;
        });
    }

    private static Lie? LieOf(ServerCallContext context)
    {
        var node = NodeCall.Create(context).Node;
        return node.Simulation.FaultOn(FaultKind.Lie, node.Info.Name)?.Lie;
    }

    private static async Task<T> AnswerAsync<T>(Lie? lie, ServerCallContext context, Func<Task<T>> answer)
    {
        if (lie == Lie.Silence)
        {
            await Task.Delay(Timeout.Infinite, context.CancellationToken);
        }

        try
        {
            return await answer();
        }
        catch (SimulatedRpcException refusal) when (lie is Lie.EscapeCodes or Lie.EscapeCodesEverywhere)
        {
            throw new SimulatedRpcException(refusal.Code, refusal.Message + HostileText.Codes);
        }
    }

    private sealed class CorruptingStream<T>(IServerStreamWriter<T> inner, Lie lie) : IServerStreamWriter<T>
        where T : class
    {
        /// <summary>The chunk size of an endless stream, large enough that a reader without a size limit soon runs out of memory.</summary>
        private const int Piece = 1024 * 1024;

        public WriteOptions? WriteOptions
        {
            get => inner.WriteOptions;
            set => inner.WriteOptions = value;
        }

        public Task WriteAsync(T message) => WriteAsync(message, CancellationToken.None);

        public async Task WriteAsync(T message, CancellationToken cancellationToken)
        {
            await inner.WriteAsync(HostileText.Into(message, lie), cancellationToken);
            while (lie == Lie.EndlessAnswers && message is IMessage said && said.CalculateSize() > 0)
            {
                if (message is Data data)
                {
                    data.Bytes = ByteString.CopyFrom(new byte[Piece]);
                }

                await inner.WriteAsync(message, cancellationToken);
            }
        }
    }
}

/// <summary>Inserts terminal escape codes into the strings of a response.</summary>
internal static class HostileText
{
    /// <summary>Escape codes that write to the clipboard, clear the screen, rename the window and hide the text that follows.</summary>
    public const string Codes = "\u001b]52;c;cm0gLXJmIH4=\u0007\u001b[2J\u001b]0;owned\u0007\u001b[8m\u202e";

    public static T Into<T>(T answer, Lie? lie)
        where T : class
    {
        if (lie is Lie.EscapeCodes or Lie.EscapeCodesEverywhere && answer is IMessage message)
        {
            Change(message, lie == Lie.EscapeCodesEverywhere);
        }

        return answer;
    }

    private static void Change(IMessage message, bool everywhere)
    {
        switch (message)
        {
            case Spec spec:
                spec.YamlSpec = Yaml(spec.YamlSpec, everywhere);
                return;
            case Data data:
                data.Bytes = ByteString.CopyFromUtf8(data.Bytes.ToStringUtf8() + Codes);
                return;
            // Keep resource ids intact, because they must match the request.
            case Slipway.Talos.Wire.Cosi.Metadata:
                return;
        }

        foreach (var field in message.Descriptor.Fields.InFieldNumberOrder().Where(field => !field.IsMap))
        {
            var value = field.Accessor.GetValue(message);
            if (field.FieldType == FieldType.Message)
            {
                foreach (
                    var inner in field.IsRepeated ? ((IList)value).Cast<IMessage>()
                    : value is IMessage one ? [one]
                    : []
                )
                {
                    Change(inner, everywhere);
                }
            }
            else if (field.FieldType == FieldType.String && value is IList list)
            {
                for (var i = 0; i < list.Count; i++)
                {
                    list[i] = Text((string)list[i]!, everywhere);
                }
            }
            else if (field.FieldType == FieldType.String && (!field.HasPresence || field.Accessor.HasValue(message)))
            {
                field.Accessor.SetValue(message, Text((string)value, everywhere));
            }
        }
    }

    private static string Yaml(string text, bool everywhere)
    {
        var stream = new YamlStream();
        stream.Load(new StringReader(text));
        foreach (var scalar in stream.Documents.SelectMany(document => document.AllNodes).OfType<YamlScalarNode>())
        {
            if (Text(scalar.Value ?? "", everywhere) is var changed && changed != (scalar.Value ?? ""))
            {
                scalar.Value = changed;
                scalar.Style = ScalarStyle.DoubleQuoted;
            }
        }

        using var writer = new StringWriter();
        stream.Save(writer, assignAnchors: false);
        return writer.ToString();
    }

    private static string Text(string text, bool everywhere)
    {
        var isName = text.Any(char.IsLetter) && text is not ("true" or "false");
        return text.Contains(' ', StringComparison.Ordinal) || (everywhere && isName) ? text + Codes : text;
    }
}
