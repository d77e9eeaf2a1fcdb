using System.ComponentModel;
using Slipway.Core.Secrets;
using Slipway.MachineConfig.Yaml;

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
        if (SopsFile.IsEncrypted(text))
        {
            const string Hint = "import the running cluster, or a decrypted copy of this file that you delete afterwards";
            throw new BadInputException([
                Diagnostic.ForFile(file, "the file is encrypted, but a spec cannot be encrypted", "plain text", Hint),
            ]);
        }

        return PatchTemplates.Restore(EncryptedValueTracer.Import(new ToolConversion(file, text, folder, sops)), folder);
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
