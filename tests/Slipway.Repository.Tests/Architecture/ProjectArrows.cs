namespace Slipway.Repository.Tests.Architecture;

/// <summary>Which project may reference which: Rehearsal → Cli → adapters → Core → MachineConfig, and Agent → Xdp beside it.</summary>
internal static class ProjectArrows
{
    private static readonly Dictionary<string, string[]> Allowed = new(StringComparer.Ordinal)
    {
        ["Slipway.MachineConfig"] = [],
        ["Slipway.Core"] = ["Slipway.MachineConfig"],
        ["Slipway.Talos"] = ["Slipway.Core", "Slipway.MachineConfig"],
        ["Slipway.Kubernetes"] = ["Slipway.Core", "Slipway.MachineConfig"],
        ["Slipway.Extension"] = ["Slipway.Core", "Slipway.MachineConfig"],
        ["Slipway.Xdp"] = [],
        ["Slipway.Agent"] = ["Slipway.Xdp"],
        ["Slipway.Probe"] = [],
        ["Slipway.Analyzers"] = [],
        // The command explains a packet with the filter's own reference, and reads the tables that the node agent writes.
        ["Slipway.Cli"] =
        [
            "Slipway.Talos",
            "Slipway.Kubernetes",
            "Slipway.Extension",
            "Slipway.Xdp",
            "Slipway.Core",
            "Slipway.MachineConfig",
        ],
        // The rehearsal runs the product's own commands; it serves the wire contract and makes the certificates of the Talos adapter.
        ["Slipway.Rehearsal"] = ["Slipway.Cli", "Slipway.Talos", "Slipway.Core", "Slipway.MachineConfig"],
    };

    /// <summary>One line for each reference, or project, that the table does not know.</summary>
    public static IEnumerable<string> Violations(IReadOnlyDictionary<string, IReadOnlyList<string>> references)
    {
        foreach (var (project, targets) in references)
        {
            if (!Allowed.TryGetValue(project, out var allowed))
            {
                yield return $"{project} has no place in the table of arrows";
                continue;
            }

            foreach (var target in targets.Where(target => !allowed.Contains(target, StringComparer.Ordinal)))
            {
                yield return $"{project} must not reference {target}";
            }
        }
    }
}
