using System.ComponentModel;
using Slipway.Core.Validators;

namespace Slipway.Core.Draining;

/// <summary>
/// Options for draining nodes before they reboot. Names and meanings follow kubectl drain. DaemonSet pods are always ignored.
/// </summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record DrainOptions
{
    /// <summary>True to reboot nodes without draining them.</summary>
    public bool Skip { get; init; }

    /// <summary>When validators may be stopped.</summary>
    public RestartWindowOptions RestartWindow { get; init; } = new();

    /// <summary>
    /// The time allowed for evicting all pods of one node; the default is talosctl's. An evicted pod still gets its whole grace period,
    /// even beyond this timeout.
    /// </summary>
    public TimeSpan Timeout { get; init; } = TimeSpan.FromMinutes(5);

    /// <summary>True to also evict pods with emptyDir volumes, whose content is lost. Talos' own drain does the same.</summary>
    public bool DeleteEmptyDirData { get; init; } = true;

    /// <summary>True to also evict pods that no controller recreates.</summary>
    public bool Force { get; init; }
}
