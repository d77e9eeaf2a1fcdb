namespace Slipway.Core.Validators;

/// <summary>These rules keep law 5 when a pod starts: it must not come up with an identity that another node may hold.</summary>
internal static class SecondHolders
{
    /// <summary>Finds out whether a StatefulSet's pod would start with another one's staked key, without asking its record.</summary>
    /// <param name="sets">All validators of the cluster.</param>
    /// <returns>An obstacle whose text follows "its validator" in a sentence; null when there is none.</returns>
    public static Advice? Find(SetView set, IEnumerable<SetView> sets)
    {
        if (set.Template.ObeysRecord || sets.FirstOrDefault(IsRival) is not { } rival)
        {
            return null;
        }

        return new(
            $"would start with the staked key, also while {rival.Node} is the holder",
            set.Pair is not null && set.VoteAccount is not null
                ? NextStep.Run(AdvisedCommand.Up).Append($", which restores {set.Id}, and do not apply its old manifest again")
                : "give it a Secret with a key of its own, or name both nodes under one validator with its voteAccount and run 'slipway up'"
        );

        // Two validators outside the spec may share a vote account: their operator's own tool moves the identity.
        bool IsRival(SetView other) =>
            other.Id != set.Id
            && !other.IsScaledToZero
            && other.VoteAccount is { } account
            && ((other.Pair is not null && account == set.VoteAccount) || (set.KeyFile is { } key && key == other.KeyFile));
    }
}
