namespace Slipway.Core.Observing;

internal enum ServerKind
{
    Dns,
    Ntp,
}

/// <summary>
/// Where a node's DNS or NTP servers come from, in ascending order of precedence. Talos' defaults rank below these sources, and the machine
/// config ranks above them.
/// </summary>
internal enum ServerSource
{
    KernelArgument,
    Platform,
    Dhcp,
}

/// <summary>DNS or NTP servers that a node has from a source other than its machine config.</summary>
/// <param name="Link">The link that holds the DHCP lease; null for other sources.</param>
internal sealed record ProvidedServers(ServerKind Kind, ServerSource Source, IReadOnlyList<string> Addresses, string? Link = null);
