using System.ComponentModel;
using Slipway.Core.Etcd;
using Slipway.Core.Identity;
using Slipway.Core.Secrets;

namespace Slipway.Core.Observing;

/// <summary>Finds the parts of a cluster that could not be observed, as opposed to parts that do not exist.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class UnknownParts
{
    public const string CiliumObjects = "Cilium's objects";
    public const string Policies = ClusterGaps.PoliciesTarget;

    private const string NoAnswer = "no response";

    /// <summary>
    /// Returns why etcd and Kubernetes could not be observed. Before the bootstrap, their absence is expected and not reported.
    /// </summary>
    public static ClusterGaps Gaps(DesiredState desired, ObservedState observed)
    {
        if (EtcdBootstrap.HasHappened(desired.Spec, observed) == false)
        {
            return new ClusterGaps();
        }

        if (ForeignSecrets.Problem(desired, observed) is not null)
        {
            var refused = observed.Local.HasSecrets
                ? "the secrets belong to another cluster"
                : $"{desired.Spec.SecretsFile} does not exist";
            return new ClusterGaps { Etcd = refused, Kubernetes = refused };
        }

        var seen = observed.Cluster;
        var etcdGap = seen.Gaps.Etcd ?? "no control plane lists its members";
        var kubernetesGap = seen.Gaps.Kubernetes ?? NoAnswer;
        return seen.Gaps with { Etcd = seen.HasEtcdMembers ? null : etcdGap, Kubernetes = seen.ApiReady ? null : kubernetesGap };
    }

    /// <summary>
    /// True if a cluster is being created and its Kubernetes API does not respond yet. The plan still lists its objects, and the run
    /// creates those that turn out to be missing.
    /// </summary>
    internal static bool IsApiToCome(DesiredState desired, ObservedState observed) =>
        observed.Local.IsDayZero && !observed.Cluster.ApiReady && ForeignSecrets.Problem(desired, observed) is null;

    public static IEnumerable<UnknownPart> Find(DesiredState desired, ObservedState observed) =>
        Find(desired, observed, hasOtherKubernetesCa: false);

    internal static IEnumerable<UnknownPart> Find(DesiredState desired, ObservedState observed, bool hasOtherKubernetesCa)
    {
        var foreign = ForeignSecrets.Problem(desired, observed);
        if (foreign is not null)
        {
            yield return UnknownPart.OfCluster(desired.Spec.SecretsFile, foreign) with
            {
                Advice = ForeignSecrets.Advise(desired, observed),
            };
        }

        foreach (var node in desired.ActiveNodes)
        {
            var seen = observed.Nodes.GetValueOrDefault(node.Name);
            if (foreign is not null && ForeignSecrets.IsForeign(seen))
            {
                continue;
            }

            if (seen is null or { Mode: NodeMode.Unreachable })
            {
                yield return new UnknownPart(
                    node.Name,
                    $"{MaintenanceAddressCheck.AddStep(seen?.Failure?.Message ?? NoAnswer, desired.Spec, node, seen)}"
                );
            }
            else if (seen is { Mode: NodeMode.Configured, Config: null })
            {
                yield return new UnknownPart(node.Name, "no permission to read its machine config (needs os:admin)");
            }
        }

        if (foreign is not null)
        {
            // The secrets are missing or belong to another cluster, which also explains every other unknown part.
            yield break;
        }

        var gaps = Gaps(desired, observed);
        if (gaps.Etcd is { } etcd)
        {
            yield return UnknownPart.OfCluster("etcd", etcd);
        }

        if (gaps.Kubernetes is { } kubernetes)
        {
            yield return UnknownPart.OfCluster(
                $"Cilium, policies and other objects in the Kubernetes API at {desired.Spec.Endpoint.Authority}",
                hasOtherKubernetesCa
                    ? $"the cluster has another Kubernetes CA than {desired.Spec.SecretsFile}; {CaRotation.WayOn}"
                    : kubernetes
            );
            yield break;
        }

        foreach (var unread in gaps.Objects)
        {
            yield return unread;
        }

        if (observed.Cluster.ReleaseDrift.Gap is { } objects)
        {
            yield return ForCiliumObjects(objects);
        }
    }

    internal static UnknownPart ForCiliumObjects(string reason) =>
        UnknownPart.OfCluster(CiliumObjects, reason) with
        {
            IsCiliumObjects = true,
        };
}
