using System.Text.Json.Nodes;

namespace Slipway.Core.Cilium;

/// <summary>The helm values that the user set in cluster.yaml.</summary>
/// <param name="Places">The line and column of each path.</param>
internal sealed record UserValues(JsonObject Values, IReadOnlyDictionary<string, (int Line, int Column)> Places)
{
    /// <param name="file">The file name to report in findings.</param>
    public static UserValues Read(CiliumSpec cilium, string file, ICollection<Diagnostic> findings)
    {
        // PlacedValues keeps the positions of the spec file. Positions in ValuesOverride must be offset by the line on which that text
        // starts.
        var (values, places) = cilium.PlacedValues is { } placed
            ? YamlValues.Read(file, placed, 0, findings)
            : YamlValues.Read(file, cilium.ValuesOverride ?? "", Math.Max(cilium.ValuesOverrideLine - 1, 0), findings);
        return new UserValues(values, places);
    }

    /// <summary>Returns the values with every possible secret masked.</summary>
    public JsonObject Redacted() =>
        Values.Count == 0
            ? Values
            : YamlValues.Read("values", ConfigRedactor.RedactOther(ValuesYaml.Write(Values)), 0, new List<Diagnostic>()).Values;
}
