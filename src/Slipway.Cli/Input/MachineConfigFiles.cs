using Slipway.Cli.Commands;
using Slipway.MachineConfig.Diagnostics;
using Slipway.MachineConfig.Documents;
using Slipway.MachineConfig.Yaml;
using YamlDotNet.RepresentationModel;

namespace Slipway.Cli.Input;

/// <summary>Reads machine configs, either plain or wrapped in the output of 'talosctl get machineconfig'.</summary>
internal static class MachineConfigFiles
{
    private const string ResourceType = "MachineConfigs.config.talos.dev";

    /// <summary>The machine config version, which is also the ID of the resource that holds the active config.</summary>
    private const string V1Alpha1 = "v1alpha1";

    /// <exception cref="BadInputException">The file cannot be read, or has the configs of several nodes.</exception>
    public static async Task<string> ReadAsync(CommandContext context, string name, CancellationToken cancellationToken)
    {
        var text = await TextFiles.ReadAsync(context, name, cancellationToken);
        var documents = text.Contains(ResourceType, StringComparison.Ordinal) ? Load(text) : [];
        if (!documents.Exists(IsResource))
        {
            return text;
        }

        // Talos also lists the config on its disk, as 'persistent'.
        var active = documents.Count == 1 ? documents : documents.FindAll(one => !IsResource(one) || Metadata(one, "id") == V1Alpha1);
        if (active is not [var only] || only.Find("spec") is not { } config)
        {
            throw TextFiles.Bad(
                name,
                "this output of 'talosctl get' does not hold exactly one machine config",
                "the config of one node",
                "talosctl -n NODE get machineconfig v1alpha1 -o yaml"
            );
        }

        context.Output.Note($"{name}: reading the machine config from the 'spec' field; line numbers are relative to that field");
        return config.Text() ?? YamlOutput.Write(config);
    }

    public static bool IsConfig(string text)
    {
        if (!text.Contains(V1Alpha1, StringComparison.Ordinal))
        {
            return false;
        }

        var documents = Load(text);
        var isSpec = documents.Exists(one => one.Find("nodes") is not null);
        return !isSpec && documents.Exists(one => IsResource(one) || (one.Find("version") ?? one.Find("apiVersion")).Text() == V1Alpha1);
    }

    public static string SuggestValidation(string file, string? talos = null) =>
        $"did you mean 'slipway config validate {ShellText.Quote(file)} --talos-version {talos ?? $"{VersionOption.DefaultTalos}"}'?";

    private static List<YamlMappingNode> Load(string text) =>
        // With -o json, talosctl prints concatenated objects, so insert document separators.
        [.. YamlText.Load("", text.Replace("\n}\n{", "\n}\n---\n{", StringComparison.Ordinal), []).OfType<YamlMappingNode>()];

    private static bool IsResource(YamlMappingNode document) => Metadata(document, "type") == ResourceType;

    private static string? Metadata(YamlMappingNode document, string key) =>
        (document.Find("metadata") as YamlMappingNode)?.Find(key).Text();
}
