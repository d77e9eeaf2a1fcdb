namespace Slipway.Core.Configs;

internal static class ConfigWarnings
{
    public static IEnumerable<string> Find(DesiredState desired, ObservedState observed)
    {
        foreach (var action in ConfigPlanner.Untried(desired, observed))
        {
            yield return $"{action.Target}: its network change cannot be tested first, because {action.Trial!.Refusal}; "
                + "'slipway up' refuses it without --allow-untested-network-change";
        }

        foreach (var node in desired.ActiveNodes)
        {
            if (
                node.Layout?.Cpus is null
                && observed.Nodes.GetValueOrDefault(node.Name)?.Threads is { } threads
                && node.Interfaces.Any(link => link.RpsCpus?.Cpus.Any(cpu => cpu >= threads) == true)
            )
            {
                yield return $"{node.Name}: rpsCpus names a CPU that the machine lacks; it has CPUs 0-{threads - 1}";
            }

            if (observed.Nodes.GetValueOrDefault(node.Name) is { Mode: NodeMode.Maintenance } && node.Layout?.Cpus?.NumaNode is { } numa)
            {
                yield return $"{node.Name}: the NUMA node of its NIC (expected {numa}) is unknown in maintenance mode; a run "
                    + $"checks it right after the installation";
            }
        }
    }
}
