using Slipway.MachineConfig;
using Slipway.MachineConfig.Diagnostics;
using Slipway.MachineConfig.Documents;

namespace Slipway.Core.Filter;

/// <summary>The part of a machine config that only the filter's agent reads.</summary>
public static class FilterSettings
{
    /// <summary>As a plan names it.</summary>
    public const string Document = $"ExtensionServiceConfig/{FilterExtension.Name}";

    public static bool AreIn(Sensitive config) => Parse(config).Exists(document => document.Label == Document);

    /// <summary>
    /// The live config with the filter's settings of the desired one, and nothing else changed; null where one of them has none.
    /// </summary>
    public static Sensitive? PutInto(Sensitive live, Sensitive desired)
    {
        var documents = Parse(live);
        var place = documents.FindIndex(document => document.Label == Document);
        if (place < 0 || Parse(desired).Find(document => document.Label == Document) is not { } wanted)
        {
            return null;
        }

        documents[place] = wanted;
        return new Sensitive(MachineConfigText.Write(documents));
    }

    private static List<ConfigDocument> Parse(Sensitive config) =>
        [.. MachineConfigText.Parse("machine config", config.Reveal(), new List<Diagnostic>())];
}
