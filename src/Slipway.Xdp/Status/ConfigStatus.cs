namespace Slipway.Xdp.Status;

/// <summary>Which configuration is in force, and why a newer one is not.</summary>
public sealed record ConfigStatus
{
    public required string Path { get; init; }

    /// <summary>1 for the first configuration of this process; each accepted change adds one.</summary>
    public required long Generation { get; init; }

    /// <summary>True when the defaults are in force because there is no file.</summary>
    public required bool Missing { get; init; }

    public required DateTimeOffset LoadedAt { get; init; }

    /// <summary>The errors in the current file, and a note if a fallback just took effect. Empty if the file itself is active.</summary>
    public IReadOnlyList<string> Findings { get; init; } = [];
}
