using System.Globalization;
using Slipway.Core.Doctor;
using YamlDotNet.RepresentationModel;

namespace Slipway.Core.Configs.Rendering;

/// <summary>Slipway's settings for every node: the files of talos-patches, embedded in this assembly.</summary>
internal static class TalosPatches
{
    private static readonly Lazy<IReadOnlyList<TalosPatchFile>> s_loaded = new(TalosPatchReader.ReadAll);

    /// <summary>All files, in the order of their numeric prefixes.</summary>
    public static IReadOnlyList<TalosPatchFile> All => s_loaded.Value;

    /// <summary>Renders the patches that apply to a node, with the node's values filled in.</summary>
    public static IEnumerable<PatchSource> For(BaseConfig config, RenderRequest request)
    {
        var nodeValues = PatchVariables.Values(request);
        var main = CreateScope(config, request, request.Node.Interface);
        List<PatchScope> interfaces = [main];
        if (request.Node.PrivateInterface is { } privateInterface)
        {
            interfaces.Add(CreateScope(config, request, privateInterface));
        }

        foreach (var file in All)
        {
            List<PatchScope> scopes = file.IsPerInterface ? interfaces : [main];
            foreach (var patch in scopes.SelectMany(scope => RenderFile(file, scope, nodeValues)))
            {
                yield return patch;
            }
        }
    }

    private static PatchScope CreateScope(BaseConfig config, RenderRequest request, InterfaceSpec? link) =>
        new(config, request, link, PatchVariables.Conditions(request, link));

    private static IEnumerable<PatchSource> RenderFile(
        TalosPatchFile file,
        PatchScope scope,
        IReadOnlyDictionary<string, YamlNode> nodeValues
    )
    {
        var spec = scope.Request.Spec;
        var usesDocuments = file.DocumentsSince is { } since && scope.Config.UsesDocuments(since, file.Unless);
        var values = nodeValues;
        if (file.IsPerInterface && scope.Link is { } link)
        {
            values = With(nodeValues, LinkVariables.Values(link, spec.Network, classic: !usesDocuments));
        }

        foreach (var variant in file.Variants.Where(variant => Applies(variant, scope, usesDocuments)))
        {
            if (variant.Each is { } list)
            {
                foreach (var itemValues in PatchVariables.Each(list, scope.Request.Node, scope.Link))
                {
                    yield return RenderVariant(file, variant, With(values, itemValues), scope.Config);
                }
            }
            else
            {
                yield return RenderVariant(file, variant, values, scope.Config);
            }
        }
    }

    private static bool Applies(TalosPatchVariant variant, PatchScope scope, bool usesDocuments) =>
        variant.When.All(condition =>
            condition.Key switch
            {
                "style" => condition.Value.Contains(usesDocuments ? "documents" : "classic"),
                "talos" => condition.Value.All(range => InRange(scope.Config.Talos, range)),
                _ => condition.Value.Contains(scope.Conditions[condition.Key]),
            }
        );

    private static PatchSource RenderVariant(
        TalosPatchFile file,
        TalosPatchVariant variant,
        IReadOnlyDictionary<string, YamlNode> values,
        BaseConfig config
    )
    {
        var substitution = new Substitution(values);
        var patch = variant.Patch.Select(document => (YamlMappingNode)substitution.Apply(document.Copy())).ToList();
        if (file.Minimums)
        {
            patch.ForEach(document => KernelMinimums.Raise(document, config));
        }

        return new PatchSource(file.File, string.Join("---\n", patch.Select(ConfigWriter.Write))) { IsGenerated = true };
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

    /// <summary>Checks the Talos minor version against a range such as <c>&gt;=1.12</c> or <c>&lt;1.14</c>.</summary>
    private static bool InRange(ReleaseVersion talos, string range)
    {
        var least = range.StartsWith(">=", StringComparison.Ordinal);
        var line = TalosPatchReader.Line(range.TrimStart('>', '<', '='));
        return talos.IsAtLeast(line.Major, line.Minor) == least;
    }

    /// <summary>The node and the interface for which a file is rendered, with their values for the <c>when</c> conditions.</summary>
    private sealed record PatchScope(
        BaseConfig Config,
        RenderRequest Request,
        InterfaceSpec? Link,
        IReadOnlyDictionary<string, string> Conditions
    );
}

/// <summary>Handles kernel parameters for which a program documents a minimum value.</summary>
internal static class KernelMinimums
{
    /// <summary>
    /// Raises each value in the patch to the base config's value if that is larger. It also adopts the base config's spelling of the key
    /// (<c>net/core/rmem_max</c> or <c>net.core.rmem_max</c>), because with two spellings either value may win.
    /// </summary>
    public static void Raise(YamlMappingNode patch, BaseConfig config)
    {
        if ((patch.Find("params") ?? (patch.Find("machine") as YamlMappingNode)?.Find("sysctls")) is not YamlMappingNode parameters)
        {
            return;
        }

        foreach (var (key, value) in parameters.Children.ToList())
        {
            // Look in SysctlConfig first, because Talos lets that document override machine.sysctls.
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
