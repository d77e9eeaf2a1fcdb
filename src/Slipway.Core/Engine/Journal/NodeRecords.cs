using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using Slipway.Core.Files;

namespace Slipway.Core.Journal;

/// <summary>Reads and updates the JSON files in the state directory that have one record per node name.</summary>
internal static class NodeRecords
{
    /// <summary>Empty when the file is missing or cannot be read.</summary>
    public static Dictionary<string, T> Read<T>(string path, JsonTypeInfo<IDictionary<string, T>> type)
    {
        try
        {
            return File.Exists(path) ? JsonSerializer.Deserialize(RegularFile.ReadText(path), type)?.ToDictionary() ?? [] : [];
        }
        catch (Exception error) when (error is JsonException or IOException or UnauthorizedAccessException)
        {
            return [];
        }
    }

    public static void Change<T>(string path, JsonTypeInfo<IDictionary<string, T>> type, Action<SortedDictionary<string, T>> change)
    {
        var records = new SortedDictionary<string, T>(Read(path, type), StringComparer.Ordinal);
        change(records);
        PrivateFiles.Write(path, JsonSerializer.Serialize(records, type));
    }
}
