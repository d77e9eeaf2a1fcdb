using Slipway.Core.Spec.Shapes;
using static Slipway.Core.Spec.Shapes.KeyTypes;

namespace Slipway.Core.Spec.Keys;

internal static class DaemonKeys
{
    public static Mapping<DaemonSpec> All { get; } =
        new Mapping<DaemonSpec>()
            .Key(
                "policy",
                Choice(("observe", DaemonPolicy.Observe), ("repair", DaemonPolicy.Repair), ("manage", DaemonPolicy.Manage)),
                "The daemon's repair policy. With observe, it only reports drift. With repair, it also repairs drift and applies changes "
                    + "that are known to be harmless, if they need no reboot and do not disturb a running validator. With manage, it also "
                    + "reboots and upgrades nodes during maintenance windows, and reinstalls wiped nodes.",
                daemon => daemon.Policy,
                (daemon, policy) => daemon with { Policy = policy }
            )
            .Key(
                "reinstallWorkers",
                Choice(("afterApproval", WorkerReinstall.AfterApproval), ("automatic", WorkerReinstall.Automatic)),
                "Whether the daemon waits for approval before it reinstalls a wiped worker. Applies only if the repair policy is manage. "
                    + "Use automatic only if you trust every machine on the nodes' network. Control planes and workers that run a "
                    + "validator always wait for approval, and so do some other workers, such as cordoned ones.",
                daemon => daemon.ReinstallWorkers,
                (daemon, when) => daemon with { ReinstallWorkers = when }
            )
            .Key(
                "inCluster",
                Flag,
                "Allow the daemon's pods, from 'slipway serve manifest', to reach the Talos API through the network policies and Talos' "
                    + "firewall.",
                daemon => daemon.InCluster,
                (daemon, inCluster) => daemon with { InCluster = inCluster }
            );
}
