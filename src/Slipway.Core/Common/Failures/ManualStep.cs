namespace Slipway.Core.Failures;

/// <summary>
/// A machine-readable form of an action that Slipway advises the operator to perform by hand, such as powering on a machine. In the seeded
/// random tests, a simulated operator performs these steps to check that following the advice leads to a healthy cluster.
/// </summary>
internal abstract record ManualStep
{
    /// <summary>Wait, then check the status again.</summary>
    public sealed record Wait : ManualStep;

    /// <summary>Run the command that failed again.</summary>
    /// <param name="Option">An option to add to the command; null for none.</param>
    public sealed record Retry(string? Option = null) : ManualStep;

    /// <summary>Check the machine's console, and start the machine if it is off.</summary>
    public sealed record PowerOn(string Node) : ManualStep;

    /// <summary>Switch off the machine at an address, and keep it off.</summary>
    public sealed record SwitchOff(string Address) : ManualStep;

    /// <summary>Boot the node's blank machine from an image of the spec's Talos version.</summary>
    public sealed record BootImage(string Node) : ManualStep;

    /// <summary>Set a key of the spec.</summary>
    /// <param name="Node">The node whose entry has the key; null for a key of the cluster.</param>
    /// <param name="Key">The path of the key, such as <c>talos.version</c> or <c>disks.ledger</c>.</param>
    /// <param name="Value">Null if the operator has to find the value, such as the serial number of a new disk.</param>
    public sealed record EditSpec(string? Node, string Key, string? Value) : ManualStep;

    /// <summary>Give each of two nodes the other's address in the spec.</summary>
    /// <param name="Endpoint">The endpoint to set in the same edit; null to leave it unchanged.</param>
    public sealed record SwapAddresses(string Node, string Other, string? Endpoint) : ManualStep;

    /// <summary>Boot another machine, and add it to the spec as a control plane.</summary>
    public sealed record AddControlPlane : ManualStep;

    /// <summary>Copy the secrets file from a backup.</summary>
    public sealed record RestoreSecrets : ManualStep;
}
