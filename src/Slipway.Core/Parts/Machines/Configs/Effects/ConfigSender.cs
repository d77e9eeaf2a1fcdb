using Slipway.Core.Identity.Effects;
using Slipway.Core.Reporting;

namespace Slipway.Core.Configs.Effects;

/// <summary>
/// Sends one machine config. When the connection is lost around the call nobody knows whether it arrived: the node is asked,
/// and gets the config again only if it still needs it. A config sent twice to a blank node would be two installs.
/// </summary>
internal sealed class ConfigSender(ITalosFleet fleet, NodeConnector connector, IFacts latest, RunLog log, RunClock clock)
{
    public static ConfigSender For(RunContext run) => new(run.Ports.Fleet, NodeConnector.For(run), run.Facts, run.Log, run.Clock);

    /// <summary>The node's response; null when the answer was lost but the node has the config.</summary>
    /// <param name="apply">How, at the first attempt and at any other.</param>
    public async Task<ApplyOutcome?> SendAsync(
        NodeSpec node,
        Sensitive config,
        NodeMode mode,
        ApplyMode apply,
        CancellationToken cancellationToken
    )
    {
        ApplyOutcome? outcome = null;
        await Resend.UntilArrivedAsync(ApplyAsync, HasArrivedAsync, error => Lost(node, error));
        return outcome;

        async Task ApplyAsync()
        {
            var isBlank = mode == NodeMode.Maintenance;
            var request = new ApplyRequest(
                config,
                isBlank ? ApplyMode.Auto : apply,
                isBlank,
                Fingerprint: latest.Nodes[node.Name].Fingerprint
            );
            // Not cancelled by Ctrl-C: a config that is half-way on the wire is the one thing nobody wants.
            outcome = await fleet.Node(node).ApplyConfigurationAsync(request, CancellationToken.None);
        }

        async Task<bool> HasArrivedAsync(SlipwayException error)
        {
            var cause = error.Found ?? error.Message;
            log.Notice($"{node.Name}: lost the connection while sending the config ({cause}); checking whether it arrived", warning: true);
            await Task.Delay(clock.Options.SettleTime, clock.Time, cancellationToken);
            var seen = await connector.AwaitAnswerAsync(node, "the node reports whether the config arrived", cancellationToken);
            mode = seen.Mode;
            return !Needs(seen, config, apply);
        }
    }

    /// <summary>A staged config is only saved; any other is in force as well.</summary>
    private static bool Needs(NodeObservation seen, Sensitive config, ApplyMode apply) =>
        seen.Mode == NodeMode.Maintenance
        || Differs(seen.Config, config)
        || (apply != ApplyMode.Staged && Differs(seen.ActiveConfig, config));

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
