using Slipway.Core.Refusals;

namespace Slipway.Core.Validators.Effects;

/// <summary>Reads from the pods which node holds an identity, regardless of the spec. It changes nothing.</summary>
internal sealed class HolderFacts(ClusterSpec spec, PairAccess pairs)
{
    public static HolderFacts For(RunContext run) => new(run.Desired.Spec, PairAccess.For(run));

    /// <summary>
    /// Refuses to stop a node that may hold the staked identity if the spec does not list its spare. The run could not move the identity
    /// away first.
    /// </summary>
    /// <param name="isWiped">True if the node will be wiped.</param>
    /// <returns>Null when the node may go down.</returns>
    public async Task<ChangeRefusal?> FindUnnamedHolderAsync(StatefulSetView set, bool isWiped, CancellationToken cancellationToken)
    {
        if (set.Voter is not { Nodes: [var node] } deployed)
        {
            return null;
        }

        var specNodes = spec.ValidatorOn(node) is { } validator && validator.VoteAccount == deployed.VoteAccount ? validator.Nodes : [];
        if (specNodes.Count > 0 && !isWiped)
        {
            return null;
        }

        var pair = await pairs.ObserveAsync(deployed, cancellationToken);
        if (pair.On(node) is not { } member || Handover.IsHeldWithout(member, pair))
        {
            return null;
        }

        var spare = pair.Members.FirstOrDefault(other => other != member && other.Pod is { IsUp: true })?.Node;
        if (spare is null && isWiped && specNodes.Count == 0)
        {
            return Refuse(
                $"list {node} under the nodes of {deployed.Name} until a spare has the identity. To stop the validator for good, remove it "
                    + $"from the spec and run: slipway validator remove {deployed.Name}"
            );
        }

        var isSpareMissingFromSpec = spare is not null && !specNodes.Contains(spare);
        if (isSpareMissingFromSpec && (isWiped || member.Identity is not null))
        {
            return Refuse(
                $"name {node} and {spare} under the nodes of {deployed.Name}, with the voteAccount {deployed.VoteAccount}, and run: "
                    + $"slipway validator switch {deployed.Name} --to {spare}"
            );
        }

        return null;

        ChangeRefusal Refuse(string hint)
        {
            var role = $"{(member == pair.Voter ? "is" : "may be")} the holder of {deployed.Name}";
            return new([node], $"it {role}, and the spec gives it no spare", "a node without a staked identity", $"{node} {role}", hint);
        }
    }
}
