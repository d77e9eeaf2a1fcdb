using System.Globalization;
using Slipway.Core.Doctor;
using YamlDotNet.RepresentationModel;

namespace Slipway.Core.Configs.Rendering;

/// <summary>Slipway's settings for every node: the files of talos-patches, embedded in this assembly.</summary>
internal static class TalosPatches
{
    private static readonly Lazy<IReadOnlyList<TalosPatchFile>> s_loaded = new(TalosPatchReader.ReadAll);

    /// <summary>In the order of their numbers.</summary>
    public static IReadOnlyList<TalosPatchFile> All => s_loaded.Value;

    /// <summary>Those that apply to a node, with its values in them.</summary>
    public static IEnumerable<PatchSource> For(BaseConfig config, RenderRequest request)
    {
        var firewall = request.Firewall ?? new FirewallPatches();
        var common = PatchVariables.Values(request);
        var main = (Link: request.Node.Interface, Facts: PatchVariables.Conditions(request, request.Node.Interface));
        var both = request.Node.PrivateInterface is { } second
            ? [main, (second, PatchVariables.Conditions(request, second))]
            : new[] { main };
        foreach (var (file, (link, facts)) in All.SelectMany(file => (file.IsPerInterface ? both : [main]).Select(scope => (file, scope))))
        {
            var documents = file.DocumentsSince is { } since && config.UsesDocuments(since, file.Unless);
            var style = documents ? "documents" : "classic";
            var values =
                file.IsPerInterface && link is not null
                    ? With(common, LinkVariables.Values(link, request.Spec.Network, classic: !documents))
                    : common;
            foreach (var variant in file.Variants.Where(variant => variant.When.All(condition => Holds(condition.Key, condition.Value))))
            {
                if (variant.When.ContainsKey("firewall"))
                {
                    yield return firewall.Get(variant, request.Spec, groups => Write(variant, groups));
                    continue;
                }

                IEnumerable<IReadOnlyDictionary<string, YamlNode>> each = variant.Each is null
                    ? [values]
                    : PatchVariables.Each(variant.Each, request.Node, link).Select(item => With(values, item));
                foreach (var own in each)
                {
                    yield return Write(variant, own);
                }
            }

            PatchSource Write(TalosPatchVariant variant, IReadOnlyDictionary<string, YamlNode> values)
            {
                var patch = variant.Patch.Select(document => (YamlMappingNode)Substitute(document, values)).ToList();
                if (file.Minimums)
                {
                    patch.ForEach(document => KernelMinimums.Raise(document, config));
                }

                return new PatchSource(file.File, string.Join("---\n", patch.Select(ConfigWriter.Write))) { IsGenerated = true };
            }

            bool Holds(string condition, IReadOnlyList<string> wanted) =>
                condition switch
                {
                    "style" => wanted.Contains(style),
                    "talos" => wanted.All(range => InRange(config.Talos, range)),
                    _ => wanted.Contains(facts[condition]),
                };
        }
    }

    private static Dictionary<string, YamlNode> With(
        IReadOnlyDictionary<string, YamlNode> values,
        IEnumerable<(string Name, YamlNode Value)> more
    )
    {
        var all = new Dictionary<string, YamlNode>(values, StringComparer.Ordinal);
        foreach (var (name, value) in more)
        {
            all[name] = value;
        }

        return all;
    }

    /// <summary><c>&gt;=1.12</c> or <c>&lt;1.14</c>, by release line.</summary>
    private static bool InRange(ReleaseVersion talos, string range)
    {
        var least = range.StartsWith(">=", StringComparison.Ordinal);
        var line = TalosPatchReader.Line(range.TrimStart('>', '<', '='));
        return talos.IsAtLeast(line.Major, line.Minor) == least;
    }

    private static YamlNode Substitute(YamlNode node, IReadOnlyDictionary<string, YamlNode> values) =>
        node switch
        {
            YamlScalarNode { Value: ['$', '{', .., '}'] text } => values[text[2..^1]].Copy(),
            YamlMappingNode map => new YamlMappingNode(
                map.Children.Select(pair => KeyValuePair.Create(pair.Key.Copy(), Substitute(pair.Value, values)))
            ),
            YamlSequenceNode list => new YamlSequenceNode(list.Children.Select(item => Substitute(item, values))),
            _ => node.Copy(),
        };
}

/// <summary>Kernel parameters of which a program documents the least that it needs.</summary>
internal static class KernelMinimums
{
    /// <summary>
    /// Writes the base config's number into the patch wherever it is the larger one. A key is written as the base config writes it
    /// (<c>net/core/rmem_max</c> is <c>net.core.rmem_max</c>): two spellings would be two settings of one file, and either may win.
    /// </summary>
    public static void Raise(YamlMappingNode patch, BaseConfig config)
    {
        if ((patch.Find("params") ?? (patch.Find("machine") as YamlMappingNode)?.Find("sysctls")) is not YamlMappingNode parameters)
        {
            return;
        }

        foreach (var (key, value) in parameters.Children.ToList())
        {
            // Talos merges the two, and the document wins.
            var existing = Find(config.Find("SysctlConfig", "params"), key)
                ?? Find(config.Find(ConfigDocument.LegacyKind, "machine.sysctls"), key);
            if (existing is null)
            {
                continue;
            }

            var (name, current) = existing.Value;
            if (value is YamlScalarNode minimum && Number(current) > Number(minimum))
            {
                minimum.Value = current.Text();
            }

            if (name.KeyText() != key.KeyText())
            {
                parameters.Put(key.KeyText(), null);
                parameters.Put(name.KeyText(), value);
            }
        }
    }

    private static (YamlNode Name, YamlNode Value)? Find(YamlNode? parameters, YamlNode key)
    {
        foreach (var (name, value) in parameters is YamlMappingNode map ? map.Children.AsEnumerable() : [])
        {
            if (File(name) == File(key))
            {
                return (name, value);
            }
        }

        return null;

        static string File(YamlNode name) => KernelPath.Combine("/proc/sys", name.KeyText());
    }

    private static ulong? Number(YamlNode? node) =>
        ulong.TryParse(node.Text(), NumberStyles.None, CultureInfo.InvariantCulture, out var number) ? number : null;
}
