using System.ComponentModel;
using Slipway.Core.Secrets;
using Slipway.MachineConfig.Yaml;
using YamlDotNet.RepresentationModel;

namespace Slipway.Core.Importing.Tools;

/// <summary>Creates a spec from another tool's file: talhelper's talconfig.yaml or topf's topf.yaml.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class ToolImport
{
    /// <param name="file">The file name to show in findings.</param>
    /// <param name="folder">The folder that contains the file.</param>
    /// <exception cref="BadInputException">The file is neither a talhelper nor a topf config.</exception>
    public static ImportedSpec Create(string file, string text, IToolFolder folder) => Create(file, text, folder, sops: null);

    /// <summary>Imports so that no encrypted value is written in plain text.</summary>
    internal static ImportedSpec Create(string file, string text, IToolFolder folder, SopsReader? sops)
    {
        var conversion = new ToolConversion(file, text, folder, sops);
        var isEncrypted = SopsFile.IsEncrypted(text);
        var copied = isEncrypted ? ImportEncrypted(conversion) : EncryptedValueTracer.Import(conversion);

        // Restoring a template would move its values to cluster.yaml.
        var imported = isEncrypted ? copied : PatchTemplates.Restore(copied, folder);
        return imported with { Files = imported.Files.ToDictionary(patch => patch.Key, patch => EscapeCopy(patch.Key, patch.Value)) };

        // Only the restored templates refer to variables.
        Sensitive EscapeCopy(string path, Sensitive patch) =>
            patch.Equals(copied.Files.GetValueOrDefault(path)) ? new(ImportedVariables.Escape(patch.Reveal())) : patch;
    }

    /// <summary>
    /// Converts the file twice, with its encrypted values and with a mask in their place. A patch that differs gets encrypted. The spec
    /// cannot be encrypted, so it must not differ.
    /// </summary>
    private static ImportedSpec ImportEncrypted(ToolConversion conversion)
    {
        var name = Path.GetFileName(conversion.FileName);
        if (
            TryImportMasked(conversion) is not { } masked
            || conversion.Sops?.Invoke(name, conversion.Text, []) is not { } plain
            || EncryptedValueTracer.Import(conversion with { Text = plain }) is not { } imported
            || imported.Text != masked.Text
        )
        {
            const string Hint =
                "import the running cluster. A decrypted copy of this file can be imported too, but its values then appear in plain text "
                + "in cluster.yaml and the patches";
            throw new BadInputException([
                Diagnostic.ForFile(
                    conversion.FileName,
                    "the spec needs encrypted values of this file, but a spec cannot be encrypted",
                    "plain text",
                    Hint
                ),
            ]);
        }

        var sources = imported.EncryptedSources.ToDictionary();
        foreach (var (path, _) in imported.Files.Where(file => !file.Value.Equals(masked.Files.GetValueOrDefault(file.Key))))
        {
            sources.TryAdd(path, name);
        }

        return masked with
        {
            Files = imported.Files,
            EncryptedSources = sources,
        };
    }

    private static ImportedSpec? TryImportMasked(ToolConversion conversion)
    {
        if (SopsFile.ReadDocuments(conversion.Text) is not [YamlMappingNode root])
        {
            return null;
        }

        root.Children.Remove("sops");
        foreach (var value in root.AllNodes.OfType<YamlScalarNode>().Where(SopsFile.IsCiphertext).ToList())
        {
            value.Value = "encrypted";
        }

        try
        {
            return EncryptedValueTracer.Import(conversion with { Text = YamlOutput.Write(root) });
        }
        catch (BadInputException)
        {
            return null;
        }
    }
}

/// <summary>The folder of another tool's file.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public interface IToolFolder
{
    /// <summary>Paths of the YAML files in a folder and those below, relative to the tool's file, in ordinal order.</summary>
    IReadOnlyList<string> Files(string folder);

    /// <summary>Reads a file; null if it does not exist or cannot be read.</summary>
    string? Read(string path);

    /// <summary>A variable of the environment in which the tool would run; null when it is not set.</summary>
    string? Variable(string name) => null;
}
