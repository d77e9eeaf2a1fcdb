using System.ComponentModel;

namespace Slipway.Core.Validators;

/// <summary>When a validator may go down. Names and defaults are those of <c>agave-validator wait-for-restart-window</c>.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record RestartWindowOptions
{
    /// <summary>Takes validators down without asking them when they are leader.</summary>
    public bool Skip { get; init; }

    /// <summary>Takes a validator down although others are down or behind, and does not wait until it has caught up.</summary>
    public bool SkipCatchUp { get; init; }

    /// <summary>For which the validator is not leader.</summary>
    public TimeSpan MinIdleTime { get; init; } = TimeSpan.FromMinutes(10);

    /// <summary>For which a holder with new settings must vote before its spare gets them too, unless it makes a block sooner.</summary>
    internal TimeSpan TrialTime { get; init; } = TimeSpan.FromSeconds(30);

    /// <summary>Share of the cluster's stake that may be delinquent.</summary>
    public double MaxDelinquentStake { get; init; } = 0.05;

    /// <summary>For the validator to have such a time, and to catch up after its restart.</summary>
    public TimeSpan Timeout { get; init; } = TimeSpan.FromHours(4);

    /// <summary>For a validator that runs to answer at all.</summary>
    public TimeSpan SilenceTimeout { get; init; } = TimeSpan.FromMinutes(5);
}
