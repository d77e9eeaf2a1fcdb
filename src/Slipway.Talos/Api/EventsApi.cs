using System.Runtime.CompilerServices;
using Google.Protobuf;
using Grpc.Core;
using Slipway.Talos.Connections;
using Slipway.Talos.Wire.Machine;

namespace Slipway.Talos.Api;

/// <summary>Streams events of a node.</summary>
public sealed class EventsApi(TalosConnection connection)
{
    private static readonly Dictionary<string, MessageParser> s_parsers = new(StringComparer.Ordinal)
    {
        [MachineStatusEvent.Descriptor.FullName] = MachineStatusEvent.Parser,
        [SequenceEvent.Descriptor.FullName] = SequenceEvent.Parser,
        [PhaseEvent.Descriptor.FullName] = PhaseEvent.Parser,
        [TaskEvent.Descriptor.FullName] = TaskEvent.Parser,
        [ServiceStateEvent.Descriptor.FullName] = ServiceStateEvent.Parser,
        [RestartEvent.Descriptor.FullName] = RestartEvent.Parser,
        [ConfigLoadErrorEvent.Descriptor.FullName] = ConfigLoadErrorEvent.Parser,
        [ConfigValidationErrorEvent.Descriptor.FullName] = ConfigValidationErrorEvent.Parser,
        [AddressEvent.Descriptor.FullName] = AddressEvent.Parser,
    };

    private readonly MachineService.MachineServiceClient _machine = new(connection.Invoker);

    /// <summary>Returns past events, then new ones. Events of unknown types and damaged ones are skipped.</summary>
    /// <param name="past">Number of past events; -1 for all.</param>
    /// <param name="actorId">Only events caused by one call; null for all.</param>
    public async IAsyncEnumerable<NodeEvent> WatchAsync(
        int past,
        string? actorId,
        [EnumeratorCancellation] CancellationToken cancellationToken
    )
    {
        using var call = _machine.Events(
            new EventsRequest { TailEvents = past, WithActorId = actorId ?? "" },
            cancellationToken: cancellationToken
        );
        await foreach (var wire in call.ResponseStream.ReadAllAsync(cancellationToken))
        {
            // The first event has no data. Type URLs have a Talos-specific prefix, so compare only the part after the last slash.
            if (
                wire.Data is { } data
                && s_parsers.TryGetValue(data.TypeUrl[(data.TypeUrl.LastIndexOf('/') + 1)..], out var parser)
                && TryParse(parser, data.Value) is { } payload
            )
            {
                yield return new NodeEvent(wire.Id, wire.ActorId, payload);
            }
        }
    }

    private static IMessage? TryParse(MessageParser parser, ByteString data)
    {
        try
        {
            return parser.ParseFrom(data);
        }
        catch (InvalidProtocolBufferException)
        {
            return null;
        }
    }
}

/// <param name="Payload">Such as <see cref="Wire.Machine.SequenceEvent"/> or <see cref="Wire.Machine.MachineStatusEvent"/>.</param>
public sealed record NodeEvent(string Id, string ActorId, IMessage Payload);
