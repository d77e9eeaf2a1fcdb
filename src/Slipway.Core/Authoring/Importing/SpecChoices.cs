using System.Text.Json.Nodes;

namespace Slipway.Core.Importing;

/// <summary>Settings that cannot be read directly; they are found by rendering configs and comparing them with the live ones.</summary>
internal sealed record SpecChoices
{
    /// <summary>Profile of each validator's node.</summary>
    public IReadOnlyDictionary<string, string> Profiles { get; init; } = new Dictionary<string, string>();

    /// <summary>The node keys that are omitted, so that patches carry their settings.</summary>
    public HashSet<(string Node, string Key)> WithoutKeys { get; init; } = [];

    /// <summary>True if spec keys describe bonds, VLANs and the private network; false if patches do.</summary>
    public bool HasAllLinks { get; init; }

    /// <summary>True if network.virtualIP sets the control planes' virtual IP; false if a patch does.</summary>
    public bool HasVirtualIp { get; init; }

    /// <summary>True if the Cilium release lacks Helm values that Slipway would add, so the spec sets cilium.defaults to 'chart'.</summary>
    public bool HasChartDefaults { get; init; }

    /// <summary>The paths of the patch files, keyed by <c>all</c>, a role, or <see cref="NodeKey"/>.</summary>
    public IReadOnlyDictionary<string, IReadOnlyList<string>> Patches { get; init; } = new Dictionary<string, IReadOnlyList<string>>();

    /// <summary>The chart values that differ from those that Slipway generates.</summary>
    public JsonObject Values { get; init; } = [];

    /// <summary>Returns a node's key in Patches. The prefix is needed because a node may be named like a role.</summary>
    public static string NodeKey(string name) => $"node/{name}";
}
