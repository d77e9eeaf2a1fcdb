using Slipway.Rehearsal.Resources;

namespace Slipway.Rehearsal.Nodes;

/// <content>COSI resources: access rules and content.</content>
internal sealed partial class RehearsedNode
{
    private NodeResourcesState? _resources;

    private NodeResourcesState Resources =>
        _resources ??= new NodeResourcesState(_simulation.Clock, type => ResourceRendering.Render(this, type));

    public ResourceInstance Get(string @namespace, string type, string id, bool admin)
    {
        lock (_simulation.Gate)
        {
            var found = Allowed(@namespace, type, admin);
            return (found.Namespace == @namespace ? Resources.Find(found, id) : null)
                ?? throw new SimulatedRpcException(RefusalCode.NotFound, $"resource {type}({@namespace}/{id}@undefined) doesn't exist");
        }
    }

    public IReadOnlyList<ResourceInstance> List(string @namespace, string type, bool admin)
    {
        lock (_simulation.Gate)
        {
            var found = Allowed(@namespace, type, admin);
            return found.Namespace == @namespace ? [.. Resources.Now(found)] : [];
        }
    }

    public Listener<ResourceChange> Watch(string @namespace, string type, bool admin, out IReadOnlyList<ResourceInstance> now)
    {
        lock (_simulation.Gate)
        {
            return Resources.Watch(Allowed(@namespace, type, admin), out now);
        }
    }

    /// <summary>
    /// Checks access as Talos does (internal/app/resources/access.go). An unknown type or namespace gives PermissionDenied, not NotFound.
    /// </summary>
    private ResourceType Allowed(string @namespace, string type, bool admin)
    {
        var found = ResourceTypes.Find(type, Traits.Version)
            ?? throw new SimulatedRpcException(RefusalCode.PermissionDenied, $"resource type \"{type}\" is not supported");
        if (found.Sensitive && !admin)
        {
            throw SimulatedRpcException.NotAuthorized();
        }

        return ResourceTypes.Namespaces.Contains(@namespace)
            ? found
            : throw new SimulatedRpcException(RefusalCode.PermissionDenied, $"namespace \"{@namespace}\" is not supported");
    }

    private void Changed(ResourceType type) => _resources?.Changed(type);

    private void CloseWatches() => _resources?.Clear();
}
