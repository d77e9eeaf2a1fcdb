using Slipway.Core.Guard.Effects;
using Slipway.Core.Rollouts;
using Slipway.Core.Validators.Effects;

namespace Slipway.Core.Configs.Effects;

/// <summary>
/// Deletes the network settings that were saved in Talos' META partition before a wipe (<see cref="KeptNetwork"/>), once the node has a
/// config again.
/// </summary>
internal sealed class KeptNetworkPhase(
    Rollout rollout,
    NodeShutdownRequest request,
    NodeWaiter waiter,
    DataGuard guard,
    ITalosFleet fleet,
    RunOptions options
) : Phase, INodeChanger
{
    private const string Expected = "the node responds without a network in META";

    public static KeptNetworkPhase For(RunContext run) =>
        new(
            Rollout.For(run, ValidatorGate.For(run)),
            NodeShutdownRequest.For(run),
            NodeWaiter.For(run),
            DataGuard.For(run),
            run.Ports.Fleet,
            run.Options
        );

    public override Task ApplyAsync(IReadOnlyList<PlannedAction> actions, CancellationToken cancellationToken) =>
        actions.Count == 0 ? Task.CompletedTask : rollout.RunAsync(actions, this, cancellationToken);

    public Task<NodeChange?> BeginAsync(NodeSpec node, PlannedAction action, NodeObservation before, CancellationToken cancellationToken)
    {
        if (before.Mode != NodeMode.Configured || !KeptNetwork.IsOurs(before.NetworkKey))
        {
            return Task.FromResult<NodeChange?>(null);
        }

        var change = new NodeChange { Act = token => DeleteAsync(node, token), Expected = Expected };
        return Task.FromResult<NodeChange?>(
            action.Cost == ActionCost.Reboot ? change with { Stage = PrepareRebootAsync, Act = RebootAsync } : change
        );

        async Task PrepareRebootAsync(CancellationToken token)
        {
            await guard.CheckRebootAsync(node, action, token);
            await DeleteAsync(node, token);
        }

        Task RebootAsync(CancellationToken token) =>
            request.StepAsync(node, before, "reboot", () => fleet.Node(node).RebootAsync(CancellationToken.None), token);
    }

    /// <summary>
    /// Deletes the META key and confirms that by reading it, because the response may be lost while Talos reconfigures the links.
    /// </summary>
    private async Task DeleteAsync(NodeSpec node, CancellationToken cancellationToken) =>
        await Resend.UntilArrivedAsync(
            async () =>
            {
                await fleet.Node(node).SetNetworkKeyAsync(null, cancellationToken);
                await WaitAsync(node, seen => seen.NetworkKey is null, cancellationToken);
            },
            async _ => (await WaitAsync(node, _ => true, cancellationToken)).NetworkKey is null,
            error => error
        );

    private Task<NodeObservation> WaitAsync(NodeSpec node, Func<NodeObservation, bool> arrived, CancellationToken cancellationToken) =>
        waiter.WaitAsync(
            node,
            Expected,
            options.ConnectTimeout,
            seen => seen.Mode == NodeMode.Configured && arrived(seen),
            cancellationToken
        );
}
