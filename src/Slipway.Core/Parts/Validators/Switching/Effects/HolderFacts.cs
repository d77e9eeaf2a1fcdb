using Slipway.Core.Refusals;

namespace Slipway.Core.Validators.Effects;

/// <summary>This gatherer reads from pods who holds an identity, whatever the spec says. It changes nothing.</summary>
internal sealed class HolderFacts(ClusterSpec spec, PairAccess pairs)
{
    public static HolderFacts For(RunContext run) => new(run.Desired.Spec, PairAccess.For(run));

    /// <summary>Refuses to stop a holder that the spec does not know, because nothing would move its identity first.</summary>
    /// <param name="isWiped">True when the node does not come back as it is.</param>
    /// <returns>Null when the node may go down.</returns>
    public async Task<ChangeRefusal?> FindUnnamedHolderAsync(SetView set, bool isWiped, CancellationToken cancellationToken)
    {
        if (set.Voter is not { Nodes: [var node] } runs)
        {
            return null;
        }

        var named = spec.ValidatorOn(node) is { } validator && validator.VoteAccount == runs.VoteAccount ? validator.Nodes : [];
        if (named.Count > 0 && !isWiped)
        {
            return null;
        }

        var pair = await pairs.ObserveAsync(runs, cancellationToken);
        if (pair.On(node) is not { } member || Handover.IsHeldWithout(member, pair))
        {
            return null;
        }

        var spare = pair.Members.FirstOrDefault(other => other != member && other.Pod is { IsUp: true })?.Node;
        var hint = spare switch
        {
            null when isWiped && named.Count == 0 => $"name {node} under the nodes of {runs.Name} until a spare has the identity. To stop "
                + $"the validator for good, take it out of the spec and run: slipway validator remove {runs.Name}",
            not null when !named.Contains(spare) && (isWiped || member.Identity is not null) =>
                $"name {node} and {spare} under the nodes of {runs.Name}, with the voteAccount {runs.VoteAccount}, and run: "
                    + $"slipway validator switch {runs.Name} --to {spare}",
            _ => null,
        };
        var role = $"{(member == pair.Voter ? "is" : "may be")} the holder of {runs.Name}";
        return hint is null
            ? null
            : new([node], $"it {role}, and the spec gives it no spare", "a node without a staked identity", $"{node} {role}", hint);
    }
}
