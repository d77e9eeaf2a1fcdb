using Slipway.Core.Files;
using Slipway.Core.Reporting;

namespace Slipway.Core.Etcd.Effects;

/// <summary>
/// Bootstraps etcd on one node. The node is recorded before the call, so that a run after a crash uses the same node. The bootstrap counts
/// as done only once etcd lists a member, because Talos keeps the request in memory and loses it on a reboot.
/// </summary>
internal sealed class EtcdStarter(
    ITalosFleet fleet,
    BootstrapFile file,
    FailingServices services,
    DesiredState desired,
    IFacts latest,
    RunLog log,
    RunClock clock
)
{
    private static readonly TimeSpan s_confirmWithin = TimeSpan.FromMinutes(2);

    public static EtcdStarter For(RunContext run) =>
        new(run.Ports.Fleet, new(run.Folder), run.Services, run.Wanted, run.Facts, run.Log, run.Clock);

    /// <summary>Chooses the bootstrap node, or reuses an earlier run's choice, and records it.</summary>
    public NodeSpec Choose()
    {
        var node = Find(file.Read());
        file.Write(new BootstrapRecord(node.Name, Confirmed: false));
        return node;
    }

    private NodeSpec Find(BootstrapRecord? record)
    {
        if (record?.Node is not { } wanted)
        {
            return EtcdBootstrap.Choose(desired.ActiveControlPlanes, latest.Nodes);
        }

        return desired.ActiveControlPlanes.FirstOrDefault(node => node.Name == wanted)
            ?? throw new SlipwayException(
                FailureReason.Unsafe,
                $"an earlier run started to bootstrap etcd on {wanted}, which is no longer in the spec"
            )
            {
                Node = wanted,
                Hint =
                    $"add the node to the spec again; or, if you are sure that it has no etcd member, delete "
                    + $"{file.Path} and add --bootstrap-etcd",
            };
    }

    public Task BootstrapAsync(NodeSpec node, CancellationToken cancellationToken) =>
        // Ctrl-C does not cancel this call, so that the run learns whether the request arrived whenever that is possible.
        StartAsync(node, () => fleet.Node(node).BootstrapEtcdAsync(CancellationToken.None), cancellationToken);

    /// <summary>Bootstraps etcd from a snapshot.</summary>
    /// <param name="path">The path of the snapshot file.</param>
    public Task RecoverAsync(NodeSpec node, string path, CancellationToken cancellationToken) =>
        StartAsync(
            node,
            async () =>
            {
                await using var snapshot = RegularFile.Open(path);
                await fleet.Node(node).EtcdRecoverAsync(snapshot, cancellationToken);
            },
            cancellationToken
        );

    private async Task StartAsync(NodeSpec node, Func<Task> call, CancellationToken cancellationToken)
    {
        var started = clock.Now;
        SlipwayException? answer = null;
        // Talos blocks the first member list request until etcd runs, which takes about 30 s.
        log.ReportWait(node, "bootstrap: etcd is starting", clock.Options.BootstrapTimeout);
        await clock.RetryUntilAsync(
            clock.Options.BootstrapTimeout,
            async token =>
            {
                answer = await TryAsync(call);
                if (answer is null && await HasMemberAsync(node, clock.Options.BootstrapTimeout - started.Age, token))
                {
                    return null;
                }

                var reason = answer?.Message ?? "bootstrap was accepted, but there is no etcd member yet";
                log.ReportWait(node, "retrying the etcd bootstrap", clock.Options.BootstrapTimeout, reason);
                return reason;
            },
            reason => OutOfTime(node, reason, answer),
            cancellationToken
        );
        var isNew = file.Read() is { IsDayZero: true };
        file.Write(new BootstrapRecord(node.Name, Confirmed: true) { AwaitsCilium = isNew });
    }

    private SlipwayException OutOfTime(NodeSpec node, string reason, SlipwayException? answer) =>
        new(
            TransientFailures.OutOfTime(answer?.Reason),
            $"{node.Name} ({node.Address}): etcd did not start within {DurationText.Format(clock.Options.BootstrapTimeout)}",
            answer
        )
        {
            Node = node.Name,
            Expected = "an etcd member",
            Found = reason,
            Hint = $"check 'talosctl -n {node.Address} service etcd', then run the same command again",
        };

    /// <summary>
    /// Makes the call. Returns null if the node accepted it, now or in an earlier run, and otherwise the retryable error.
    /// </summary>
    private static async Task<SlipwayException?> TryAsync(Func<Task> call)
    {
        try
        {
            await call();
            return null;
        }
        catch (SlipwayException error) when (error.Reason == FailureReason.AlreadyDone)
        {
            return null;
        }
        catch (SlipwayException error)
            when (TransientFailures.IsTransient(error.Reason)
                || error.Reason is FailureReason.NotSupported or FailureReason.PermissionDenied
            )
        {
            // A node that is still in maintenance mode returns NotSupported up to Talos 1.12, and PermissionDenied from 1.13 on.
            return error;
        }
    }

    private async Task<bool> HasMemberAsync(NodeSpec node, TimeSpan left, CancellationToken cancellationToken)
    {
        await foreach (var _ in clock.AttemptsAsync(left < s_confirmWithin ? left : s_confirmWithin, cancellationToken))
        {
            try
            {
                if ((await fleet.Node(node).EtcdMembersAsync(local: true, cancellationToken)).Count > 0)
                {
                    return true;
                }
            }
            catch (SlipwayException error)
                when (TransientFailures.IsTransient(error.Reason) || error.Reason is FailureReason.NotSupported or FailureReason.Unknown)
            {
                // If a second member fails right after joining, etcd loses its quorum and cannot list members. The node still knows its own
                // member ID.
                if ((await fleet.Node(node).ObserveAsync(ObservationDepth.Full, cancellationToken)).EtcdMemberId is not null)
                {
                    return true;
                }

                log.ReportWait(node, "bootstrap: etcd is starting", clock.Options.BootstrapTimeout);
                await services.ReportAsync(node.Name, cancellationToken);
            }
        }

        return false;
    }
}
