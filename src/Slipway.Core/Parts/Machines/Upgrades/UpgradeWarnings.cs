using Slipway.Core.Observing;
using Slipway.Core.Planning;

namespace Slipway.Core.Upgrades;

internal static class UpgradeWarnings
{
    public static IEnumerable<string> Find(DesiredState desired, ObservedState observed)
    {
        foreach (var (archive, file) in observed.Local.Archives.Where(archive => archive.Value.Problem is not null))
        {
            yield return $"installer archive {archive}: {file.Problem}; 'slipway up' will refuse it";
        }

        foreach (var node in desired.Spec.Nodes)
        {
            if (observed.Nodes.GetValueOrDefault(node.Name) is not { Mode: NodeMode.Configured, Config: not null } seen)
            {
                continue;
            }

            if (
                UpgradePlanner.ForNode(UpgradeStage.BeforeConfig, desired.Spec, node, seen, observed.Local) is null
                && KernelArgumentCheck.Describe(desired.Spec, node, seen) is { } missing
            )
            {
                yield return missing;
            }
        }
    }
}
