using System.Net;

namespace Slipway.Agent.Configuration;

/// <summary>The source of stake data. Exactly one of <see cref="Rpc"/> and <see cref="File"/> is set.</summary>
internal sealed record StakeConfig
{
    /// <summary>A Solana RPC URL. Plain HTTP is allowed only on loopback, where responses cannot be modified in transit.</summary>
    public Uri? Rpc { get; init; }

    /// <summary>A JSON file that gives the stake in lamports by address: <c>{"192.0.2.1": 5000000000}</c>.</summary>
    public string? File { get; init; }

    public TimeSpan Refresh { get; init; } = TimeSpan.FromSeconds(60);

    /// <summary>The timeout for one complete response.</summary>
    public TimeSpan Timeout { get; init; } = TimeSpan.FromSeconds(20);

    /// <summary>The minimum stake, in SOL, for a node to count as staked.</summary>
    public long MinimumSol { get; init; } = 1;

    /// <summary>How long a stake table counts as current after the last valid response.</summary>
    public TimeSpan TrustedFor => 5 * Refresh;

    /// <summary>True for the RPC of the validator on this node.</summary>
    public bool IsOwnValidator => Rpc is { } url && IsLoopback(url);

    /// <summary>The source's display name. Omits the URL path, which may contain an API key.</summary>
    public string Source => Rpc?.GetLeftPart(UriPartial.Authority) ?? File!;

    public static bool IsLoopback(Uri url) => IPAddress.TryParse(url.Host.Trim('[', ']'), out var address) && IPAddress.IsLoopback(address);
}
