using System.ComponentModel;
using System.Text.Json.Serialization;

namespace Slipway.Core.Leaving;

/// <summary>A machine that Slipway has reset.</summary>
/// <param name="Fingerprint">
/// The fingerprint in the spec before the reset, which no machine has any more; null if the spec had none.
/// </param>
/// <param name="Wiped">When the machine was seen to be blank; null before that, and after it has rejoined as a node.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record ResetRecord(string? Fingerprint, DateTimeOffset? Wiped)
{
    /// <summary>The ID of the machine's last boot, if it has accepted the request to wipe itself and power off.</summary>
    [JsonInclude]
    internal string? PoweredOffBoot { get; init; }

    /// <summary>
    /// Returns the spec without the fingerprints of workers that Slipway has reset. Such a machine is then identified like any new worker:
    /// by its UUID, MAC and serial number. A control plane receives all keys, so its new fingerprint always has to be confirmed.
    /// </summary>
    public static ClusterSpec WithoutStale(ClusterSpec spec, IReadOnlyDictionary<string, ResetRecord> resets)
    {
        var nodes = spec.Nodes.Select(node => IsResetWorker(node) ? node with { MaintenanceFingerprint = null } : node);
        return spec with { Nodes = [.. nodes] };

        bool IsResetWorker(NodeSpec node) =>
            node.Role == NodeRole.Worker
            && resets.TryGetValue(node.Name, out var reset)
            && reset.Fingerprint is not null
            && reset.Fingerprint == node.MaintenanceFingerprint;
    }
}
