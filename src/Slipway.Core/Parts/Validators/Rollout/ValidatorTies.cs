namespace Slipway.Core.Validators;

/// <summary>These rules say when a validator that is down keeps another one from stopping. Each is given by its StatefulSet.</summary>
internal static class ValidatorTies
{
    /// <summary>One validator stands in for another as its spare, or as a second RPC node of the same Solana cluster.</summary>
    public static bool MayStandIn(SetView one, SetView other)
    {
        var name = one.Pair;
        var otherName = other.Pair;
        if (name is not null && name == otherName)
        {
            return true;
        }

        // A failover tool may join validators that are not in the spec.
        var isUnknown = name is null || otherName is null;
        var areRpcNodes = one.VoteAccount is null && other.VoteAccount is null;
        return MayShareCluster(one, other) && (isUnknown || areRpcNodes);
    }

    /// <summary>A validator that has started with an image and is down warns against bringing that image to the next one.</summary>
    public static bool WarnsOfImage(SetView down, PodView? downPod, SetView next, PodView? nextPod) =>
        MayShareCluster(down, next)
        && downPod?.Phase == PodPhase.Running
        && downPod.Image == next.Template.Image
        && nextPod?.Image != next.Template.Image;

    public static bool MayShareCluster(SetView one, SetView other) =>
        (one.Template.Genesis, other.Template.Genesis) is not ({ } first, { } second) || first == second;
}
