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
                "The daemon's repair policy. With observe, it only reports drift. With repair, it also makes the repairs and changes that "
                    + "need no reboot and do not disturb a running validator. With manage, it also reboots and upgrades nodes during "
                    + "maintenance windows, and reinstalls wiped nodes.",
                daemon => daemon.Policy,
                (daemon, policy) => daemon with { Policy = policy }
            )
            .Key(
                "reinstallWorkers",
                Choice(("afterApproval", WorkerReinstall.AfterApproval), ("automatic", WorkerReinstall.Automatic)),
                "Whether the daemon waits for approval before it reinstalls a wiped worker. Applies only if the repair policy is "
                    + "manage. Use automatic only if you trust every machine on the nodes' network. Control planes always "
                    + "wait for approval.",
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
