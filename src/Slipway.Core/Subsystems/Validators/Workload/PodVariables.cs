using System.Text.Json.Nodes;
using System.Text.RegularExpressions;

namespace Slipway.Core.Validators;

/// <summary>
/// Handles variable references in a container's args and env. The kubelet expands <c>$(NAME)</c>, and reads <c>$$</c> as one dollar sign.
/// </summary>
internal static partial class PodVariables
{
    public static string Refer(string name) => $"$({name})";

    /// <summary>Escapes text so that the kubelet expands only the named variables.</summary>
    public static string Escape(string text, params IEnumerable<string> expanded) =>
        expanded.Aggregate(text.Replace("$", "$$", StringComparison.Ordinal), (escaped, name) =>
            escaped.Replace($"${Refer(name)}", Refer(name), StringComparison.Ordinal)
        );

    public static string Unescape(string text) => text.Replace("$$", "$", StringComparison.Ordinal);

    /// <summary>Lists the variables in a container's arguments that only its <c>envFrom</c> can set.</summary>
    public static IEnumerable<string> ListNeededKeys(JsonNode? container) =>
        container
            .FieldItems("args")
            .SelectMany(argument => References().Matches($"{argument}"))
            .Where(match => match.Groups[1].Success)
            .Select(match => match.Groups[1].Value)
            .Except(container.FieldItems("env").Select(variable => variable.FieldText("name")));

    [GeneratedRegex(@"\$\$|\$\((\w+)\)")]
    private static partial Regex References();
}
