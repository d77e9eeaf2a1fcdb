using Slipway.Core.Identity.Effects;
using Slipway.Core.Reporting;

namespace Slipway.Core.Configs.Effects;

/// <summary>
/// Sends one machine config. If the connection is lost during the call, it checks the node and resends only if the config has not arrived.
/// Sending a config twice to a blank node would cause two installs.
/// </summary>
internal sealed class ConfigSender(ITalosFleet fleet, NodeConnector connector, IFacts latest, RunLog log, RunClock clock)
{
    public static ConfigSender For(RunContext run) => new(run.Ports.Fleet, NodeConnector.For(run), run.Facts, run.Log, run.Clock);

    /// <param name="nodeMode">The mode of the node before the first attempt.</param>
    /// <param name="applyMode">The apply mode for every attempt, unless the node is in maintenance mode.</param>
    /// <returns>The node's response; null if the response was lost but the node has the config.</returns>
    public async Task<ApplyOutcome?> SendAsync(
        NodeSpec node,
        Sensitive config,
        NodeMode nodeMode,
        ApplyMode applyMode,
        CancellationToken cancellationToken
    )
    {
        // A resend depends on the node's mode at that time, so HasArrivedAsync updates this variable for the next ApplyAsync.
        var lastSeenMode = nodeMode;
        ApplyOutcome? outcome = null;
        await Resend.UntilArrivedAsync(ApplyAsync, HasArrivedAsync, error => Lost(node, error));
        return outcome;

        async Task ApplyAsync()
        {
            var isBlank = lastSeenMode == NodeMode.Maintenance;
            var request = new ApplyRequest(
                config,
                isBlank ? ApplyMode.Auto : applyMode,
                isBlank,
                Fingerprint: latest.Nodes[node.Name].Fingerprint
            );
            // Ctrl-C does not cancel this call, because it would then be unknown whether the config arrived.
            outcome = await fleet.Node(node).ApplyConfigurationAsync(request, CancellationToken.None);
        }

        async Task<bool> HasArrivedAsync(SlipwayException error)
        {
            var cause = error.Found ?? error.Message;
            log.Notice($"{node.Name}: lost the connection while sending the config ({cause}); checking whether it arrived", warning: true);
            await Task.Delay(clock.Options.SettleTime, clock.Time, cancellationToken);
            var seen = await connector.AwaitAnswerAsync(node, "the node reports whether the config arrived", cancellationToken);
            lastSeenMode = seen.Mode;
            return !Needs(seen, config, applyMode);
        }
    }

    /// <summary>
    /// True if the node does not have the config yet. In staged mode the config only has to be saved; in other modes it must also be
    /// active.
    /// </summary>
    private static bool Needs(NodeObservation seen, Sensitive config, ApplyMode applyMode) =>
        seen.Mode == NodeMode.Maintenance
        || Differs(seen.Config, config)
        || (applyMode != ApplyMode.Staged && Differs(seen.ActiveConfig, config));

    private static bool Differs(Sensitive? has, Sensitive wanted) =>
        has is not null && ConfigDiff.Between(has.Reveal(), wanted.Reveal()).Count > 0;

    public static SlipwayException Lost(NodeSpec node, SlipwayException error) =>
        new(error.Reason, error.Message, error)
        {
            Node = node.Name,
            Expected = "the node accepts its machine config",
            Found = $"the connection was lost {Resend.Attempts} times in a row: {error.Found ?? error.Message}",
            Hint = "check the network between this machine and the node, then run the same command to continue",
        };
}
