using Slipway.MachineConfig.Diagnostics;
using Slipway.MachineConfig.Versions;
using Slipway.MachineConfig.Yaml;
using Slipway.Rehearsal.Hardware;
using YamlDotNet.RepresentationModel;

namespace Slipway.Rehearsal.Configs;

/// <summary>
/// Validates a config as a node of the given Talos version would: unknown kinds and keys are rejected, and all errors are reported at once
/// (Talos pkg/machinery/config/configloader and container/validate.go). Covers the mistakes that a client can make, not the whole schema.
/// </summary>
internal static class ConfigReader
{
    /// <param name="saved">True for a config that a node loads from its disk at boot.</param>
    public static ConfigReading Read(string text, ReleaseVersion talos, NodeHardware hardware, bool installed, bool saved = false)
    {
        var findings = new List<Diagnostic>();
        var roots = YamlText.Load("config", text, findings);
        if (findings.Count > 0)
        {
            return new ConfigReading(
                null,
                [.. findings.Select(finding => $"failed to parse config: line {finding.Line}: {finding.Message}")],
                []
            );
        }

        if (roots.Count == 0)
        {
            return new ConfigReading(null, ["no configuration documents provided"], []);
        }

        var errors = DocumentErrors(roots, talos).ToList();
        if (errors.Count > 0)
        {
            return new ConfigReading(null, errors, []);
        }

        var config = NodeConfig.Parse(text, roots);
        var context = new ConfigRuleContext(config, talos, hardware, installed, saved);
        foreach (var rule in ConfigRules.All)
        {
            errors.AddRange(rule(context));
        }

        return errors.Count > 0 ? new ConfigReading(null, errors, []) : new ConfigReading(config, [], [.. ConfigRules.Warnings(context)]);
    }

    /// <summary>Errors that stop the loader before semantic validation.</summary>
    private static IEnumerable<string> DocumentErrors(IReadOnlyList<YamlNode> roots, ReleaseVersion talos)
    {
        var seen = new HashSet<string>();
        foreach (var root in roots)
        {
            if (root is not YamlMappingNode)
            {
                yield return "failed to parse config: a document is not a mapping";
                continue;
            }

            var kind = root.TextAt("kind");
            var name = root.TextAt("name");
            if (kind is null && root.TextAt("version") is null)
            {
                yield return "missing kind";
            }
            else if (kind is null && root.TextAt("version") != "v1alpha1")
            {
                yield return $"unknown version \"{root.TextAt("version")}\"";
            }
            else if (kind is not null && root.TextAt("apiVersion") is null)
            {
                yield return $"\"{kind}\": missing apiVersion";
            }
            else if (kind is not null && !DocumentKinds.IsKnown(kind, talos))
            {
                yield return $"\"{kind}\" \"{root.TextAt("apiVersion")}\": not registered";
            }

            if (!seen.Add($"{kind}/{name}"))
            {
                yield return $"duplicate document: {kind ?? "v1alpha1"}{(name is null ? "" : "/" + name)}";
            }
        }
    }
}

/// <summary>The result of parsing and validating a config.</summary>
/// <param name="Config">Null when <paramref name="Errors"/> has any.</param>
internal sealed record ConfigReading(NodeConfig? Config, IReadOnlyList<string> Errors, IReadOnlyList<string> Warnings)
{
    /// <summary>All errors, one per line, formatted as Talos returns them.</summary>
    public string ErrorText =>
        $"{Errors.Count} error{(Errors.Count == 1 ? "" : "s")} occurred:\n" + string.Concat(Errors.Select(error => $"\t* {error}\n"));
}
