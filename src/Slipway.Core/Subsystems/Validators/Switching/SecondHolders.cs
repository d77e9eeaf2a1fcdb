namespace Slipway.Core.Validators;

/// <summary>Keeps a pod from starting with an identity that another node may hold.</summary>
internal static class SecondHolders
{
    /// <summary>Checks whether a StatefulSet's pod would ignore its record and start with another validator's staked key.</summary>
    /// <param name="sets">All validators of the cluster.</param>
    /// <returns>An obstacle whose text continues a sentence that starts with "its validator"; null if there is none.</returns>
    public static Advice? Find(StatefulSetView set, IEnumerable<StatefulSetView> sets)
    {
        if (set.Template.ObeysRecord || sets.FirstOrDefault(other => IsRival(set, other)) is not { } rival)
        {
            return null;
        }

        return new(
            $"would start with the staked key, also while {rival.Node} is the holder",
            set.Pair is not null && set.VoteAccount is not null
                ? NextStep.Run(AdvisedCommand.Up).Append($", which restores {set.Id}, and do not apply its old manifest again")
                : "give it a Secret with a key of its own, or name both nodes under one validator with its voteAccount and run 'slipway up'"
        );
    }

    private static bool IsRival(StatefulSetView set, StatefulSetView other)
    {
        if (other.Id == set.Id || other.IsScaledToZero || other.VoteAccount is null)
        {
            return false;
        }

        // Validators outside the spec may share a vote account, because an external tool moves their identity.
        if (other.Pair is not null && other.VoteAccount == set.VoteAccount)
        {
            return true;
        }

        return set.KeyFile is { } key && key == other.KeyFile;
    }
}
