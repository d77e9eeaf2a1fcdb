using System.ComponentModel;
using System.Globalization;
using Slipway.Core.Identity;
using Slipway.Core.Timing;

namespace Slipway.Core.Daemon;

/// <summary>
/// Lets an operator list and approve the installs that the daemon has planned. No message reveals the fingerprint that the daemon has seen.
/// </summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class ReinstallApprovals(DaemonRecords records, ITalosFleet fleet, DaemonSpec daemon, TimeProvider time)
{
    private static readonly TimeSpan s_interval = TimeSpan.FromSeconds(1);

    public static ReinstallApprovals For(RunContext run) =>
        new(DaemonRecords.For(run), run.Ports.Fleet, run.Desired.Spec.Daemon, run.Ports.Time);

    /// <summary>The plans that wait for an approval.</summary>
    public async Task<IReadOnlyList<ReinstallRequest>> ListAsync(CancellationToken cancellationToken) =>
        await records.FindAsync(cancellationToken) is { } record
            ? [.. record.Reinstalls.Where(request => !record.Approvals.Any(approval => approval.Allows(request, time.GetUtcNow())))]
            : [];

    /// <exception cref="SlipwayException">Unsafe: no plan for this node is waiting for approval. The message gives the reason.</exception>
    public async Task<ReinstallRequest> FindAsync(NodeSpec node, CancellationToken cancellationToken)
    {
        var record = await records.FindAsync(cancellationToken);
        if (record?.Reinstalls.FirstOrDefault(one => one.Node == node.Name) is { } request)
        {
            // A daemon that has been switched to the policy 'observe' does not withdraw its plan.
            return daemon.Policy == DaemonPolicy.Manage
                ? request
                : throw new SlipwayException(
                    FailureReason.Unsafe,
                    $"nothing was approved: a daemon has made a plan for {node.Name}, but your spec lacks daemon.policy: manage"
                )
                {
                    Node = node.Name,
                    Hint = $"run the same command with the daemon's spec, or {ByHand(node.Name)}",
                };
        }

        var seen = await fleet.Node(node with { MaintenanceFingerprint = null }).ObserveAsync(ObservationDepth.Full, cancellationToken);
        var (found, hint) = Explain(node, seen, record);
        throw new SlipwayException(FailureReason.Unsafe, $"nothing was approved: no plan for {node.Name} waits, and {found}")
        {
            Node = node.Name,
            Hint = hint,
        };
    }

    /// <param name="fingerprint">The fingerprint that the operator read from the machine's console.</param>
    /// <exception cref="SlipwayException">Unsafe: the daemon has seen another fingerprint.</exception>
    public async Task<ReinstallApproval> GiveAsync(ReinstallRequest request, string fingerprint, CancellationToken cancellationToken)
    {
        if (ReinstallRequest.Hash(fingerprint) != request.FingerprintHash)
        {
            throw new SlipwayException(
                FailureReason.Unsafe,
                $"nothing was approved: the machine at {request.Address} has another fingerprint"
            )
            {
                Node = request.Node,
                Hint =
                    $"check for a typo. {BlankMachineCheck.KeyRenewal}. The daemon sees a new key at its next check. "
                    + "If they still differ then, another machine responds at this address",
            };
        }

        var approval = new ReinstallApproval(request.Node, request.Digest, DaemonRecords.User, time.GetUtcNow());
        await records.UpdateAsync(record => record.With(approval), cancellationToken);
        return approval;
    }

    /// <summary>Waits until a daemon has started the install.</summary>
    /// <exception cref="SlipwayException">
    /// Unsafe: the daemon has withdrawn the plan. TimedOut: no daemon has started the install.
    /// </exception>
    public async Task AwaitUseAsync(ReinstallApproval given, TimeSpan timeout, CancellationToken cancellationToken)
    {
        await foreach (var _ in time.AttemptsAsync(timeout, s_interval, cancellationToken))
        {
            var record = await records.FindAsync(cancellationToken) ?? new();
            if (record.Approvals.Any(approval => approval.Digest == given.Digest && approval.IsUsed))
            {
                return;
            }

            if (record.Reinstalls.All(request => request.Digest != given.Digest))
            {
                throw new SlipwayException(FailureReason.Unsafe, $"the daemon has withdrawn its plan for {given.Node}, and sent it nothing")
                {
                    Node = given.Node,
                    Hint =
                        "the machine has a new key or has gone, the spec has changed, or the daemon was paused; "
                        + $"'slipway approve {given.Node}' shows how it is now",
                };
            }
        }

        var until = (given.Given + ReinstallApproval.Life).UtcDateTime.ToString("HH:mm", CultureInfo.InvariantCulture);
        throw new SlipwayException(
            FailureReason.TimedOut,
            $"{given.Node} is approved until {until} UTC, but no daemon has begun its install"
        )
        {
            Node = given.Node,
            Hint =
                "check that 'slipway serve' runs, and read its log: it may be in another run, or wait for a maintenance window. "
                + $"Without a daemon: {ByHand(given.Node)}",
        };
    }

    private (string Found, string Hint) Explain(NodeSpec node, NodeObservation seen, DaemonRecord? record)
    {
        if (seen.Mode != NodeMode.Maintenance)
        {
            return (
                $"its machine is not in maintenance mode ({NodeDescription.Brief(seen)})",
                "'slipway approve' lists the plans that wait"
            );
        }

        if (NodeIdentityCheck.Mismatches(node, seen) is [var mismatch, ..])
        {
            return (
                $"another machine responds at {node.Address}: its {mismatch.Mark} is not {mismatch.Expected}",
                $"if it is meant to replace the node, run 'slipway node replace {node.Name}'"
            );
        }

        return record switch
        {
            _ when daemon.Policy != DaemonPolicy.Manage => ("only daemon.policy: manage installs machines", $"run {ByHand(node.Name)}"),
            null => ("no daemon has worked on this cluster", $"start 'slipway serve', or run {ByHand(node.Name)}"),
            { Pause: { } pause } => ($"the daemon is paused: {pause}", "run 'slipway resume', then approve again"),
            { Holds: [var hold, ..] } => ($"the daemon keeps out: {hold}", $"run 'slipway resume --all', or {ByHand(node.Name)}"),
            _ => (
                "the daemon does not run, has not seen the machine yet, or refuses it",
                $"the log of 'slipway serve' says which. Without a daemon: {ByHand(node.Name)}"
            ),
        };
    }

    private static string ByHand(string node) => $"'slipway reprovision {node} --trust-fingerprint {node}=FINGERPRINT_FROM_THE_CONSOLE'";
}
