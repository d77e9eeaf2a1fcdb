using System.Globalization;
using System.Text.Json;
using System.Text.Json.Nodes;
using Slipway.Core.Cilium;
using Slipway.Core.Failures;
using Slipway.Core.Spec;
using Slipway.MachineConfig;
using Slipway.MachineConfig.Comparing;
using YamlDotNet.Core;
using YamlDotNet.Core.Events;
using YamlDotNet.RepresentationModel;

namespace Slipway.Cli.Commands.Network;

/// <summary>
/// Renders Cilium's chart and masks everything derived from a value that may be secret. Helm needs the real values, because a chart parses
/// them and branches on them. A chart also encodes and hashes values, so searching the output for them is not enough. Instead, the output
/// is compared with a reference rendered without those values.
/// </summary>
internal sealed class MaskedRendering
{
    private const string Separator = "\n---\n";

    private readonly List<string> _secrets;
    private readonly HashSet<string> _documents;
    private readonly HashSet<string> _places = [];
    private readonly HashSet<(string Place, string Text)> _scalars = [];

    private MaskedRendering(string reference, List<string> secrets)
    {
        _documents = [.. Split(reference)];
        _secrets = secrets;
        foreach (var (item, place, _) in _documents.SelectMany(Parse))
        {
            if (item is Scalar scalar)
            {
                _places.Add(place);
                _scalars.Add((place, scalar.Value));
            }
        }
    }

    /// <param name="render">Runs helm with these values.</param>
    public static async Task<string> RenderAsync(ClusterSpec spec, Func<JsonObject, Task<string>> render)
    {
        var real = CiliumValues.For(spec);
        var masked = CiliumValues.Explain(spec, reveal: false).Tree;
        if (JsonNode.DeepEquals(real, masked))
        {
            return await render(real);
        }

        string manifests;
        try
        {
            manifests = await render(real);
        }
        catch (SlipwayException error) when (error.Reason == FailureReason.Helm)
        {
            throw new SlipwayException(error.Reason, "helm could not render Cilium's chart, and its error may quote a secret value")
            {
                Hint = $"add --show-secrets to see that error{(error.Hint is { } hint ? $"; {hint}" : "")}",
            };
        }

        var secrets = new List<string>();
        var standIns = ReplaceSecrets(real, masked, secret =>
        {
            secrets.Add($"{secret}");
            return secret.GetValueKind() == JsonValueKind.Number ? JsonValue.Create(1) : JsonValue.Create("masked");
        });
        // A chart may reject a placeholder, for example for a private key or an enum value. In that case, omit the secret values instead.
        var reference = await TryRenderAsync(standIns) ?? await TryRenderAsync(RemoveSecrets(real, masked)) ?? "";
        return string.Concat(Split(manifests).Select(new MaskedRendering(reference, secrets).Mask).Select(text => $"---\n{text}\n"));

        async Task<string?> TryRenderAsync(JsonNode? values)
        {
            try
            {
                return await render(values!.AsObject());
            }
            catch (SlipwayException error) when (error.Reason is FailureReason.Helm or FailureReason.BadInput)
            {
                return null;
            }
        }
    }

    /// <summary>Returns the values without those that <paramref name="masked"/> hides.</summary>
    public static JsonObject RemoveSecrets(JsonObject real, JsonObject masked) => ReplaceSecrets(real, masked, _ => null)!.AsObject();

    /// <param name="replace">Returns the placeholder for a secret, or null to omit the secret.</param>
    private static JsonNode? ReplaceSecrets(JsonNode? real, JsonNode? masked, Func<JsonNode, JsonNode?> replace) =>
        (real, masked) switch
        {
            (JsonObject map, JsonObject shown) => new JsonObject(
                from entry in map
                where shown.ContainsKey(entry.Key)
                let value = ReplaceSecrets(entry.Value, shown[entry.Key], replace)
                where value is not null || entry.Value is null
                select KeyValuePair.Create<string, JsonNode?>(entry.Key, value)
            ),
            (JsonArray list, JsonArray shown) => new JsonArray([
                .. list.Zip(shown, (item, other) => ReplaceSecrets(item, other, replace)).OfType<JsonNode>(),
            ]),
            (null, _) => null,
            _ when real.GetValueKind() is JsonValueKind.True or JsonValueKind.False || JsonNode.DeepEquals(real, masked) =>
                real.DeepClone(),
            _ => replace(real),
        };

    private static IEnumerable<string> Split(string manifests) =>
        $"\n{manifests.ReplaceLineEndings("\n")}".Split(Separator).Select(text => text.TrimEnd('\n')).Where(text => text.Length > 0);

    /// <summary>
    /// Re-emits a document that differs from the reference with its secrets masked, and without comments, anchors and tags.
    /// </summary>
    private string Mask(string document)
    {
        if (_documents.Contains(document))
        {
            return document;
        }

        using var text = new StringWriter(CultureInfo.InvariantCulture);
        if (document.StartsWith("# Source: ", StringComparison.Ordinal))
        {
            text.WriteLine(document.Split('\n')[0]);
        }

        var emitter = new Emitter(text);
        foreach (var (item, place, field) in Parse(document))
        {
            emitter.Emit(
                item switch
                {
                    Scalar scalar when MayShow(scalar, place, field) => new Scalar(
                        default,
                        default,
                        scalar.Value,
                        scalar.Style,
                        true,
                        true
                    ),
                    Scalar or AnchorAlias => new Scalar(default, default, Sensitive.Mask, ScalarStyle.DoubleQuoted, true, true),
                    MappingStart map => new MappingStart(default, default, true, map.Style),
                    SequenceStart list => new SequenceStart(default, default, true, list.Style),
                    _ => item,
                }
            );
        }

        return text.ToString().ReplaceLineEndings("\n").TrimEnd('\n');
    }

    private bool MayShow(Scalar scalar, string place, FieldRedactionRule? field)
    {
        var text = scalar.Value;
        if (text.Length == 0 || _scalars.Contains((place, text)))
        {
            return true;
        }

        if (_secrets.Exists(secret => Has(text, secret) || Has(secret, text)))
        {
            return false;
        }

        // The text differs from the rendering without secrets. Show a YAML value only if its field is absent from that rendering and the
        // redaction rules would not mask it. Show a YAML key if the redaction rules would not mask it.
        return field is { } value
            ? !_places.Contains(place) && value.Text(new YamlScalarNode(text) { Style = scalar.Style }) == text
            : SecretText.Mask(text) == text;

        static bool Has(string whole, string part) => whole.Contains(part, StringComparison.OrdinalIgnoreCase);
    }

    /// <summary>
    /// Parses a document into YAML events. A tree would not work, because extraConfig can produce duplicate keys in Cilium's ConfigMap.
    /// </summary>
    /// <returns>
    /// Each event with its path, which is the object's kind followed by the parent keys. The field is null for a mapping key.
    /// </returns>
    private static List<(ParsingEvent Item, string Place, FieldRedactionRule? Field)> Parse(string document)
    {
        var parser = new Parser(new StringReader($"{document}\n"));
        var events = new List<(ParsingEvent, string, FieldRedactionRule?)>();
        var kind = Array.Find(document.Split('\n'), line => line.StartsWith("kind:", StringComparison.Ordinal)) ?? "";
        try
        {
            Read(kind, FieldRedactionRule.Untyped);
            return events;
        }
        catch (YamlException)
        {
            return Parse($"'{Sensitive.Mask}'");
        }

        void Read(string place, FieldRedactionRule? field)
        {
            var start = parser.Consume<ParsingEvent>();
            events.Add((start, place, field));
            if (start.NestingIncrease <= 0)
            {
                return;
            }

            while (parser.Current!.NestingIncrease >= 0)
            {
                if (start is MappingStart)
                {
                    var key = (parser.Current as Scalar)?.Value ?? "";
                    Read("key", null);
                    Read($"{place}/{key}", field?.Child(key));
                }
                else
                {
                    Read(place, field);
                }
            }

            Read(place, field);
        }
    }
}
