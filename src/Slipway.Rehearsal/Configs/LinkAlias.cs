using System.Globalization;
using Slipway.Rehearsal.Hardware;
using YamlDotNet.RepresentationModel;

namespace Slipway.Rehearsal.Configs;

/// <summary>A name that a LinkAliasConfig gives to a NIC.</summary>
/// <param name="Number">For an alias that ends with <c>%d</c>, the zero-based index among the matching NICs; otherwise 0.</param>
internal sealed record LinkAlias(List<NicSelector> Alternatives, int Number)
{
    /// <summary>The selector that a machine's NICs must satisfy for this name to exist.</summary>
    public NicSelector Needed => Number < Alternatives.Count ? Alternatives[Number] : Alternatives[0] with { Count = Number + 1 };

    /// <summary>Finds the alias that defines a name; null if the name is not an alias.</summary>
    public static LinkAlias? Find(IEnumerable<YamlNode> aliases, string name)
    {
        var stem = name.TrimEnd("0123456789".ToCharArray());
        var isNumbered = byte.TryParse(name.AsSpan(stem.Length), CultureInfo.InvariantCulture, out var number);
        return (
            from alias in aliases
            let own = alias.TextAt("name")
            where own == name || (isNumbered && own == $"{stem}%d")
            select new LinkAlias(NicSelector.Parse(alias.TextAt("selector", "match") ?? ""), own == name ? 0 : number)
        ).FirstOrDefault();
    }

    public string? Resolve(IEnumerable<LinkHardware> nics) =>
        nics.Where(nic => Alternatives.Exists(selector => selector.Matches(nic))).ElementAtOrDefault(Number)?.Name;
}
