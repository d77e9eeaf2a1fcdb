namespace Slipway.Core.Planning;

/// <summary>What a change may cost. Its planner decides that once; windows, costs and the daemon's rules read it.</summary>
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

    /// <summary>Removes or lowers something that a validator on the node may need.</summary>
    Validator = 32,

    /// <summary>Slipway does not know what the setting does, as with all those of a future Talos.</summary>
    Unknown = 64,
}

/// <summary>One setting that an action changes.</summary>
/// <param name="Path">Such as <c>machine.time.servers</c> or <c>SysctlConfig.params.vm.swappiness</c>. Has no secret.</param>
/// <param name="Before">Null when the setting is added.</param>
/// <param name="After">Null when the setting is removed.</param>
/// <param name="Shown">Its line in a plan. Settings that come or go with one map or document share it.</param>
internal sealed record PlannedChange(string Path, Sensitive? Before, Sensitive? After, ConfigChange Shown)
{
    public Risks Risks { get; init; }

    /// <summary>For a change outside machine configs, whose risks follow from its kind and path.</summary>
    public static PlannedChange From(ConfigChange change, Risks risks) =>
        new($"{change.Document}.{change.Path}".TrimEnd('.'), Wrap(change.Before), change.Text ?? Wrap(change.After), change)
        {
            Risks = risks,
        };

    private static Sensitive? Wrap(string? value) => value is null ? null : new(value);
}
