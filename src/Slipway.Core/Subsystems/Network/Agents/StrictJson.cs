using System.Text;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;

namespace Slipway.Core.Evidence.Answers;

/// <summary>
/// Deserializes JSON from a node or a pod. JSON with a null in a list is rejected: the serializer accepts null elements in any list, and
/// the first code to read such an element would crash the command.
/// </summary>
internal static class StrictJson
{
    /// <param name="type">Its options must respect nullable annotations.</param>
    /// <returns>Null if the text is not valid JSON for this type.</returns>
    public static T? Read<T>(string text, JsonTypeInfo<T> type)
        where T : class
    {
        try
        {
            return HasNullInList(Encoding.UTF8.GetBytes(text)) ? null : JsonSerializer.Deserialize(text, type);
        }
        catch (JsonException)
        {
            return null;
        }
    }

    private static bool HasNullInList(ReadOnlySpan<byte> json)
    {
        var reader = new Utf8JsonReader(json);
        for (var before = JsonTokenType.None; reader.Read(); before = reader.TokenType)
        {
            if (reader.TokenType == JsonTokenType.Null && before is not (JsonTokenType.PropertyName or JsonTokenType.None))
            {
                return true;
            }
        }

        return false;
    }
}
