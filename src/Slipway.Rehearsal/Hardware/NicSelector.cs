using System.IO.Enumeration;
using System.Text.RegularExpressions;

namespace Slipway.Rehearsal.Hardware;

/// <summary>
/// Selects the NICs that a config refers to. All terms must match, and each value is a glob (Talos: controllers/network/device_config.go).
/// </summary>
/// <param name="Terms">
/// Each key is a device selector key, a field of <c>link</c> in CEL, or <c>name</c>. Unknown keys match any NIC.
/// </param>
internal sealed partial record NicSelector(IReadOnlyList<KeyValuePair<string, string>> Terms)
{
    /// <summary>The number of NICs that the config expects to find.</summary>
    public int Count { get; init; } = 1;

    /// <summary>
    /// Parses the alternatives of a link alias's CEL selector. Only comparisons and globs on a link's fields are supported.
    /// </summary>
    public static List<NicSelector> Parse(string expression) =>
        [
            .. expression
                .Split("||")
                .Select(alternative => new NicSelector([
                    .. from term in alternative.Split("&&")
                    let parts = term.Split('"', '\'')
                    where parts.Length == 3 && !term.Contains('!', StringComparison.Ordinal)
                    let rest = term.Contains(".startsWith(", StringComparison.Ordinal) ? "*" : ""
                    select KeyValuePair.Create(Field().Match(term).Groups[1].Value, parts[1] + rest),
                ])),
        ];

    /// <summary>Adapts a machine's NICs in order, and adds more if needed, until every selector has its matches.</summary>
    public static IReadOnlyList<LinkHardware> Fit(IReadOnlyList<LinkHardware> stock, IEnumerable<NicSelector> selectors)
    {
        var nics = new List<LinkHardware>();
        foreach (var selector in selectors)
        {
            for (var found = nics.Count(selector.Matches); found < selector.Count; found++)
            {
                nics.Add(selector.Terms.Aggregate(stock.FirstOrDefault(IsFree) ?? CreateFurther(), Adapt));
            }
        }

        return [.. nics, .. stock.Skip(nics.Count).Where(IsFree)];

        bool IsFree(LinkHardware nic) =>
            !nics.Exists(used => used.Name == nic.Name || used.Mac == nic.Mac || used.PciAddress == nic.PciAddress);

        LinkHardware CreateFurther() =>
            stock[0] with
            {
                Name = $"enp{0xe0 + nics.Count}s0",
                Mac = $"52:54:{0xe0 + nics.Count:x2}{stock[0].Mac[8..]}",
                PciAddress = $"0000:{0xe0 + nics.Count:x2}:00.0",
            };
    }

    public bool Matches(LinkHardware nic) => Terms.All(term => term is not { Key: "physical", Value: "false" } && Adapt(nic, term) == nic);

    /// <summary>Returns the NIC with the smallest change that makes it match the term.</summary>
    private static LinkHardware Adapt(LinkHardware nic, KeyValuePair<string, string> term) =>
        term.Key switch
        {
            "name" => nic with { Name = term.Value },
            "hardwareAddr" or "permanentAddr" or "hardware_addr" or "permanent_addr" => nic with
            {
                Mac = Fill(term.Value.ToLowerInvariant(), nic.Mac),
            },
            "busPath" or "bus_path" => nic with { PciAddress = Fill(term.Value, nic.PciAddress) },
            "pciID" or "pciid" => nic with { PciId = Fill(term.Value, nic.PciId) },
            "driver" => nic with { Driver = Fill(term.Value, nic.Driver) },
            _ => nic,
        };

    /// <summary>
    /// Returns a value that matches the glob. The first '*' is filled from the current value, so that an address keeps its format.
    /// </summary>
    private static string Fill(string glob, string value)
    {
        if (FileSystemName.MatchesSimpleExpression(glob, value, ignoreCase: false))
        {
            return value;
        }

        var star = glob.IndexOf('*', StringComparison.Ordinal);
        var rest = glob.Replace("*", "", StringComparison.Ordinal);
        return star < 0 || rest.Length >= value.Length ? rest : rest.Insert(star, value.Substring(star, value.Length - rest.Length));
    }

    [GeneratedRegex(@"link\.(\w+)", RegexOptions.CultureInvariant)]
    private static partial Regex Field();
}
