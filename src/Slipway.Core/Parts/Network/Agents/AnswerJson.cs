using System.Text;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;

namespace Slipway.Core.Evidence.Answers;

/// <summary>
/// Reads JSON that a node or a pod wrote as a record. The serializer puts null into any list, whatever its elements are, and the first
/// reader of the list would end the whole command: a list with a null makes the text unreadable instead.
/// </summary>
internal static class AnswerJson
{
    /// <param name="type">Its options must respect nullable annotations.</param>
    /// <returns>Null for a text that is no such record.</returns>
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
