using Slipway.Core.Cilium;
using Slipway.Core.Etcd;
using Slipway.Core.Secrets;
using Slipway.Core.Validators;

namespace Slipway.Core.Refusals;

/// <summary>Refuses a credential in cluster.yaml that the run would send, unless the cluster has it already or may have it.</summary>
internal static class CredentialRefusals
{
    public static IEnumerable<ChangeRefusal> Find(DesiredState desired, ObservedState observed)
    {
        if (desired.Credentials.Count == 0 || desired.Steps is not null)
        {
            return [];
        }

        var places = ListPlaces(desired, observed).ToList();
        return from credential in desired.Credentials
            where IsNew(credential, places)
            select new ChangeRefusal(
                desired.SelectedNodes,
                $"{credential.Key} is a new credential, and the spec has it in plain text",
                "a reference to a variable, such as ${name}",
                credential.Key,
                "move the value to a file with the line 'name: VALUE', list that file under variableFiles, and write ${name} in the "
                    + "spec. Encrypt that file with sops, or keep it out of Git"
            );
    }

    private static bool IsNew(SpecCredential credential, List<Place> places)
    {
        var receivers = places.FindAll(place => credential.IsIn(place.Wanted));
        return receivers.Exists(place => place.IsChanged)
            && receivers.TrueForAll(place => place.Live is not null)
            && !places.Exists(place => credential.IsIn(place.Live ?? ""));
    }

    private static IEnumerable<Place> ListPlaces(DesiredState desired, ObservedState observed)
    {
        var cluster = observed.Cluster;
        var isNewCluster = EtcdBootstrap.HasHappened(desired.Spec, observed) == false;
        foreach (var node in desired.Spec.Nodes)
        {
            var hasNeverJoined = cluster.Nodes is not null && cluster.NodeFor(node) is null && !observed.Local.Wiped.Contains(node.Name);
            var live = observed.Nodes.GetValueOrDefault(node.Name)?.Config?.Reveal() ?? (isNewCluster || hasNeverJoined ? "" : null);
            yield return new(desired.Configs.GetValueOrDefault(node.Name)?.Reveal() ?? "", live, desired.Concerns(node.Name));
        }

        var values = cluster.Release?.Values.ToJsonString() ?? (isNewCluster ? "" : null);
        yield return new(desired.CiliumValues.ToJsonString(), values, desired.Concerns(CiliumPlanner.Target));

        foreach (var validator in desired.Spec.Validators)
        {
            var requests = validator.Nodes.Select(node => new NodeCommandLine(desired.Spec, validator, node).Request);
            var settings = requests.SelectMany(request => request.Arguments.Concat(request.Environment.Values));
            var wanted = string.Join(' ', settings.Append(validator.Patch?.Inline));
            var isObserved = isNewCluster || cluster.Pairs is not null;
            var live = isObserved ? string.Concat(cluster.Validators.Select(set => set.Manifest.Content.ToJsonString())) : null;
            yield return new(wanted, live, desired.Scope is null);
        }
    }

    /// <summary>A node's config, Cilium's values or a validator's pods.</summary>
    /// <param name="Live">Null if it is unknown.</param>
    /// <param name="IsChanged">True if this run may change it.</param>
    private sealed record Place(string Wanted, string? Live, bool IsChanged);
}
