using System.Text.Json.Nodes;

namespace Slipway.Core.Importing;

/// <summary>Settings that cannot be read directly; they are found by rendering configs and comparing them with the live ones.</summary>
internal sealed record SpecChoices
{
    /// <summary>Profile of each validator's node.</summary>
    public IReadOnlyDictionary<string, string> Profiles { get; init; } = new Dictionary<string, string>();

    /// <summary>Paths of patches by node's name; <c>all</c> and the roles are names too.</summary>
    public IReadOnlyDictionary<string, IReadOnlyList<string>> Patches { get; init; } = new Dictionary<string, IReadOnlyList<string>>();

    /// <summary>Chart values that Slipway would not make.</summary>
    public JsonObject Values { get; init; } = [];
}
