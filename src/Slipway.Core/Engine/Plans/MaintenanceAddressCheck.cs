using Slipway.Core.Configs;
using Slipway.MachineConfig.Yaml;

namespace Slipway.Core.Identity;

/// <summary>
/// Decides whether a blank machine at the maintenanceAddress belongs to an unreachable node. DHCP reassigns expired leases, so a machine
/// without the node's hardware identity proves nothing: the node may be rebooting, or voting behind a broken link.
/// </summary>
internal static class MaintenanceAddressCheck
{
    /// <summary>
    /// Returns the blank machine's observation if it is the node's machine; otherwise an observation that marks the node unreachable.
    /// </summary>
    public static NodeObservation Judge(NodeSpec node, NodeObservation blank)
    {
        var unseen = new NodeObservation { Name = node.Name, Mode = NodeMode.Unreachable };
        if (FindForeignMark(node, blank) is { } mark)
        {
            return unseen with { OtherAtLease = $"expected {mark.Mark} {mark.Expected}, found {Excerpt.Clean(mark.Found, 200)}" };
        }

        if (node.MaintenanceFingerprint is { } pinned && pinned != blank.Fingerprint)
        {
            var message = $"{node.Name} ({node.MaintenanceAddress}): the certificate's fingerprint is {blank.Fingerprint}, not {pinned}";
            blank = unseen with { Fingerprint = blank.Fingerprint, Failure = new(FailureReason.UntrustedPeer, message) };
        }

        return blank with
        {
            Lease = node.MaintenanceAddress,
        };
    }

    /// <summary>
    /// Adds advice for an unreachable node whose machine may be in maintenance mode at a DHCP lease. For any other node, returns the step
    /// unchanged.
    /// </summary>
    public static NextStep AddStep(NextStep first, ClusterSpec spec, NodeSpec node, NodeObservation? seen)
    {
        if (seen is not { IsSilent: true } || !(HasStaticAddress(spec, node) || node.MaintenanceAddress is not null))
        {
            return first;
        }

        if (seen.LeaseFailure?.Reason == FailureReason.WrongNode)
        {
            // This advice is conditional, because the installed machine at that address may be any other machine that got the DHCP lease.
            first = first.Append(
                $"; if {node.Name} still runs at {node.MaintenanceAddress}: {SuggestReinstall(node, node.MaintenanceAddress!)}"
            );
        }

        var found = (node.MaintenanceAddress, seen.OtherAtLease) switch
        {
            (null, _) => "",
            (var lease, null) when seen.LeaseFailure is { } failure => $"no blank machine responds at {lease} ({failure.Message}); ",
            (var lease, null) => $"no blank machine responds at {lease}; ",
            var (lease, mark) => $"another machine responds at {lease} ({mark}); ",
        };
        var setLease = NextStep.Do(
            new ManualStep.EditSpec(node.Name, "maintenanceAddress", Value: null),
            $"{found}if {node.Name} waits in maintenance mode at another address, such as a DHCP lease, set that as its "
                + "maintenanceAddress in the spec ('slipway discover' finds it)"
        );
        return first.Or(setLease);
    }

    public static bool HasStaticAddress(ClusterSpec spec, NodeSpec node) =>
        NetworkSettings.ParseRange(node.Address) is { } own && spec.NetworkOf(node).LinkWith(own.Address) is not null;

    /// <summary>Returns the step for a node that runs at another address than the static address in its spec.</summary>
    public static NextStep SuggestReinstall(NodeSpec node, string current)
    {
        var reset = AdvisedCommand.ResetNode(node.Name);
        var goal = $"to move {node.Name} to {node.Address},";
        var step =
            node.MaintenanceAddress == current
                ? new NextStep($"{goal} wipe it with", reset)
                : NextStep.Do(
                    new ManualStep.EditSpec(node.Name, "maintenanceAddress", current),
                    $"{goal} set its maintenanceAddress to {current}, wipe it with",
                    reset
                );
        return step.Append($" and install it with '{AdvisedCommand.Up}'; to keep it running, use {current} in its address and interface");
    }

    private static IdentityMismatch? FindForeignMark(NodeSpec node, NodeObservation blank)
    {
        if (!node.Identity.IsEmpty)
        {
            return NodeIdentityCheck.Mismatches(node, blank) is [var first, ..] ? first : null;
        }

        var hasDisk = node.Install.Disk is null && InstallDisk.Find(node.Install, blank.Disks) is not null;
        return hasDisk ? null : new("the disk with", InstallDisk.Describe(node.Install), "no such disk");
    }
}
