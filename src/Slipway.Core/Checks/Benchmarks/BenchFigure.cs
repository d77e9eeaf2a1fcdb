using System.ComponentModel;

namespace Slipway.Core.Benchmarks;

/// <summary>One measured value and its target.</summary>
/// <param name="Id">The key by which runs are compared; stable across Slipway versions.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record BenchFigure(string Id, string Title, string Unit)
{
    /// <summary>The measured value; null if the measurement failed.</summary>
    public double? Value { get; init; }

    /// <summary>Why there is no value.</summary>
    public string? Unknown { get; init; }

    /// <summary>Describes how the value was measured.</summary>
    public string? Detail { get; init; }

    public double? AtLeast { get; init; }

    public double? AtMost { get; init; }

    /// <summary>The value of the last run between the same nodes.</summary>
    public double? Previous { get; init; }

    /// <summary>True if the value meets the target; null without a value or a target.</summary>
    public bool? Met
    {
        get
        {
            var hasTarget = AtLeast is not null || AtMost is not null;
            if (Value is not { } value || !hasTarget)
            {
                return null;
            }

            return value >= (AtLeast ?? double.NegativeInfinity) && value <= (AtMost ?? double.PositiveInfinity);
        }
    }
}
