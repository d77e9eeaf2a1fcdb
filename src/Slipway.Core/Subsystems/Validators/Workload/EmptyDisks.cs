using Slipway.Core.Configs;
using Slipway.Core.Leaving;

namespace Slipway.Core.Validators;

/// <summary>Finds validators that would start on empty disks although their arguments require an existing ledger.</summary>
internal static class EmptyDisks
{
    /// <summary>
    /// Returns a warning for each such validator. The plan is not rejected, because some operators fetch a snapshot themselves.
    /// </summary>
    public static IEnumerable<string> Warnings(DesiredState desired, ObservedState observed) =>
        from validator in desired.Spec.Validators
        from node in desired.NodesInScope
        where validator.Nodes.Contains(node.Name)
        let obstacle = FindObstacle(AgaveOption.Parse(new NodeCommandLine(desired.Spec, validator, node.Name).Request.Arguments))
        where obstacle is not null
        let cause = FindCause(validator, node, observed)
        where cause is not null
        select $"the validator {validator.Name} on {node.Name} {cause}: {obstacle}";

    /// <summary>Explains why the options prevent a start on empty disks. Returns null if the client downloads the missing data.</summary>
    public static string? FindObstacle(IEnumerable<AgaveOption> options) =>
        string.Join(" and ", options.Where(NeedsLocalData).Select(option => option.Name)) is { Length: > 0 } names
            ? $"it cannot start on empty disks until you remove {names} from its arguments, and run 'slipway up'"
            : null;

    private static bool NeedsLocalData(AgaveOption option) =>
        option is { Name: "--no-snapshot-fetch" or "--no-genesis-fetch" } or { Name: "--use-snapshot-archives-at-startup", Value: "never" };

    private static string? FindCause(ValidatorSpec validator, NodeSpec node, ObservedState observed)
    {
        var seen = observed.Nodes.GetValueOrDefault(node.Name);
        if (ValidatorVolumes.Find(node).Where(IsNew).ToList() is [_, ..] volumes)
        {
            return $"gets a new disk for {string.Join(" and for ", volumes)}";
        }

        var pair = observed.Cluster.Pairs?.FirstOrDefault(one => one.Name == validator.Name);
        return pair?.On(node.Name) switch
        {
            null when pair is not null => "is new, so its disks may be empty",
            { Set: var set } when set.StopMark == StopMarks.Emptied => "was emptied",
            _ => null,
        };

        bool IsNew(string volume) =>
            InstallDisk.Find(node.Disks[volume], seen?.Disks ?? []) is { } disk
            && (disk.Content is null ? seen!.Mode == NodeMode.Maintenance : !PlannedDisk.Labels(disk.Content).Contains($"u-{volume}"));
    }
}
