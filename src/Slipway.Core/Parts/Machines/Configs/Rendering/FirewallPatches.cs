using System.Runtime.CompilerServices;
using Slipway.Core.Configs.Final;
using Slipway.Core.Spec;
using Slipway.MachineConfig;
using Slipway.MachineConfig.Documents;
using Slipway.MachineConfig.Validation;
using YamlDotNet.RepresentationModel;

namespace Slipway.Core.Configs.Rendering;

/// <summary>
/// The patches of Talos' firewall, made once for all nodes of a spec. They list every node: 500 nodes would each read 500 addresses for
/// every rule.
/// </summary>
internal sealed class FirewallPatches
{
    private readonly Dictionary<TalosPatchVariant, PatchSource> _patches = new(ReferenceEqualityComparer.Instance);

    /// <summary>By document. Most nodes share theirs; those that a node's own patch changed go when its config goes.</summary>
    private readonly ConditionalWeakTable<YamlNode, FirewallOpening> _openings = [];

    private Dictionary<string, YamlNode>? _values;

    /// <param name="write">Puts values into a variant.</param>
    public PatchSource Get(TalosPatchVariant variant, ClusterSpec spec, Func<IReadOnlyDictionary<string, YamlNode>, PatchSource> write)
    {
        if (!_patches.TryGetValue(variant, out var patch))
        {
            _values ??= FirewallFacts.Values(spec).ToDictionary(fact => fact.Name, fact => fact.Value, StringComparer.Ordinal);
            patch = write(_values);
            patch = patch with { Read = new ReadPatch(patch) };
            _patches.Add(variant, patch);
        }

        return patch;
    }

    /// <param name="document">A document of a config with all its patches: nobody changes it any more.</param>
    /// <param name="rule">The same as a value of that config, which findings are about.</param>
    public FirewallOpening Read(ConfigDocument document, ConfigValue rule) =>
        _openings.GetValue(document.Root, _ => FirewallOpening.Read(rule)) with
        {
            Document = rule,
        };
}
