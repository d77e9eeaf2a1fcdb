using Slipway.Core.Spec.Reading;

namespace Slipway.Core.Spec.Rules;

/// <summary>Rules for <c>policies.open</c>.</summary>
internal static class OpeningRules
{
    public static void CheckComplete(SpecValue root, SpecFindings findings)
    {
        string[] offered = [.. PortOpening.Presets.Where(preset => preset.Value.EndNotice is null).Select(preset => preset.Key)];
        foreach (var (name, entry) in root.Find("policies", "open")?.Entries.Where(entry => entry.Value.IsWhole) ?? [])
        {
            var preset = PortOpening.Presets.GetValueOrDefault(name);
            if (preset?.EndNotice is { } notice && entry.Find("ports") is null)
            {
                findings.Warning(entry, notice, hint: "remove the entry; for another source of shreds, list its ports, such as [7733/udp]");
            }

            if (preset is null && entry.Find("ports") is null)
            {
                findings.Error(
                    entry,
                    $"'{name}' has no ports and is not a preset",
                    $"ports such as [9898/udp], or one of the names {string.Join(", ", offered)}",
                    DidYouMean.Hint(name, offered)
                );
            }
            else if (preset is not { From.Count: > 0 } && entry.Find("from") is null)
            {
                findings.Error(entry, $"'{name}' has no allowed sources", "from, such as [203.0.113.0/24], [nodes] or [everybody]");
            }

            if (
                entry.ItemsOf("from").FirstOrDefault(source => source.Text == PortOpening.Operators) is { } operators
                && root.ItemsOf("network", "operatorCIDRs").Count == 0
            )
            {
                findings.Error(operators, "'operators' is used as a source, but no operator networks are set", "network.operatorCIDRs");
            }
        }
    }
}
