using System.ComponentModel;
using System.Globalization;
using System.Text.Json;
using System.Text.Json.Serialization;

namespace Slipway.Core.Serialization;

/// <summary>
/// Serializes every enum by name, using <paramref name="policy"/>. <see cref="JsonStringEnumConverter"/> does the same, but needs runtime
/// code generation, which Native AOT lacks.
/// </summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public class EnumNames(JsonNamingPolicy policy) : JsonConverterFactory
{
    public override bool CanConvert(Type typeToConvert) => Underlying(typeToConvert).IsEnum;

    public override JsonConverter CreateConverter(Type typeToConvert, JsonSerializerOptions options) =>
        new Names(Underlying(typeToConvert), policy);

    private static Type Underlying(Type type) => Nullable.GetUnderlyingType(type) ?? type;

    private sealed class Names(Type type, JsonNamingPolicy policy) : JsonConverter<object>
    {
        private const string Comma = ", ";

        public override object Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
            reader.TokenType switch
            {
                JsonTokenType.Number when reader.TryGetInt32(out var number) => Enum.ToObject(type, number),
                JsonTokenType.String or JsonTokenType.PropertyName => Parse(reader.GetString()!),
                _ => throw new JsonException(),
            };

        public override object ReadAsPropertyName(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
            Read(ref reader, typeToConvert, options);

        public override void Write(Utf8JsonWriter writer, object value, JsonSerializerOptions options)
        {
            var text = Format(value);
            if (long.TryParse(text, CultureInfo.InvariantCulture, out var nameless))
            {
                writer.WriteNumberValue(nameless);
            }
            else
            {
                writer.WriteStringValue(text);
            }
        }

        public override void WriteAsPropertyName(Utf8JsonWriter writer, object value, JsonSerializerOptions options) =>
            writer.WritePropertyName(Format(value));

        private string Format(object value)
        {
            var names = $"{value}";
            var isNumber = names[0] is '-' or (>= '0' and <= '9');
            return isNumber ? names : string.Join(Comma, names.Split(Comma).Select(policy.ConvertName));
        }

        private object Parse(string text)
        {
            var names = text.Split(Comma).Select(word => Array.Find(Enum.GetNames(type), name => policy.ConvertName(name) == word) ?? word);
            return Enum.TryParse(type, string.Join(Comma, names), ignoreCase: true, out var value) ? value : throw new JsonException();
        }
    }
}

/// <summary>
/// Serializes enums in camelCase, as in the state folder. An attribute can only name a converter without constructor arguments.
/// </summary>
internal sealed class CamelCaseEnums() : EnumNames(JsonNamingPolicy.CamelCase);
