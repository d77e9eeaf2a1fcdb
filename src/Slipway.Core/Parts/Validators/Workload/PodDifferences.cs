using System.Text.Json.Nodes;
using Slipway.MachineConfig.Yaml;

namespace Slipway.Core.Validators;

/// <summary>Compares two pod templates field by field, in the parts that <see cref="ValidatorSettings"/> has no word for.</summary>
internal static class PodDifferences
{
    private const string Root = "pod";

    private const string Limits = $"{Root}.containers.{ValidatorObjects.Container}.resources.limits.";

    /// <summary>The API server fills these in or leaves them out (Kubernetes: pkg/apis/core/v1/defaults.go).</summary>
    private static readonly HashSet<string> s_defaults = Split(
        "imagePullPolicy=IfNotPresent terminationMessagePath=/dev/termination-log terminationMessagePolicy=File restartPolicy=Always "
            + "schedulerName=default-scheduler defaultMode=420 protocol=TCP scheme=HTTP apiVersion=v1 timeoutSeconds=1 periodSeconds=10 "
            + "successThreshold=1 failureThreshold=3 initialDelaySeconds=0 readOnly=false divisor=0 type="
    );

    /// <returns>At least one change: the caller knows from their checksums that the templates differ.</returns>
    public static IReadOnlyList<ConfigChange> Find(JsonNode? live, JsonNode wanted)
    {
        var before = Read(live);
        var after = Read(wanted);
        List<ConfigChange> changes =
        [
            .. from path in after.Fields.Keys.Union(before.Fields.Keys)
            let old = before.Fields.GetValueOrDefault(path)
            let next = after.Fields.GetValueOrDefault(path)
            where Differs(path, old, next)
            select ValidatorSettings.Change(Rename(path), old?.Shown, next?.Shown),
        ];
        var hasOtherScripts = !before.Scripts.SequenceEqual(after.Scripts);
        if (hasOtherScripts || changes.Count == 0)
        {
            var note = hasOtherScripts ? "other scripts of Slipway's" : "only an order, a default or a removed label differs";
            changes.Add(ValidatorSettings.Change(Root, null, null) with { Kind = ChangeKind.Changed, Note = note });
        }

        return changes;
    }

    private static bool Differs(string path, Field? old, Field? next) =>
        (old, next) switch
        {
            // An update keeps the labels and annotations that it does not name.
            (_, null) when path.StartsWith($"{Root}.metadata.", StringComparison.Ordinal) => false,
            (null, _) or (_, null) => !s_defaults.Contains($"{path.Split('.')[^1]}={(old ?? next)!.Text}"),
            // The API server stores 2048Mi as 2Gi.
            _ when path.Contains(".resources.", StringComparison.Ordinal) || path.EndsWith(".sizeLimit", StringComparison.Ordinal) =>
                PodResources.Parse(old.Text) != PodResources.Parse(next.Text),
            _ => old.Text != next.Text,
        };

    private static string Rename(string path) =>
        path == Limits + PodResources.Cpu ? "cpus" : path.Replace(Limits, "", StringComparison.Ordinal);

    private static (Dictionary<string, Field> Fields, List<string> Scripts) Read(JsonNode? template)
    {
        var fields = new Dictionary<string, Field>();
        var scripts = new List<string>();
        var rest = template is null ? null : ValidatorSettings.Rest(template);
        Add($"{Root}.metadata", "metadata", rest.Field("metadata"), null);
        Add(Root, "spec", rest.Field("spec"), null);
        return (fields, scripts);

        void Add(string path, string key, JsonNode? node, bool? isShown)
        {
            isShown ??= ValidatorSecrets.ShowsField(key);
            switch (node)
            {
                case null:
                case JsonValue when IsToldElsewhere(path, key):
                    break;
                case JsonObject { Count: 0 } when key == "emptyDir":
                    fields[path] = new("{}", IsShown: true);
                    break;
                case JsonObject map:
                    foreach (var (name, value) in map)
                    {
                        Add($"{path}.{name}", name, value, isShown);
                    }

                    break;
                case JsonArray list when key == "tolerations":
                    foreach (var same in list.GroupBy(one => one.FieldText("key")))
                    {
                        fields[$"{path}.{same.Key}".TrimEnd('.')] = new(string.Join(", ", same.Select(DescribeToleration)), IsShown: true);
                    }

                    break;
                // Its arguments repeat the volumes.
                case JsonArray words when path == $"{Root}.initContainers.{ValidatorPod.DiskCheck}.command":
                    scripts.Add($"{words.ElementAtOrDefault(2)}");
                    break;
                case JsonArray words when key == "command" && IsOwnScript(words):
                    scripts.Add($"{words[2]}");
                    fields[path] = new(string.Join(' ', words.Skip(3)).TrimEnd(), IsShown: true);
                    break;
                case JsonArray list when list.All(item => item is JsonObject):
                    foreach (var (index, item) in list.Index())
                    {
                        var copy = item!.DeepClone().AsObject();
                        var name = copy[key == "volumeMounts" ? "mountPath" : "name"];
                        if (name is not null && copy.Count > 1)
                        {
                            copy.Remove(name.GetPropertyName());
                        }

                        Add(name is null ? $"{path}[{index}]" : $"{path}.{name}", key, copy, isShown);
                    }

                    break;
                case JsonArray list:
                    fields[path] = new(string.Join(' ', list), isShown == true);
                    break;
                default:
                    fields[path] = new($"{node}", isShown ?? !node.AsValue().TryGetValue<string>(out _));
                    break;
            }
        }
    }

    /// <summary>Checksums say nothing, the Secrets of volumes have a word of their own, and the API server repeats the account.</summary>
    private static bool IsToldElsewhere(string path, string key) =>
        ValidatorObjects.IsChecksum(key) || key == "serviceAccount" || path.EndsWith(".secret.secretName", StringComparison.Ordinal);

    private static bool IsOwnScript(JsonArray words) =>
        words.Select(word => $"{word}").ToList() is ["sh" or "bash", "-c", _, "start" or "ready", ..];

    private static string DescribeToleration(JsonNode? toleration) =>
        $"{toleration.Field("value") ?? "any value"}:{toleration.Field("effect") ?? "any effect"}"
        + (toleration.Field("tolerationSeconds") is { } seconds ? $" for {seconds} s" : "");

    private static HashSet<string> Split(string words) => [.. words.Split(' ')];

    private sealed record Field(string Text, bool IsShown)
    {
        public string Shown => IsShown && !ValidatorSecrets.IsInText(Text) ? Excerpt.Clean(Text, 300) : Sensitive.Mask;
    }
}
