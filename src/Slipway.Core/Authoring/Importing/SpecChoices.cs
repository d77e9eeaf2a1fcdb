using System.Text.Json.Nodes;

namespace Slipway.Core.Importing;

/// <summary>Settings that cannot be read directly; they are found by rendering configs and comparing them with the live ones.</summary>
internal sealed record SpecChoices
{
    /// <summary>Profile of each validator's node.</summary>
    public IReadOnlyDictionary<string, string> Profiles { get; init; } = new Dictionary<string, string>();

    /// <summary>Keys of nodes that are left to patches.</summary>
    public HashSet<(string Node, string Key)> WithoutKeys { get; init; } = [];

    /// <summary>True when keys say bonds, VLANs and the private network; else patches do.</summary>
    public bool HasAllLinks { get; init; }

    /// <summary>True when network.virtualIP says the control planes' virtual IP; else a patch does.</summary>
    public bool HasVirtualIp { get; init; }

    /// <summary>True for a release that lacks values which Slipway would add.</summary>
    public bool HasChartDefaults { get; init; }

    /// <summary>Paths of patches by <c>all</c>, a role, or <see cref="NodeKey"/>.</summary>
    public IReadOnlyDictionary<string, IReadOnlyList<string>> Patches { get; init; } = new Dictionary<string, IReadOnlyList<string>>();

    /// <summary>Chart values that Slipway would not make.</summary>
    public JsonObject Values { get; init; } = [];

    /// <summary>A node may have the name of a role.</summary>
    public static string NodeKey(string name) => $"node/{name}";
}
