using System.IO.Enumeration;
using System.Text.RegularExpressions;

namespace Slipway.Rehearsal.Hardware;

/// <summary>
/// Says which NICs a config means. All terms must match, and each value is a glob (Talos: controllers/network/device_config.go).
/// </summary>
/// <param name="Terms">By the keys of a device selector, the fields of <c>link</c> in CEL, or <c>name</c>. Others match any NIC.</param>
internal sealed partial record NicSelector(IReadOnlyList<KeyValuePair<string, string>> Terms)
{
    /// <summary>The number of NICs that the config expects to find.</summary>
    public int Count { get; init; } = 1;

    /// <summary>Reads the alternatives of a link alias. Of CEL, only comparisons and globs of a link's fields are understood.</summary>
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

    /// <summary>Changes a machine's NICs from the first on, and adds further ones, until each selector finds its own.</summary>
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

    /// <summary>The nearest NIC that matches the term: the same one, if it does already.</summary>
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

    /// <summary>The first star takes the characters that the present value has there, so that an address keeps its form.</summary>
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
