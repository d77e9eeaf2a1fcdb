using Slipway.Core.Daemon;
using Slipway.Core.Failures;
using Slipway.Core.Ports;
using Slipway.Core.Spec;
using Slipway.Core.Validators;
using Slipway.Core.Validators.Effects;

namespace Slipway.Cli.Serving;

/// <summary>The switch history and failover readiness of a voting validator, for the status page.</summary>
/// <param name="Switches">The past switches; null if they could not be read.</param>
internal sealed record FailoverStatus(ValidatorSpec Validator, IReadOnlyList<SwitchEntry>? Switches)
{
    /// <summary>Why the daemon cannot currently fail over, or null.</summary>
    public string? Obstacle { get; init; }

    /// <param name="kubernetes">The cluster connection; null for a daemon without the cluster's keys.</param>
    /// <param name="cancellationToken">Cancellation does not throw; it returns a result with unknown switches.</param>
    public static async Task<FailoverStatus> ReadAsync(ValidatorSpec validator, ICluster? kubernetes, CancellationToken cancellationToken)
    {
        if (kubernetes is null)
        {
            return new(validator, null) { Obstacle = "this daemon does not have the cluster's keys" };
        }

        try
        {
            var record = await new DaemonRecords(kubernetes).FindAsync(cancellationToken);
            return new(validator, await new SwitchHistory(kubernetes).ReadAsync(validator, cancellationToken))
            {
                Obstacle = record?.Pause is null ? null : "the daemon is paused until 'slipway resume'",
            };
        }
        catch (Exception error) when (error is SlipwayException or OperationCanceledException)
        {
            return new(validator, null) { Obstacle = error is SlipwayException ? error.Message : "the Kubernetes API does not respond" };
        }
    }
}
