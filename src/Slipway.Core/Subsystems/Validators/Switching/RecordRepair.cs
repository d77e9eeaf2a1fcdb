namespace Slipway.Core.Validators;

/// <summary>Decides how a pair's holder records are repaired. The planner shows the result, and the repair itself follows it.</summary>
internal static class RecordRepair
{
    /// <returns>Null if the records need no repair, or if only an operator can decide on it.</returns>
    public static PlannedAction? Plan(PairObservation pair)
    {
        return (RecordFault.Find(pair), pair) switch
        {
            ({ NeedsPerson: true }, _) => null,
            ({ } fault, { Rival.Node: var rival }) => Create($"restart {rival} as a spare: {fault.Cause}")
                .To(ActionVerb.RestartAsSpare, rival),
            (_, { Voter: { } voter }) when voter != pair.Recorded => Create($"record {voter.Node} as the holder of the staked identity")
                .To(ActionVerb.RecordHolder, voter.Node),
            ({ Kind: RecordFaultKind.LostTerm } fault, _) => Create($"put the term back: {fault.Cause}").To(ActionVerb.RestoreTerm),
            _ => null,
        };

        PlannedAction Create(string summary) =>
            PlannedAction.Update(ValidatorObjects.TargetOf(pair.Name), summary).On(TargetKind.KubernetesObject);
    }
}
