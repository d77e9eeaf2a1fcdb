using Grpc.Core;
using Slipway.Rehearsal.Nodes;
using Slipway.Rehearsal.Serving;
using Slipway.Talos.Wire.Machine;

namespace Slipway.Rehearsal.Services;

/// <content>Reboot, reset, upgrade, metadata.</content>
internal sealed partial class MachineApi
{
    public override Task<RebootResponse> Reboot(RebootRequest request, ServerCallContext context)
    {
        var actor = Begin(context, node => node.Reboot(request.Mode == RebootRequest.Types.Mode.Powercycle), isReboot: true);
        return Task.FromResult(new RebootResponse { Messages = { new Reboot { ActorId = actor } } });
    }

    public override Task<ShutdownResponse> Shutdown(ShutdownRequest request, ServerCallContext context) =>
        Task.FromResult(new ShutdownResponse { Messages = { new Shutdown { ActorId = Begin(context, node => node.Shutdown()) } } });

    public override Task<ResetResponse> Reset(ResetRequest request, ServerCallContext context)
    {
        if (request is { Mode: ResetRequest.Types.WipeMode.SystemDisk, UserDisksToWipe.Count: > 0 })
        {
            throw new SimulatedRpcException(
                RefusalCode.Unknown,
                "reset failed: invalid input, wipe mode SYSTEM_DISK doesn't support UserDisksToWipe parameter"
            );
        }

        var labels = request.SystemPartitionsToWipe.Where(partition => partition.Wipe).Select(partition => partition.Label).ToList();
        var actor = Begin(context, node => node.Reset(request.Graceful, request.Reboot, labels, request.UserDisksToWipe));
        return Task.FromResult(new ResetResponse { Messages = { new Reset { ActorId = actor } } });
    }

    public override Task<RollbackResponse> Rollback(RollbackRequest request, ServerCallContext context)
    {
        NodeCall.Create(context).Node.Rollback();
        return Task.FromResult(new RollbackResponse { Messages = { new Rollback() } });
    }

    public override Task<UpgradeResponse> Upgrade(UpgradeRequest request, ServerCallContext context)
    {
        // From Talos 1.12, the preserve flag skips the etcd check, as force does.
        var actor = Begin(context, node =>
            node.UpgradeLegacy(
                request.Image,
                request.Stage,
                force: request.Force || (request.Preserve && node.Traits.Version.IsAtLeast(1, 12)),
                powerCycle: request.RebootMode == UpgradeRequest.Types.RebootMode.Powercycle
            )
        );
        return Task.FromResult(
            new UpgradeResponse
            {
                Messages =
                {
                    new Upgrade { Ack = "Upgrade request received", ActorId = actor },
                },
            }
        );
    }

    public override Task<MetaWriteResponse> MetaWrite(MetaWriteRequest request, ServerCallContext context)
    {
        NodeCall.Create(context).Node.WriteMeta(request.Key, request.Value.Span);
        return Task.FromResult(new MetaWriteResponse { Messages = { new MetaWrite() } });
    }

    public override Task<MetaDeleteResponse> MetaDelete(MetaDeleteRequest request, ServerCallContext context)
    {
        NodeCall.Create(context).Node.DeleteMeta(request.Key);
        return Task.FromResult(new MetaDeleteResponse { Messages = { new MetaDelete() } });
    }

    /// <summary>
    /// Starts a Talos sequence, such as a reboot, that takes the node down. For talosctl, virtual time is paused until it subscribes to
    /// events, because talosctl hangs if the sequence ends first. It may subscribe only after this call, and for a reboot it reconnects one
    /// second later (Talos: cmd/talosctl/pkg/talos/action).
    /// </summary>
    /// <returns>The actor id of the sequence.</returns>
    private static string Begin(ServerCallContext context, Func<RehearsedNode, string> sequence, bool isReboot = false)
    {
        var node = NodeCall.Create(context).Node;
        var isTalosctl = context.RequestHeaders.GetValue("user-agent")?.Contains("grpc-go", StringComparison.Ordinal) == true;
        lock (node.Simulation.Gate)
        {
            var actor = sequence(node);
            if (isTalosctl && (isReboot || !node.Events.HasListeners))
            {
                node.Events.HoldTimeForNextListener(context.GetHttpContext().Features.Get<NodeConnection>()!.Closed);
            }

            return actor;
        }
    }
}
