using Slipway.MachineConfig.Comparing;
using Slipway.MachineConfig.Diagnostics;
using Slipway.MachineConfig.Documents;
using Slipway.MachineConfig.Yaml;
using YamlDotNet.RepresentationModel;

namespace Slipway.MachineConfig;

/// <summary>Masks secrets, so that a config can be printed.</summary>
/// <example>
/// Prints a config without its tokens and keys:
/// <code>
/// Console.Write(ConfigRedactor.Redact(File.ReadAllText("worker.yaml"))); // ***
/// </code>
/// </example>
public static class ConfigRedactor
{
    /// <summary>
    /// Returns the config with <c>***</c> in place of every value that is not known to be safe. Order and quotes are preserved, but
    /// comments are not.
    /// </summary>
    /// <exception cref="BadInputException">The text is not a machine config, so its secrets cannot be identified.</exception>
    public static string Redact(string config) =>
        MachineConfigText.Write(
            MachineConfigText
                .ParseOrThrow("config", config)
                .Select(document =>
                    document with
                    {
                        Root = (YamlMappingNode)FieldRedactionRule.Document(document.Kind).Mask(document.Root),
                    }
                )
        );

    /// <summary>Masks other YAML, such as chart values, by the same rule as a machine config.</summary>
    public static string RedactOther(string yaml) =>
        YamlText.Load("values", yaml, new List<Diagnostic>()) is [YamlMappingNode root]
            ? ConfigWriter.Write((YamlMappingNode)FieldRedactionRule.Untyped.Mask(root))
            : $"{Sensitive.Mask}\n";

    /// <summary>Masks the secrets in a message of another program: keys in URLs, private keys and <c>TOKEN=value</c>.</summary>
    public static string RedactMessage(string text) => SecretText.Mask(text);
}
