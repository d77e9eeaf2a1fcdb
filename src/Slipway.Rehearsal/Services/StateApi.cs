using System.Globalization;
using System.Text.RegularExpressions;
using Google.Protobuf;
using Google.Protobuf.WellKnownTypes;
using Grpc.Core;
using Slipway.Rehearsal.Nodes;
using Slipway.Rehearsal.Resources;
using Slipway.Rehearsal.Serving;
using Slipway.Talos.Wire.Cosi;
using Metadata = Slipway.Talos.Wire.Cosi.Metadata;

namespace Slipway.Rehearsal.Services;

/// <summary>Serves cosi.resource.State. It is read-only, because Talos allows no client to write resources.</summary>
internal sealed class StateApi : State.StateBase
{
    public override Task<GetResponse> Get(GetRequest request, ServerCallContext context)
    {
        var call = NodeCall.Create(context);
        return Task.FromResult(
            new GetResponse { Resource = ToWire(call.Node.Get(request.Namespace, request.Type, request.Id, call.IsAdmin)) }
        );
    }

    public override async Task List(ListRequest request, IServerStreamWriter<ListResponse> responseStream, ServerCallContext context)
    {
        var call = NodeCall.Create(context);
        var wanted = IdFilter(request.Options?.IdQuery);
        var queries = request.Options?.LabelQuery ?? [];
        var found = call
            .Node.List(request.Namespace, request.Type, call.IsAdmin)
            .Where(resource => wanted(resource.Body.Id) && (queries.Count == 0 || queries.Any(query => Matches(resource.Body, query))));
        await NodeCall.SendAsync(context, responseStream, found.Select(resource => new ListResponse { Resource = ToWire(resource) }));
    }

    /// <summary>Streams an empty response to confirm the watch, then the existing resources if requested, then the changes.</summary>
    public override async Task Watch(WatchRequest request, IServerStreamWriter<WatchResponse> responseStream, ServerCallContext context)
    {
        var call = NodeCall.Create(context);
        var bootstrap = request.Options?.BootstrapContents == true;
        if (request.HasId && (bootstrap || request.Options?.LabelQuery.Count > 0))
        {
            throw new SimulatedRpcException(
                RefusalCode.Unimplemented,
                "bootstrap contents and label queries are not supported for a single resource"
            );
        }

        var wanted = request.HasId ? id => id == request.Id : IdFilter(request.Options?.IdQuery);
        using var reader = call.Node.Watch(request.Namespace, request.Type, call.IsAdmin, out var present);
        try
        {
            await responseStream.WriteAsync(new WatchResponse(), context.CancellationToken);
            await NodeCall.SendAsync(context, responseStream, Present(request, [.. present.Where(resource => wanted(resource.Body.Id))]));
            await foreach (var change in reader.ReadAllAsync(context.CancellationToken))
            {
                if (wanted(change.Resource.Body.Id))
                {
                    var response = Response(
                        (EventType)change.Kind,
                        ToWire(change.Resource),
                        change.Old is null ? null : ToWire(change.Old)
                    );
                    await responseStream.WriteAsync(response, context.CancellationToken);
                }
            }
        }
        catch (OperationCanceledException)
        {
            // The caller canceled the watch or disconnected.
        }
    }

    private static IEnumerable<WatchResponse> Present(WatchRequest request, List<ResourceInstance> present)
    {
        if (request.HasId)
        {
            return
            [
                present is [var only, ..] ? Response(EventType.Created, ToWire(only)) : Response(EventType.Destroyed, Tombstone(request)),
            ];
        }

        if (request.Options?.BootstrapContents != true)
        {
            return [];
        }

        var created = present.Select(resource => Response(EventType.Created, ToWire(resource)));
        return request.ApiVersion >= 1 ? created.Append(Response(EventType.Bootstrapped, Tombstone(request))) : created;
    }

    /// <summary>Returns a placeholder for a missing resource. Go clients reject a resource without a version or a spec.</summary>
    private static Resource Tombstone(WatchRequest request) =>
        new()
        {
            Metadata = new Metadata
            {
                Namespace = request.Namespace,
                Type = request.Type,
                Id = request.Id,
                Version = "undefined",
                Phase = "running",
            },
            Spec = new Spec(),
        };

    private static WatchResponse Response(EventType type, Resource resource, Resource? old = null) =>
        new()
        {
            Event =
            {
                new Event
                {
                    EventType = type,
                    Resource = resource,
                    Old = old,
                },
            },
        };

    /// <summary>Evaluates a label query. Simulated labels have no values, so only the Exists and NotExists operations can match.</summary>
    private static bool Matches(ResourceBody body, LabelQuery query) =>
        query.Terms.All(term =>
            term.Invert
            != (term.Op == (body.Labels.Contains(term.Key) ? LabelTerm.Types.Operation.Exists : LabelTerm.Types.Operation.NotExists))
        );

    private static Func<string, bool> IdFilter(IDQuery? query)
    {
        if (string.IsNullOrEmpty(query?.Regexp))
        {
            return _ => true;
        }

        try
        {
            // The pattern is untrusted, so use the engine that runs in linear time.
            var pattern = new Regex(query.Regexp, RegexOptions.NonBacktracking | RegexOptions.CultureInvariant);
            return pattern.IsMatch;
        }
        catch (Exception error) when (error is ArgumentException or NotSupportedException)
        {
            throw new SimulatedRpcException(RefusalCode.InvalidArgument, $"bad id query: {error.Message}");
        }
    }

    private static Resource ToWire(ResourceInstance resource)
    {
        var wire = new Resource
        {
            Metadata = new Metadata
            {
                Namespace = resource.Type.Namespace,
                Type = resource.Type.Name,
                Id = resource.Body.Id,
                Version = resource.Version.ToString(CultureInfo.InvariantCulture),
                Owner = resource.Type.Owner,
                Labels = { resource.Body.Labels.ToDictionary(key => key, _ => "") },
                Finalizers = { resource.Body.Finalizers },
                Phase = "running",
                Created = Timestamp.FromDateTimeOffset(resource.Created),
                Updated = Timestamp.FromDateTimeOffset(resource.Updated),
            },
            Spec = new Spec { YamlSpec = resource.Body.Yaml, ProtoSpec = ByteString.CopyFrom(resource.Body.Proto ?? []) },
        };
        if (resource.Type == ResourceTypes.MachineConfig)
        {
            wire.Metadata.Annotations["talos.dev/yaml-spec"] = "true";
        }

        return wire;
    }
}
