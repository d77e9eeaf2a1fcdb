namespace Slipway.Core.Validators;

/// <summary>Decides when a validator that is down blocks the restart of another. Validators are passed as their StatefulSets.</summary>
internal static class RestartDependencies
{
    /// <summary>True if one validator may be the other's backup: its spare, or a second RPC node in the same Solana cluster.</summary>
    public static bool MayStandIn(StatefulSetView one, StatefulSetView other)
    {
        var name = one.Pair;
        var otherName = other.Pair;
        if (name is not null && name == otherName)
        {
            return true;
        }

        // Validators outside the spec may be paired by an external failover tool.
        var isUnknown = name is null || otherName is null;
        var areRpcNodes = one.VoteAccount is null && other.VoteAccount is null;
        return MayShareCluster(one, other) && (isUnknown || areRpcNodes);
    }

    /// <summary>
    /// True if the validator that is down runs the image that the next validator is about to get, so that the image may be the cause.
    /// </summary>
    public static bool WarnsOfImage(StatefulSetView down, PodView? downPod, StatefulSetView next, PodView? nextPod) =>
        MayShareCluster(down, next)
        && downPod?.Phase == PodPhase.Running
        && downPod.Image == next.Template.Image
        && nextPod?.Image != next.Template.Image;

    public static bool MayShareCluster(StatefulSetView one, StatefulSetView other) =>
        (one.Template.Genesis, other.Template.Genesis) is not ({ } first, { } second) || first == second;
}
