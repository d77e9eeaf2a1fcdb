using System.Text.Json;
using System.Text.Json.Nodes;

namespace Slipway.Core.Policies;

/// <summary>Checks a label selector of a policy.</summary>
internal static class SelectorChecks
{
    private static readonly string[] s_operators = ["In", "NotIn", "Exists", "DoesNotExist"];

    public static void Check(string path, JsonNode? node, PolicyFindings findings)
    {
        if (node is not JsonObject selector)
        {
            return;
        }

        foreach (var (key, _) in selector.Where(field => field.Key is not ("matchLabels" or "matchExpressions")))
        {
            findings.Error(
                $"{path}.{key}",
                "unknown field: the API server would remove it, and an empty selector selects everything",
                "matchLabels or matchExpressions"
            );
        }

        foreach (var (key, value) in selector["matchLabels"] as JsonObject ?? [])
        {
            if (value is not null && value.GetValueKind() != JsonValueKind.String)
            {
                findings.Error($"{path}.matchLabels.{key}", value.ToJsonString(), "text", "add quotes");
            }
        }

        foreach (var (expression, index) in PolicyRules.Items(selector["matchExpressions"]))
        {
            var at = $"{path}.matchExpressions[{index}]";
            var word = $"{expression["operator"]}";
            if (!s_operators.Contains(word))
            {
                findings.Error(
                    $"{at}.operator",
                    $"'{word}'",
                    $"one of {string.Join(", ", s_operators)}",
                    DidYouMean.Hint(word, s_operators)
                );
            }
            else if ((word is "In" or "NotIn") != (expression["values"] is JsonArray { Count: > 0 }))
            {
                findings.Error(
                    $"{at}.values",
                    $"the values do not fit the operator {word}",
                    "values for In and NotIn, and none for the others"
                );
            }
        }
    }
}
