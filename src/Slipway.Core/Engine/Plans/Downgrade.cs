namespace Slipway.Core.Planning;

/// <summary>
/// Describes a product, such as Talos or Cilium, that runs a newer version than the spec names, for example because another tool upgraded
/// it.
/// </summary>
/// <param name="Setting">The key of the spec, such as <c>talos.version</c>.</param>
internal sealed record Downgrade(string Product, string Setting, ReleaseVersion Runs, ReleaseVersion Wanted)
{
    public string Consequence => $"it is ahead of the spec; to keep {Product} {Runs}, set {Setting} to that";

    /// <returns>Null unless <paramref name="runs"/> is newer than the wanted version.</returns>
    public static Downgrade? Find(string product, string setting, ReleaseVersion? runs, ReleaseVersion wanted) =>
        runs is not null && runs > wanted ? new(product, setting, runs, wanted) : null;

    /// <summary>Returns advice that lists the targets of all <paramref name="actions"/> that make this downgrade.</summary>
    public Advice Describe(IEnumerable<PlannedAction> actions)
    {
        var targets = actions.Where(action => action.Downgrade == this).Select(action => action.Target).Distinct().ToList();
        return new(
            $"{ShortList.Names(targets, 5)} {(targets.Count == 1 ? "is" : "are")} ahead of the spec: {Product} {Runs}, not {Wanted}",
            NextStep
                .Do(new ManualStep.EditSpec(null, Setting, $"{Runs}"), $"set {Setting} to {Runs} in the spec")
                .Or(new NextStep("only to downgrade, run", AdvisedCommand.Up).Explain(" with the spec as it is"))
        );
    }
}
