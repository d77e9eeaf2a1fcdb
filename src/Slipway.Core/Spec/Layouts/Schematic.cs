using System.Security.Cryptography;
using System.Text;

namespace Slipway.Core.Installers;

/// <summary>
/// Customizations that an image factory adds to a Talos image. Its id is the SHA-256 of its canonical YAML
/// (siderolabs/image-factory: pkg/schematic/schematic.go), so it is the same wherever it is computed.
/// </summary>
public sealed record Schematic
{
    public static Schematic Empty { get; } = new();

    /// <summary>The kernel arguments in command-line order. They contain no quotes, spaces or '#'.</summary>
    public IReadOnlyList<string> KernelArguments { get; init; } = [];

    /// <summary>The extensions, as <c>vendor/name</c>. Their order affects the id, so Slipway sorts the lists that it creates.</summary>
    public IReadOnlyList<string> Extensions { get; init; } = [];

    public bool IsEmpty => KernelArguments.Count + Extensions.Count == 0;

    /// <summary>Returns the canonical YAML as Go's encoder writes it, with four-space indents and without empty sections.</summary>
    public string ToYaml()
    {
        if (IsEmpty)
        {
            return "customization: {}\n";
        }

        var yaml = new StringBuilder("customization:\n");
        if (KernelArguments.Count > 0)
        {
            yaml.Append("    extraKernelArgs:\n");
            yaml.AppendJoin("", KernelArguments.Select(argument => $"        - {argument}\n"));
        }

        if (Extensions.Count > 0)
        {
            yaml.Append("    systemExtensions:\n        officialExtensions:\n");
            yaml.AppendJoin("", Extensions.Select(extension => $"            - {extension}\n"));
        }

        return yaml.ToString();
    }

    /// <summary>The schematic's id: the SHA-256 of its canonical YAML, as 64 hexadecimal digits.</summary>
    public string Id => ComputeId(ToYaml());

    internal static string ComputeId(string yaml) => Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(yaml)));
}
