using Slipway.Core.Failures;
using Slipway.Core.Identity.Effects;
using Slipway.Core.Observing;
using Slipway.Core.Observing.Effects;
using Slipway.Core.Ports;
using Slipway.Core.Reporting;
using Slipway.Core.Running;
using Slipway.Core.Spec;
using Slipway.MachineConfig;

namespace Slipway.Core.Configs.Effects;

/// <summary>
/// Sends one machine config. When the connection is lost around the call nobody knows whether it arrived: the node is asked,
/// and gets the config again only if it still needs it. A config sent twice to a blank node would be two installs.
/// </summary>
internal sealed class ConfigSender(ITalosFleet fleet, NodeConnector connector, RunState state, RunLog log, RunClock clock)
{
    /// <summary>A line that breaks this often is not going to carry a config.</summary>
    private const int Attempts = 3;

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
        for (var attempt = 1; ; attempt++)
        {
            try
            {
                // Not cancelled by Ctrl-C: a config that is half-way on the wire is the one thing nobody wants.
                return await fleet
                    .Node(node)
                    .ApplyConfigurationAsync(
                        new ApplyRequest(
                            config,
                            mode == NodeMode.Maintenance ? ApplyMode.Auto : apply,
                            mode == NodeMode.Maintenance,
                            Fingerprint: state.Nodes[node.Name].Fingerprint
                        ),
                        CancellationToken.None
                    );
            }
            catch (SlipwayException error) when (error.Reason is FailureReason.Unreachable or FailureReason.TimedOut)
            {
                if (attempt == Attempts)
                {
                    throw Lost(node, error);
                }

                log.Notice(
                    $"{node.Name}: lost the connection while sending the config ({error.Found ?? error.Message}); checking "
                        + $"whether it arrived",
                    warning: true
                );
                await Task.Delay(clock.Options.SettleTime, clock.Time, cancellationToken);
                var seen = await connector.AwaitAnswerAsync(node, "the node reports whether the config arrived", cancellationToken);
                if (!Needs(seen, config, apply))
                {
                    return null;
                }

                mode = seen.Mode;
            }
        }
    }

    /// <summary>A staged config is only saved; any other is in force as well.</summary>
    private static bool Needs(NodeObservation seen, Sensitive config, ApplyMode apply) =>
        seen.Mode == NodeMode.Maintenance
        || Differs(seen.Config, config)
        || (apply != ApplyMode.Staged && Differs(seen.ActiveConfig, config));

    private static bool Differs(Sensitive? has, Sensitive wanted) =>
        has is not null && ConfigDiff.Between(has.Reveal(), wanted.Reveal()).Count > 0;

    private static SlipwayException Lost(NodeSpec node, SlipwayException error) =>
        new(error.Reason, error.Message, error)
        {
            Node = node.Name,
            Expected = "the node accepts its machine config",
            Found = $"the connection was lost {Attempts} times in a row: {error.Found ?? error.Message}",
            Hint = "check the network between this machine and the node, then run the same command to continue",
        };
}
