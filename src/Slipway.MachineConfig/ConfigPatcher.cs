using Slipway.MachineConfig.Diagnostics;
using Slipway.MachineConfig.Documents;
using Slipway.MachineConfig.Patching;
using Slipway.MachineConfig.Versions;
using Slipway.MachineConfig.Yaml;
using YamlDotNet.RepresentationModel;

namespace Slipway.MachineConfig;

/// <summary>
/// Patches machine configs as Talos does (pkg/machinery/config/configpatcher). Strategic merge patches apply per document; RFC 6902 patches
/// apply only to single-document configs. A config or patch that Talos cannot decode is an error. Key order and quotes are preserved, but
/// comments are not. Patches append to lists, so they are not idempotent.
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
    /// Applies the patches in order. Each finding names the patch, or <paramref name="file"/> if the error is in the config itself.
    /// </summary>
    /// <param name="file">The config's name in findings.</param>
    /// <param name="talos">The target Talos version; null for the newest known version. Fields from a newer version cause warnings.</param>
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

    /// <summary>Returns the patched documents, which are unusable if the findings contain an error.</summary>
    /// <param name="sources">
    /// Receives the source location of every value in a user's patch. Also tracks the documents that several nodes share, which are copied
    /// before they are patched.
    /// </param>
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
    /// Calls <see cref="Apply(string, string, IReadOnlyList{PatchSource}, ReleaseVersion?)"/>, then removes duplicates from lists that
    /// represent sets. Applying a patch twice therefore does not make those lists grow.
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

    /// <summary>
    /// Prepares a config for a JSON patch by copying its only document if other nodes share it. A multi-document config needs no copy,
    /// because JSON patches do not apply to it.
    /// </summary>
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

        // The JSON reader accepts characters that the YAML reader rejects, which would make the result unreadable.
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

/// <summary>A machine config that was patched, generated or rendered, or the findings that explain why that failed.</summary>
/// <param name="Config">Multi-document YAML; null when <paramref name="Findings"/> has an error.</param>
public sealed record ConfigResult(Sensitive? Config, IReadOnlyList<Diagnostic> Findings)
{
    public bool HasErrors => Findings.Any(finding => finding.Severity == Severity.Error);
}
