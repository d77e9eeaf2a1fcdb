namespace Slipway.Talos.Api;

/// <summary>How a node applies a new config.</summary>
public enum ConfigurationMode
{
    /// <summary>Reboots if necessary up to Talos 1.13, and never from 1.14. Accepted by every version, also in maintenance mode.</summary>
    Auto,

    /// <summary>Applies the config with a reboot. Talos 1.14 rejects this outside maintenance mode.</summary>
    Reboot,

    /// <summary>Applies the config without a reboot. Talos 1.12 and older reject this in maintenance mode.</summary>
    NoReboot,

    /// <summary>Saves the config for the next boot. Talos 1.12 and older reject this in maintenance mode.</summary>
    Staged,

    /// <summary>Applies the config without saving it, and reverts after a timeout unless another apply confirms it.</summary>
    Try,
}
