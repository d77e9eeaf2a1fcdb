using Slipway.Core.Daemon;
using Slipway.Core.Failures;
using Slipway.Core.Ports;
using Slipway.Core.Spec;
using Slipway.Core.Validators;
using Slipway.Core.Validators.Effects;

namespace Slipway.Cli.Serving;

/// <summary>The status page shows this of a voting validator, beside the reports of its nodes.</summary>
/// <param name="Switches">The list is null when it could not be read.</param>
internal sealed record PairHistory(ValidatorSpec Validator, IReadOnlyList<SwitchEntry>? Switches)
{
    /// <summary>This says why the daemon would not fail over now.</summary>
    public string? Obstacle { get; init; }

    /// <param name="kubernetes">A daemon without keys passes null.</param>
    /// <param name="cancellationToken">It ends the wait, and leaves the switches unknown.</param>
    public static async Task<PairHistory> ReadAsync(ValidatorSpec validator, ICluster? kubernetes, CancellationToken cancellationToken)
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
