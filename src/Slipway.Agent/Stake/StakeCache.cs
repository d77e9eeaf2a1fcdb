using System.Text.Json;
using Slipway.Agent.Files;

namespace Slipway.Agent.Stake;

/// <summary>
/// The on-disk form of the last valid stake table. It holds only the stakes, and omits data that may change while the agent is down.
/// </summary>
internal sealed record CachedStake
{
    public required DateTimeOffset TakenAt { get; init; }

    public required string Source { get; init; }

    /// <summary>The stake of each IP address.</summary>
    public required Dictionary<string, ulong> Lamports { get; init; }
}

/// <summary>Stores the last valid stake table on disk. A corrupt file is treated as missing.</summary>
internal sealed class StakeCache(string path)
{
    public const int LargestFile = 16 << 20;

    public string Path { get; } = path;

    /// <exception cref="IOException">The file cannot be written.</exception>
    public void Write(StakeTable table)
    {
        var kept = new CachedStake
        {
            TakenAt = table.TakenAt,
            Source = table.Source,
            Lamports = table.Stakes.ToDictionary(stake => stake.Address.ToString(), stake => stake.Lamports),
        };
        AtomicFile.Write(Path, file => JsonSerializer.Serialize(file, kept, AgentJson.Default.CachedStake));
    }

    public StakeTable? Read()
    {
        try
        {
            var kept = JsonSerializer.Deserialize(BoundedFile.Read(Path, LargestFile), AgentJson.Default.CachedStake);
            // The serializer accepts null for a required property.
            return kept is { Source: not null, Lamports: not null }
                ? new StakeTable
                {
                    TakenAt = kept.TakenAt,
                    Source = kept.Source,
                    Stakes = StakeTable.Parse(kept.Lamports),
                }
                : null;
        }
        catch (Exception problem) when (problem is IOException or UnauthorizedAccessException or JsonException or FormatException)
        {
            return null;
        }
    }
}
