using System.ComponentModel;

namespace Slipway.Core.Validators;

/// <summary>When a validator may go down. Names and defaults are those of <c>agave-validator wait-for-restart-window</c>.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record RestartWindowOptions
{
    /// <summary>True to stop validators without checking their leader schedule.</summary>
    public bool Skip { get; init; }

    /// <summary>Takes a validator down although others are down or behind, and does not wait until it has caught up.</summary>
    public bool SkipCatchUp { get; init; }

    /// <summary>The minimum time until the validator's next leader slot.</summary>
    public TimeSpan MinIdleTime { get; init; } = TimeSpan.FromMinutes(10);

    /// <summary>
    /// How long the node with the staked identity must vote with new settings before its spare gets them too. Producing a block ends the
    /// wait early.
    /// </summary>
    internal TimeSpan TrialTime { get; init; } = TimeSpan.FromSeconds(30);

    /// <summary>Share of the cluster's stake that may be delinquent.</summary>
    public double MaxDelinquentStake { get; init; } = 0.05;

    /// <summary>How long to wait for a restart window, and for the validator to catch up after its restart.</summary>
    public TimeSpan Timeout { get; init; } = TimeSpan.FromHours(4);

    /// <summary>How long a running validator may stay unresponsive before the run fails.</summary>
    public TimeSpan SilenceTimeout { get; init; } = TimeSpan.FromMinutes(5);
}
