namespace Slipway.Core.Planning;

/// <summary>The risks of a change. The planner sets them once; maintenance windows, costs and the daemon's rules use them.</summary>
[Flags]
internal enum Risks
{
    None = 0,

    /// <summary>Takes effect only with a reboot.</summary>
    Reboot = 1,

    /// <summary>May restart containerd or Cilium's agents.</summary>
    Restart = 2,

    /// <summary>Replaces Cilium on every node.</summary>
    Upgrade = 4,

    /// <summary>Changes how a node is reached, or which packets get through.</summary>
    Network = 8,

    /// <summary>Changes disks, keys or a node's name: data or the node itself may be lost for good.</summary>
    Data = 16,

    /// <summary>Removes a setting, lowers a limit or tightens the XDP filter, any of which may harm a validator on the node.</summary>
    Validator = 32,

    /// <summary>Slipway does not know the setting's effect, for example because a future Talos version introduced it.</summary>
    Unknown = 64,
}

/// <summary>One setting that an action changes.</summary>
/// <param name="Path">
/// The setting's path, such as <c>machine.time.servers</c> or <c>SysctlConfig.params.vm.swappiness</c>. Contains no secrets.
/// </param>
/// <param name="Before">Null when the setting is added.</param>
/// <param name="After">Null when the setting is removed.</param>
/// <param name="Shown">
/// The entry that the plan displays for this change. When a whole map or document is added or removed, all its settings share one instance,
/// so that the plan displays a single entry for them.
/// </param>
internal sealed record PlannedChange(string Path, Sensitive? Before, Sensitive? After, ConfigChange Shown)
{
    public Risks Risks { get; init; }

    /// <summary>Creates a planned change for something other than a machine config. The caller supplies its risks.</summary>
    public static PlannedChange From(ConfigChange change, Risks risks) =>
        new($"{change.Document}.{change.Path}".TrimEnd('.'), Wrap(change.Before), change.Text ?? Wrap(change.After), change)
        {
            Risks = risks,
        };

    private static Sensitive? Wrap(string? value) => value is null ? null : new(value);
}
