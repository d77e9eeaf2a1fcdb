using System.Text.Json.Nodes;
using Slipway.Core.Cilium;
using Slipway.MachineConfig;

namespace Slipway.Cli.Output;

/// <summary>Kubernetes objects as YAML documents in one text.</summary>
internal static class ManifestText
{
    private const string Separator = "\n---\n";

    /// <summary>Formats the objects as YAML documents, each preceded by its comment.</summary>
    public static string Write(IEnumerable<(string Comment, JsonObject Content)> objects) =>
        string.Join("---\n", objects.Select(item => $"# {item.Comment}\n{CiliumValues.ToYaml(item.Content)}"));

    /// <summary>Masks the data of Secrets, and leaves all other documents unchanged.</summary>
    public static string MaskSecrets(string manifests) =>
        string.Join(
            Separator,
            manifests
                .ReplaceLineEndings("\n")
                .Split(Separator)
                .Select(document =>
                    document.Split('\n').Contains("kind: Secret") ? ConfigRedactor.RedactOther(document).TrimEnd('\n') : document
                )
        );
}
