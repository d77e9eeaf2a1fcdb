using System.ComponentModel;

namespace Slipway.Core.Leaving;

/// <summary>A machine that Slipway itself told to forget its cluster.</summary>
/// <param name="Fingerprint">The spec's old fingerprint: no machine shows it any more. Null when the spec had none.</param>
/// <param name="Wiped">When the machine was seen to be blank; null before that, and once it is a node again.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record ResetRecord(string? Fingerprint, DateTimeOffset? Wiped)
{
    /// <summary>
    /// The spec without fingerprints of workers that are out of date by our own doing. Such a machine is then judged as any new worker:
    /// by its UUID, MAC and serial number. A control plane gets all keys, so its new fingerprint has to be confirmed in any case.
    /// </summary>
    public static ClusterSpec WithoutStale(ClusterSpec spec, IReadOnlyDictionary<string, ResetRecord> resets) =>
        spec with
        {
            Nodes =
            [
                .. spec.Nodes.Select(node =>
                    node.Role == NodeRole.Worker
                    && resets.TryGetValue(node.Name, out var reset)
                    && reset.Fingerprint is not null
                    && reset.Fingerprint == node.MaintenanceFingerprint
                        ? node with
                        {
                            MaintenanceFingerprint = null,
                        }
                        : node
                ),
            ],
        };
}
