using Slipway.Core.Fit;
using Slipway.Core.Guard;
using Slipway.Core.Leaving;
using Slipway.Core.Secrets;

namespace Slipway.Core.Etcd.Effects;

/// <summary>The reasons to refuse a restore before its plan is shown.</summary>
internal static class RestoreRefusals
{
    /// <summary>Refuses a restore without a file while etcd is split into two clusters, because it is unclear which data to keep.</summary>
    public static void ThrowIfSplit(RestoreRequest request, EtcdHealth health)
    {
        if (health.IsSplit && request.File is null)
        {
            var split = EtcdAdvice.ForSplit(health.StaleMembers, request.Dead);
            throw new SlipwayException(FailureReason.Unsafe, split.Cause) { Step = split.Step };
        }
    }

    public static void ThrowIfWithoutSource(RestoreRequest request)
    {
        var fromFile = AdvisedCommand.RestoreEtcd("SNAPSHOT", request.Dead, request.Installed is [var first, ..] ? first : null);
        if (request is { File: null, HadQuorum: true })
        {
            throw new SlipwayException(FailureReason.Unsafe, "etcd has a quorum, so its own data need no restore")
            {
                Step = new(
                    $"to go back to older data, name their file in '{fromFile}'. To finish an interrupted restore, run",
                    AdvisedCommand.ResumeRestore(request.Dead)
                ),
            };
        }

        if (request is { File: null, Unfinished: null, Survivors: [] })
        {
            var found = request.OldMembers is [var old, ..]
                ? $"only data from before the last restore, which 'slipway etcd snapshot SNAPSHOT --node {old}' saves"
                : "no database on the control planes that respond";
            throw RestoreSource.NoData(found, fromFile);
        }
    }

    public static void ThrowIfFromOtherCluster(DesiredState desired, EtcdSnapshot? snapshot)
    {
        if (snapshot?.IsOf(desired.Kubernetes.Ca) == false)
        {
            throw new SlipwayException(FailureReason.Unsafe, $"{snapshot.Path} is a snapshot of another cluster")
            {
                Expected = $"the Kubernetes CA of {desired.Spec.SecretsFile}",
                Found = "another CA in the ConfigMap kube-root-ca.crt",
                Step = NextStep.Do(
                    new ManualStep.RestoreSecrets(),
                    $"use the secrets file that belongs to this snapshot, or choose a snapshot of {desired.Spec.Name}; "
                        + "if its CA was replaced since, use 'talosctl bootstrap --recover-from'"
                ),
            };
        }
    }

    /// <summary>Refuses to install control planes whose endpoint is the address of a machine that the spec no longer has.</summary>
    public static async Task ThrowIfEndpointIsGoneAsync(
        DesiredState desired,
        ObservedState observed,
        EtcdSnapshot snapshot,
        NodeSpec installed,
        CancellationToken cancellationToken
    )
    {
        var free = UnassignedEndpoint.Find(desired, observed);
        if (free is null || !await SnapshotMembers.HasAddressAsync(snapshot.Path, $"{free.Address}", cancellationToken))
        {
            return;
        }

        var endpoint = NodeEndpoints.Format(installed);
        throw new SlipwayException(FailureReason.Unsafe, $"the endpoint {free.Address} was the address of a control plane that is gone")
        {
            Expected = "an endpoint that leads to the restored control plane",
            Found = free.Cause,
            Step = NextStep.Do(
                new ManualStep.EditSpec(Node: null, "endpoint", endpoint),
                $"nothing was changed; set endpoint to {endpoint} in the spec, then run the same command again"
            ),
        };
    }

    /// <summary>
    /// Refuses the restore if a node rejects the secrets, whose Talos CA may be outdated. Blank control planes would accept any secrets.
    /// </summary>
    public static void ThrowIfSecretsAreRefused(DesiredState desired, ObservedState observed)
    {
        var spec = desired.Spec;
        var seen = desired.ActiveNodes.Select(node => observed.Nodes[node.Name]).ToList();
        if (
            seen.Find(ForeignSecrets.IsForeign) is { } foreign
            && seen.Exists(DeparturePlanner.IsBlank)
            && !seen.Exists(node => node.Mode == NodeMode.Configured)
        )
        {
            throw new SlipwayException(FailureReason.Unsafe, $"{spec.SecretsFile} does not match the cluster of {foreign.Name}")
            {
                Node = foreign.Name,
                Hint =
                    "nothing was changed; after 'talosctl rotate-ca', use the secrets file with the new CA. "
                    + $"If the node is gone for good, add --dead {foreign.Name}",
            };
        }
    }

    public static void ThrowIfAlive(IEnumerable<NodeSpec> gone, ObservedState observed)
    {
        if (gone.FirstOrDefault(Answers) is { } alive)
        {
            throw NotDead(alive);
        }

        bool Answers(NodeSpec node) =>
            observed.Nodes[node.Name] is { Mode: NodeMode.Configured } seen && !DataLossRules.IsOtherWorker(node, seen);
    }

    public static SlipwayException NotDead(NodeSpec alive) =>
        new(FailureReason.Unsafe, $"{alive.Name} is not dead: it responds at {alive.Address}")
        {
            Node = alive.Name,
            Step = new($"etcd may be well with it: before you restore without --dead {alive.Name}, run", AdvisedCommand.Status),
        };
}
