using Slipway.MachineConfig.Diagnostics;
using Slipway.MachineConfig.Documents;
using Slipway.MachineConfig.Patching;
using Slipway.MachineConfig.Versions;
using Slipway.MachineConfig.Yaml;
using YamlDotNet.RepresentationModel;

namespace Slipway.MachineConfig;

/// <summary>
/// Patches machine configs as Talos does (pkg/machinery/config/configpatcher): strategic merge patches document by document,
/// RFC 6902 patches on configs of one document. Input that Talos cannot decode is an error, in the config as in the patches. Key order and
/// quotes survive, comments do not. Note that lists grow: a patch applied twice is not the same as once.
/// </summary>
/// <example>
/// Adds a kernel setting to a config:
/// <code>
/// var patch = new PatchSource("swappiness", "machine: {sysctls: {vm.swappiness: '7'}}");
/// var result = ConfigPatcher.Apply("worker.yaml", File.ReadAllText("worker.yaml"), [patch]);
/// foreach (var finding in result.Findings) Console.Error.WriteLine(finding);
/// Console.Write(result.Config?.Reveal()); // vm.swappiness: '7'
/// </code>
/// </example>
public static class ConfigPatcher
{
    /// <summary>
    /// Applies the patches in their order. Findings name the patch, or <paramref name="file"/> where the config itself is wrong.
    /// </summary>
    /// <param name="file">The config's name in findings.</param>
    /// <param name="talos">The Talos that the config is for; null for the newest that is known. Fields of a newer one draw
    /// warnings.</param>
    public static ConfigResult Apply(string file, string config, IReadOnlyList<PatchSource> patches, ReleaseVersion? talos = null)
    {
        var findings = new List<Diagnostic>();
        var documents = Apply(
            new ReadConfig(new PatchSource(file, config)),
            patches,
            talos ?? PatchCheck.Newest,
            new SourceMap(),
            findings
        );
        return new ConfigResult(HasErrors(findings) ? null : new Sensitive(MachineConfigText.Write(documents)), findings);
    }

    /// <summary>The patched documents; of no use when there is an error among the findings.</summary>
    /// <param name="sources">Gets the place of every value that a user wrote in a patch. When it knows the config as shared, that stays as
    /// it is.</param>
    internal static IReadOnlyList<ConfigDocument> Apply(
        ReadConfig config,
        IReadOnlyList<PatchSource> patches,
        ReleaseVersion talos,
        SourceMap sources,
        List<Diagnostic> findings
    )
    {
        var documents = config.Documents.ToList();
        findings.AddRange(config.Findings);
        if (patches.Count > 0)
        {
            findings.AddRange(config.Check(talos));
        }

        foreach (var patch in patches)
        {
            if (HasErrors(findings))
            {
                break;
            }

            Apply(documents, patch, talos, sources, findings);
        }

        return documents;
    }

    /// <summary>
    /// As <see cref="Apply(string, string, IReadOnlyList{PatchSource}, ReleaseVersion?)"/>, and then takes out of lists that are sets by
    /// their nature what stands in them a second time: where Talos' patches make lists grow, the same patch twice is the patch once.
    /// </summary>
    public static ConfigResult ApplyOnce(string file, string config, IReadOnlyList<PatchSource> patches, ReleaseVersion? talos = null)
    {
        var result = Apply(file, config, patches, talos);
        if (result.Config is null)
        {
            return result;
        }

        var documents = MachineConfigText.Parse(file, result.Config.Reveal(), new List<Diagnostic>());
        ListDuplicates.Remove(documents);
        return result with { Config = new Sensitive(MachineConfigText.Write(documents)) };
    }

    private static bool HasErrors(List<Diagnostic> findings) => findings.Exists(finding => finding.Severity == Severity.Error);

    /// <summary>JSON patches go to configs of one document, and refuse any other.</summary>
    private static List<ConfigDocument> Owned(List<ConfigDocument> documents, SourceMap sources)
    {
        if (documents is [var only])
        {
            sources.Own(documents, only);
        }

        return documents;
    }

    private static void Apply(
        List<ConfigDocument> documents,
        PatchSource patch,
        ReleaseVersion talos,
        SourceMap sources,
        List<Diagnostic> findings
    )
    {
        if (
            patch.Read?.Documents(talos) is { Count: > 0 } read
            && !read.Any(document => documents.Exists(other => other.Identity == document.Identity))
        )
        {
            sources.Share(read);
            documents.AddRange(read);
            return;
        }

        // A JSON reader would take what a YAML reader refuses, and the result could not be read back.
        if (YamlCharacters.FirstProblem(patch.Name, patch.Text, YamlLimits.Default) is { } problem)
        {
            findings.Add(problem);
            return;
        }

        var told = new PatchFindings(patch.Name, findings);
        if (JsonPatchReader.FromJson(patch.Text) is { } json)
        {
            JsonPatch.Apply(Owned(documents, sources), json, told);
            return;
        }

        var roots = MachineConfigText.Roots(patch.Name, patch.Text, findings);
        if (roots is [YamlSequenceNode list])
        {
            sources.Add(patch, list);
            JsonPatch.Apply(Owned(documents, sources), list, told);
            return;
        }

        foreach (var root in roots.Where(root => root is not YamlMappingNode))
        {
            told.Error(root, "", $"a patch is {root.FormName()}", "documents to merge, or one list of JSON patch operations");
        }

        if (!told.HasErrors)
        {
            new StrategicPatch(patch, talos, sources, told).Apply(documents, [.. roots.Cast<YamlMappingNode>()]);
        }
    }
}

/// <summary>A machine config that was patched, generated or rendered, or the findings that tell why there is none.</summary>
/// <param name="Config">Multi-document YAML; null when <paramref name="Findings"/> has an error.</param>
public sealed record ConfigResult(Sensitive? Config, IReadOnlyList<Diagnostic> Findings)
{
    public bool HasErrors => Findings.Any(finding => finding.Severity == Severity.Error);
}
