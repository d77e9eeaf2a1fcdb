namespace Slipway.Xdp.Loading;

/// <summary>Names of the maps in the object (bpf/README.md).</summary>
internal static class MapNames
{
    public const string Config = ".data.config";
    public const string Ports = ".data.ports";
    public const string Peers = "slw_peers";
    public const string Overflow = "slw_overflow";
    public const string Cidrs = "slw_cidrs";
    public const string CidrHint = "slw_cidr_hint";
    public const string Sources = "slw_sources";
    public const string Reserves = "slw_reserves";
    public const string Totals = ".data.totals";
    public const string Credits = "slw_credits";
    public const string Counters = "slw_counters";
    public const string Events = "slw_events";

    /// <summary>The maps that all variants share and that outlive a program. They are pinned and reused as one set.</summary>
    public static IReadOnlyList<string> Shared { get; } =
    [Config, Ports, Peers, Overflow, Cidrs, CidrHint, Sources, Reserves, Totals, Credits, Counters, Events];

    /// <summary>Returns a map's pin name. bpffs does not allow dots in names.</summary>
    public static string PinName(string map) => map.TrimStart('.').Replace('.', '-');
}
