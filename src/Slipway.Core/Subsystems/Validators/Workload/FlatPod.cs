using System.Text.Json.Nodes;
using Slipway.MachineConfig.Yaml;

namespace Slipway.Core.Validators;

/// <summary>A pod template flattened into values by dotted path, for <see cref="PodDifferences"/>.</summary>
internal sealed class FlatPod
{
    public const string Root = "pod";

    public FlatPod(JsonNode? template)
    {
        var rest = template is null ? null : ValidatorSettings.Rest(template);
        Add($"{Root}.metadata", "metadata", rest.Field("metadata"), isShown: null);
        Add(Root, "spec", rest.Field("spec"), isShown: null);
    }

    public Dictionary<string, Field> Fields { get; } = [];

    /// <summary>Slipway's own scripts, which are compared but not shown.</summary>
    public List<string> Scripts { get; } = [];

    /// <param name="isShown">True inside a field that is safe to show, false inside a secret field, and null if neither is known.</param>
    private void Add(string path, string key, JsonNode? node, bool? isShown)
    {
        isShown ??= ValidatorSecrets.ShowsField(key);
        switch (node)
        {
            case JsonObject { Count: 0 } when key == "emptyDir":
                Fields[path] = new("{}", IsShown: true);
                break;
            case JsonObject map:
                foreach (var (name, value) in map)
                {
                    Add($"{path}.{name}", name, value, isShown);
                }

                break;
            case JsonArray list:
                AddList(path, key, list, isShown);
                break;
            case JsonValue scalar when !IsRedundant(path, key):
                Fields[path] = new($"{scalar}", isShown ?? !scalar.TryGetValue<string>(out _));
                break;
        }
    }

    private void AddList(string path, string key, JsonArray list, bool? isShown)
    {
        if (key == "tolerations")
        {
            AddTolerations(path, list);
        }
        else if (path == $"{Root}.initContainers.{ValidatorPod.DiskCheck}.command")
        {
            // Keep only the script. Its arguments just list the volumes, which are compared separately.
            Scripts.Add($"{list.ElementAtOrDefault(2)}");
        }
        else if (key == "command" && IsOwnScript(list))
        {
            Scripts.Add($"{list[2]}");
            Fields[path] = new(string.Join(' ', list.Skip(3)).TrimEnd(), IsShown: true);
        }
        else if (list.All(item => item is JsonObject))
        {
            AddItemsByName(path, key, list, isShown);
        }
        else
        {
            Fields[path] = new(string.Join(' ', list), isShown == true);
        }
    }

    private void AddTolerations(string path, JsonArray tolerations)
    {
        foreach (var group in tolerations.GroupBy(toleration => toleration.FieldText("key")))
        {
            Fields[$"{path}.{group.Key}".TrimEnd('.')] = new(string.Join(", ", group.Select(DescribeToleration)), IsShown: true);
        }
    }

    /// <summary>Moves each item's name into its path. An item without a name gets its index.</summary>
    private void AddItemsByName(string path, string key, JsonArray items, bool? isShown)
    {
        foreach (var (index, item) in items.Index())
        {
            var copy = item!.DeepClone().AsObject();
            var name = copy[key == "volumeMounts" ? "mountPath" : "name"];
            if (name is not null && copy.Count > 1)
            {
                copy.Remove(name.GetPropertyName());
            }

            Add(name is null ? $"{path}[{index}]" : $"{path}.{name}", key, copy, isShown);
        }
    }

    /// <summary>
    /// True for fields that the comparison skips: checksums are derived, Secret volumes are reported separately, and serviceAccount mirrors
    /// serviceAccountName.
    /// </summary>
    private static bool IsRedundant(string path, string key) =>
        ValidatorObjects.IsChecksum(key) || key == "serviceAccount" || path.EndsWith(".secret.secretName", StringComparison.Ordinal);

    private static bool IsOwnScript(JsonArray words) =>
        words.Select(word => $"{word}").ToList() is ["sh" or "bash", "-c", _, "start" or "ready", ..];

    private static string DescribeToleration(JsonNode? toleration) =>
        $"{toleration.Field("value") ?? "any value"}:{toleration.Field("effect") ?? "any effect"}"
        + (toleration.Field("tolerationSeconds") is { } seconds ? $" for {seconds} s" : "");

    internal sealed record Field(string Text, bool IsShown)
    {
        public string Shown => IsShown && !ValidatorSecrets.IsInText(Text) ? Excerpt.Clean(Text, 300) : Sensitive.Mask;
    }
}
