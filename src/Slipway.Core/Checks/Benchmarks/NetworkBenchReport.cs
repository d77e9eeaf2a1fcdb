using System.ComponentModel;
using System.Text.Json.Serialization;

namespace Slipway.Core.Benchmarks;

/// <param name="From">The sending node.</param>
/// <param name="To">The receiving node.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record NetworkBenchReport(DateTimeOffset Time, string From, string To, IReadOnlyList<BenchFigure> Figures)
{
    /// <summary>True for a run on a simulated cluster.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool Simulated { get; init; }

    /// <summary>A checksum of the network that was measured; null in older results, and when it could not be read.</summary>
    [JsonInclude]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    internal string? Network { get; init; }

    /// <summary>Adds the values of the last run between the same nodes.</summary>
    /// <param name="earlier">Oldest first.</param>
    public NetworkBenchReport ComparedWith(IReadOnlyList<NetworkBenchReport> earlier)
    {
        var last = earlier.LastOrDefault(run => (run.From, run.To) == (From, To))?.Figures ?? [];
        return this with
        {
            Figures = [.. Figures.Select(figure => figure with { Previous = last.FirstOrDefault(old => old.Id == figure.Id)?.Value })],
        };
    }
}
