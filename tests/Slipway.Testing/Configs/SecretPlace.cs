using System.Text.RegularExpressions;
using Slipway.MachineConfig.Schema;

namespace Slipway.Testing.Configs;

/// <summary>A config that holds a secret in one place of Talos' schema.</summary>
/// <param name="Path">The document's kind and the field's path.</param>
internal sealed partial record SecretPlace(string Path, string Config)
{
    private const string Mark = "PLANTED";

    /// <summary>Every place that people put secrets into, for every kind of document.</summary>
    /// <param name="secret">The secret of a place, by the place's number.</param>
    public static IEnumerable<SecretPlace> All(Func<int, string> secret) =>
        TalosTypes
            .Talos.Kinds.SelectMany(kind =>
                Below(TalosTypes.Talos.OfKind(kind)!, []).Select(place => (Kind: kind, place.Path, place.Value))
            )
            .Where(place => FreeText().IsMatch($"{place.Kind}.{string.Join('.', place.Path)}"))
            .Select((place, number) => Create(place.Kind, place.Path, place.Value.Replace(Mark, secret(number), StringComparison.Ordinal)));

    private static IEnumerable<(IReadOnlyList<string> Path, string Value)> Below(MergeStruct type, IReadOnlyList<string> path) =>
        path.Count > 9
            ? []
            : type
                .Fields.Where(field => path.Count > 0 || field.Key is not ("apiVersion" or "kind"))
                .SelectMany(field => Below(field.Value, [.. path, field.Key]));

    private static IEnumerable<(IReadOnlyList<string> Path, string Value)> Below(MergeType type, IReadOnlyList<string> path) =>
        type.Form switch
        {
            // Text in the place of a whole map or list is a mistake that is shown, too.
            MergeForm.Struct => Below(type.Struct!, path).Prepend((path, Mark)),
            MergeForm.List or MergeForm.KeyedMerge or MergeForm.KeyedSwap => Below(type.Of, [.. path, "-"]).Prepend((path, Mark)),
            MergeForm.Map => Below(type.Of, [.. path, "any"]).Prepend((path, Mark)),
            MergeForm.Text => [(path, Mark)],
            MergeForm.Url => [(path, $"\"https://u:{Mark}@h.example/{Mark}?a={Mark}#{Mark}\"")],
            MergeForm.Any => [(path, $"{{text: {Mark}, list: [{Mark}, {{name: a, value: {Mark}}}]}}")],
            MergeForm.Arguments => [(path, $"{{flag: {Mark}, flags: [{Mark}]}}")],
            MergeForm.Pem => [(path, $"{{crt: a, key: {Mark}}}"), (path, Mark)],
            _ => [],
        };

    private static SecretPlace Create(string kind, IReadOnlyList<string> path, string value)
    {
        var text = path.Reverse().Aggregate(value, (inner, key) => key == "-" ? $"[{inner}]" : $"{{{key}: {inner}}}");
        return new SecretPlace(
            $"{kind}.{string.Join('.', path)}",
            kind == "v1alpha1" ? text : $"{{apiVersion: v1alpha1, kind: {kind}, {text[1..]}"
        );
    }

    /// <summary>
    /// Fields by their names, as Talos' reference describes them: credentials, files, environments, arguments, foreign configurations and
    /// URLs.
    /// </summary>
    [GeneratedRegex(
        """
            (token|password|passphrase|secret|private-?key|presharedkey|username|auth|annotations|env|environment
            |variables|headers|contents?|manifest|rules|args|extraargs
            |entrypoint|configuration|config|extraconfig|auditpolicy|credentialproviderconfig|overrides|pods?
            |webhook|value|tags|url|apiurl|endpoint_url|\.key|ca|etcd)(\.any|\.-)*$
            """,
        RegexOptions.IgnoreCase | RegexOptions.IgnorePatternWhitespace | RegexOptions.CultureInvariant
    )]
    private static partial Regex FreeText();
}
