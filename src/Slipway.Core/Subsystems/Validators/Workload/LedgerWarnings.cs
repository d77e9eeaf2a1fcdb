using Slipway.Core.Configs;

namespace Slipway.Core.Validators;

/// <summary>
/// Warns if a ledger can outgrow its disk. Slipway does not lower the limit itself, because that would restart the validator and delete
/// ledger history.
/// </summary>
internal static class LedgerWarnings
{
    public static IEnumerable<string> Find(DesiredState desired, ObservedState observed)
    {
        foreach (var validator in desired.Spec.Validators)
        {
            foreach (var node in desired.NodesInScope.Where(node => validator.Nodes.Contains(node.Name)))
            {
                var disks = observed.Nodes.GetValueOrDefault(node.Name)?.Disks ?? [];
                var sizes = node.Disks.ToDictionary(volume => volume.Key, volume => InstallDisk.Find(volume.Value, disks)?.Size);
                var request = new NodeCommandLine(desired.Spec, validator, node.Name).Request;
                if (LedgerBudget.Estimate(request, validator.Cluster, sizes) is { Fits: false } budget)
                {
                    yield return $"{node.Name}: the ledger disk of the validator {validator.Name} can fill up: {Describe(budget)}";
                }
            }
        }
    }

    private static string Describe(LedgerBudget budget)
    {
        var others = budget.OtherBytes > 0 ? $", including {Format(budget.OtherBytes)} for snapshots or accounts" : "";
        var fix = budget.FitsWithSmallestLimit
            ? $"set {budget.SuggestedArgument} in the validator's arguments, or use a larger disk"
            : "even Agave's smallest limit does not fit, so add disks for accounts and snapshots, or use a larger disk";
        return $"the data grows to about {Format(budget.LedgerBytes + budget.OtherBytes)}{others}, "
            + $"and the disk has {Format(budget.DiskBytes)}, of which a tenth should stay free; {fix}";
    }

    private static string Format(decimal bytes) => $"{Math.Round(bytes / LedgerBudget.Gigabyte)} GB";
}
