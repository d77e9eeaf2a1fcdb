using Slipway.MachineConfig.Formats;
using Slipway.MachineConfig.Yaml;

namespace Slipway.Core.Spec.Formats;

/// <summary>Text formats for a profile's settings, such as CPUs and kernel arguments.</summary>
internal static class LayoutFormats
{
    public static TextFormat Cpus { get; } =
        new("a list of CPUs", "numbers and ranges such as 0-3,8", "^[0-9]{1,4}(-[0-9]{1,4})?(,[0-9]{1,4}(-[0-9]{1,4})?)*$", "0-3")
        {
            Accepts = text => CpuSet.TryParse(text, out _),
            Hint = text => CpusHint(text) ?? "write the lower number of a range first; numbers must be below 8192",
            ListHint = parts => CpusHint(string.Join(',', parts)),
        };

    /// <summary>
    /// One word of the kernel command line. Quotes, '#' and a trailing ':' are rejected, because the image factory's handling of them is
    /// unpredictable. A leading '-' is rejected, because it would delete an argument.
    /// </summary>
    public static TextFormat KernelArgument { get; } =
        new(
            "a kernel argument",
            "name or name=value without spaces and quotes",
            "^[A-Za-z][A-Za-z0-9_.-]{0,63}(=[A-Za-z0-9_.,:/@+=%-]{0,254}[A-Za-z0-9_.,/@+=%-])?$",
            "iommu.passthrough=1"
        )
        {
            Accepts = text => !YamlScalars.IsKeyword(text),
            Hint = text =>
                text.StartsWith('-') ? "Talos' own arguments cannot be removed"
                : text.Contains(' ', StringComparison.Ordinal) ? "use one list entry for each argument"
                : null,
        };

    /// <summary>
    /// The name of a kernel argument. A leading '-' is allowed, because a schematic uses it to delete one of Talos' arguments.
    /// </summary>
    public static TextFormat KernelArgumentName { get; } =
        new("the name of a kernel argument", "a name without a value, such as net.ifnames", "^[A-Za-z0-9_.-]{1,64}$", "net.ifnames");

    /// <summary>
    /// The name of an offload. Any well-formed name is accepted, because a newer kernel may have offloads that <see cref="Offloads"/> does
    /// not know.
    /// </summary>
    public static TextFormat Feature { get; } =
        new("an offload", "a name of 'ethtool -k' such as rx-gro-hw", "^[a-z][a-z0-9_-]{1,63}$", "rx-gro-hw");

    /// <summary>A path in an image factory's catalogue of official extensions.</summary>
    public static TextFormat Extension { get; } =
        new(
            "a system extension",
            "vendor/name such as siderolabs/nvme-cli",
            "^[a-z0-9][a-z0-9-]*/[a-z0-9][a-z0-9._-]*$",
            "siderolabs/nvme-cli"
        );

    /// <summary>An extension's name as a node reports it, without the vendor.</summary>
    public static TextFormat ExtensionName { get; } =
        new("the name of an extension", "the name shown by the node, such as nvme-cli", "^[a-z0-9][a-z0-9._-]*$", "nvme-cli");

    /// <summary>The host of an image factory, with an optional port.</summary>
    public static TextFormat Factory { get; } =
        new(
            "an image factory",
            "a host such as factory.talos.dev, without a scheme",
            @"^[a-z0-9][a-z0-9.-]*(:[0-9]{1,5})?$",
            "factory.talos.dev"
        )
        {
            Hint = text => text.Contains("://", StringComparison.Ordinal) ? "without a scheme" : null,
        };

    /// <summary>Suggests a valid CPU list. A list with a comma is quoted, because a comma ends the value in a YAML flow mapping.</summary>
    private static string? CpusHint(string text)
    {
        var withoutSpaces = text.Replace(" ", "", StringComparison.Ordinal);
        if (!CpuSet.TryParse(withoutSpaces, out var cpus) || cpus.ToString() is not { Length: > 0 } list)
        {
            return null;
        }

        return list.Contains(',', StringComparison.Ordinal) ? $"write {YamlOutput.Quote(list)}" : $"write {list}";
    }
}
