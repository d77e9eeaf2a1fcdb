using System.ComponentModel;
using Slipway.Core.Draining;

namespace Slipway.Core.Running;

/// <summary>
/// The options and timeouts of a run. The timeouts suit real machines; a rehearsal keeps them and speeds up the clock instead.
/// </summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record RunOptions
{
    /// <summary>The maximum number of workers that are configured, or nodes that are queried, at the same time.</summary>
    public int Parallelism { get; init; } = 32;

    /// <summary>How long a node may take to respond for the first time.</summary>
    public TimeSpan ConnectTimeout { get; init; } = TimeSpan.FromMinutes(5);

    /// <summary>
    /// How long a booting node may deny access or present a foreign certificate before the run fails. Its certificates change while it
    /// applies its config, but that does not take minutes.
    /// </summary>
    public TimeSpan RefusalTimeout { get; init; } = TimeSpan.FromMinutes(3);

    /// <summary>
    /// How long to wait after a connection was lost during a call, before checking whether the call took effect. Talos leaves maintenance
    /// mode one second after it accepts a config.
    /// </summary>
    public TimeSpan SettleTime { get; init; } = TimeSpan.FromSeconds(10);

    /// <summary>True to apply network changes even if they cannot be tested first.</summary>
    public bool MayLoseNodes { get; init; }

    /// <summary>
    /// The time allowed from sending a config until the node has booted from its disk. Servers spend minutes in firmware.
    /// </summary>
    public TimeSpan InstallTimeout { get; init; } = TimeSpan.FromMinutes(20);

    /// <summary>
    /// The time allowed from requesting an upgrade until the node is back, including the image pull, installer, firmware and boot.
    /// </summary>
    public TimeSpan UpgradeTimeout { get; init; } = TimeSpan.FromMinutes(30);

    /// <summary>
    /// The maximum number of workers that are down at the same time. Null means one validator or four other workers. Control planes always
    /// go down one at a time.
    /// </summary>
    public int? AtOnce { get; init; }

    /// <summary>
    /// True to start disruptive actions only within maintenance windows. False by default, because a rollback must start immediately.
    /// </summary>
    public bool KeepsWindows { get; init; }

    /// <summary>Can stop an unattended run; null for an operator's run.</summary>
    internal IRunSupervisor? Supervisor { get; init; }

    /// <summary>The operator's custom rollout check; null if there is none.</summary>
    internal IRolloutCheck? Check { get; init; }

    /// <summary>How nodes are drained before the run reboots them.</summary>
    public DrainOptions Drain { get; init; } = new();

    public TimeSpan BootstrapTimeout { get; init; } = TimeSpan.FromMinutes(10);

    /// <summary>The time allowed for all control planes to join etcd. Talos itself gives up after 30 minutes.</summary>
    public TimeSpan EtcdTimeout { get; init; } = TimeSpan.FromMinutes(15);

    public TimeSpan ControlPlaneTimeout { get; init; } = TimeSpan.FromMinutes(10);

    /// <summary>
    /// How long a Kubernetes control plane component may keep failing before its settings are considered the cause. A component that only
    /// lost a startup race recovers in seconds.
    /// </summary>
    public TimeSpan ControlPlaneFailureTime { get; init; } = TimeSpan.FromMinutes(1);

    public TimeSpan CiliumTimeout { get; init; } = TimeSpan.FromMinutes(10);

    public TimeSpan ReadyTimeout { get; init; } = TimeSpan.FromMinutes(10);

    public TimeSpan PolicyTimeout { get; init; } = TimeSpan.FromMinutes(3);

    public TimeSpan VerifyTimeout { get; init; } = TimeSpan.FromMinutes(5);

    /// <summary>
    /// How long a check of a running node may keep failing before the failure is reported. Services and links settle within seconds.
    /// </summary>
    public TimeSpan CheckupTime { get; init; } = TimeSpan.FromSeconds(30);

    /// <summary>
    /// The interval between two polls of the same condition. Cluster-wide conditions are polled at up to ten times this interval.
    /// </summary>
    public TimeSpan PollInterval { get; init; } = TimeSpan.FromSeconds(2);

    /// <summary>
    /// How long a node's boot stage is watched before the node is fully observed again, because not every failure changes the stage.
    /// </summary>
    public TimeSpan FollowAtMost { get; init; } = TimeSpan.FromMinutes(1);
}
