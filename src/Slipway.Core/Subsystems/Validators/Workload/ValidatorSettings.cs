using System.Text.Json.Nodes;
using Slipway.MachineConfig.Yaml;

namespace Slipway.Core.Validators;

/// <summary>Compares a validator's pod templates in terms of the spec's keys: image, arguments, variables, memory and secret.</summary>
internal static class ValidatorSettings
{
    public const string Document = "validator";

    public static IReadOnlyList<ConfigChange> Compare(JsonNode? live, JsonNode wanted)
    {
        var before = Read(live);
        var after = Read(wanted);
        return
        [
            .. from path in after.Keys.Union(before.Keys)
            let old = before.GetValueOrDefault(path)
            let next = after.GetValueOrDefault(path)
            where old != next
            select Change(path, Show(path, old, live), Show(path, next, wanted)),
            // Compare the remaining fields by checksum first. A direct comparison would always find differences, because the API server
            // adds defaults to a live template.
            .. HashOfRest(live) == HashOfRest(wanted) ? [] : PodDifferences.Find(live, wanted),
        ];

        static string? HashOfRest(JsonNode? template) => PodView.From(template)?.FindAnnotation(ValidatorObjects.RestChecksum);
    }

    public static ConfigChange Change(string path, string? before, string? after) =>
        new()
        {
            Kind =
                before is null ? ChangeKind.Added
                : after is null ? ChangeKind.Removed
                : ChangeKind.Changed,
            Document = Document,
            Path = Excerpt.Clean(path, 200),
            Before = before,
            After = after,
        };

    /// <summary>Returns a copy of the template without the settings that have their own key in the spec.</summary>
    public static JsonNode Rest(JsonNode template)
    {
        var rest = template.DeepClone();
        var container = PodJson.FindContainer(rest["spec"]);
        var image = container?["image"]?.ToString();
        foreach (
            var same in Items(rest["spec"]?["initContainers"])
                .Where(other => $"{other["name"]}" == ValidatorPod.DiskCheck && $"{other["image"]}" == image)
        )
        {
            same.Remove("image");
        }

        container?.Remove("image");
        container?.Remove("args");
        container?.Remove("envFrom");
        (container?["env"] as JsonArray)?.RemoveAll(variable => (variable as JsonObject)?["value"] is not null);
        if (container?["env"] is JsonArray { Count: 0 })
        {
            container.Remove("env");
        }

        Limits(container)?.Remove("memory");
        return rest;
    }

    /// <param name="template">A pod template or a pod.</param>
    public static string? FindImage(JsonNode? template) => PodJson.FindContainer(template?["spec"])?["image"]?.ToString();

    public static string? FindMemory(JsonNode? template) => Limits(PodJson.FindContainer(template?["spec"]))?["memory"]?.ToString();

    private static JsonObject? Limits(JsonObject? container) => (container?["resources"] as JsonObject)?["limits"] as JsonObject;

    private static Dictionary<string, string?> Read(JsonNode? template)
    {
        var container = PodJson.FindContainer(template?["spec"]);
        var settings = new Dictionary<string, string?> { ["image"] = FindImage(template) };
        foreach (var same in PodJson.ReadOptions(template?["spec"]).GroupBy(option => option.Name))
        {
            settings[$"arguments.{same.Key}"] = same.SelectMany(option => option.Values).ToList() is [_, ..] values
                ? string.Join(' ', values)
                : "given";
        }

        foreach (var variable in Items(container?["env"]).Where(variable => variable["valueFrom"] is null))
        {
            settings[$"variables.{variable["name"]}"] = $"{variable["value"]}";
        }

        settings["variablesFrom"] = SecretNames(container?["envFrom"], "secretRef", "name");
        settings["secret"] = SecretNames(template?["spec"]?["volumes"], "secret", "secretName");
        settings["memory"] = FindMemory(template) is { } memory ? ValidatorMemory.Canonical(memory) : null;
        return settings;
    }

    private static IEnumerable<JsonObject> Items(JsonNode? list) => (list as JsonArray ?? []).OfType<JsonObject>();

    private static string? SecretNames(JsonNode? list, string source, string key) =>
        Items(list).Select(item => (item[source] as JsonObject)?[key]).OfType<JsonNode>().ToList() is [_, ..] names
            ? string.Join(", ", names)
            : null;

    private static string? Show(string path, string? value, JsonNode? template)
    {
        if (value is null)
        {
            return null;
        }

        var variables = Items(PodJson.FindContainer(template?["spec"])?["env"])
            .Select(one => KeyValuePair.Create($"{one["name"]}", $"{one["value"]}"));
        var isSecret = path.Split('.', 2) switch
        {
            ["variables", var name] => ValidatorSecrets.IsInVariable(name, value),
            ["arguments", var name] => PodJson
                .ReadOptions(template?["spec"])
                .Any(option => option.Name == name && ValidatorSecrets.IsInOption(option, variables)),
            _ => false,
        };
        // The output masks a secret variable only if it is whole, so the value is not shortened.
        return isSecret ? Sensitive.Mask : Excerpt.Clean(value, value.Length);
    }
}
