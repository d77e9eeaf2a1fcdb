using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;

namespace Slipway.Xdp.Status;

/// <summary>
/// Serializes the status and tables files. Property names are camelCase, enums use their C# names, and null fields are omitted. A missing
/// required field or a wrong type makes the whole file unreadable; a missing list is read as empty.
/// </summary>
public static partial class StatusJson
{
    /// <summary>Parses a status file. Returns null if the JSON is not a status, or has an unknown schema.</summary>
    public static AgentStatus? ReadStatus(ReadOnlyMemory<byte> json)
    {
        if (Read(json, Generated.Default.AgentStatus) is not { Schema: AgentStatus.CurrentSchema } status)
        {
            return null;
        }

        var observation = status.Observation;
        if (observation is not null)
        {
            observation = observation with
            {
                Counters = WithoutNulls(observation.Counters),
                FloodDrops = observation.FloodDrops is null ? null : WithoutNulls(observation.FloodDrops),
                Senders = WithoutNulls(observation.Senders),
            };
        }

        return status with
        {
            Config = status.Config with { Findings = WithoutNulls(status.Config.Findings) },
            Interfaces = WithoutNulls(status.Interfaces),
            Counters = WithoutNulls(status.Counters),
            Floods = WithoutNulls(status.Floods),
            Observation = observation,
            Unsupported = WithoutNulls(status.Unsupported),
            Problems = WithoutNulls(status.Problems),
        };
    }

    /// <summary>Parses a tables file. Returns null if the JSON is not a tables file, or has an unknown schema.</summary>
    public static AgentTables? ReadTables(ReadOnlyMemory<byte> json) =>
        Read(json, Generated.Default.AgentTables) is { Schema: AgentStatus.CurrentSchema } tables
            ? tables with
            {
                OwnAddresses = WithoutNulls(tables.OwnAddresses),
                Ports = WithoutNulls(tables.Ports),
                Limits = WithoutNulls(tables.Limits),
                Peers = WithoutNulls(tables.Peers),
            }
            : null;

    public static byte[] Write(AgentStatus status) => JsonSerializer.SerializeToUtf8Bytes(status, Generated.Default.AgentStatus);

    public static byte[] Write(AgentTables tables) => JsonSerializer.SerializeToUtf8Bytes(tables, Generated.Default.AgentTables);

    public static void Write(Stream file, AgentStatus status) => JsonSerializer.Serialize(file, status, Generated.Default.AgentStatus);

    /// <summary>Streams the tables to a file, so that only a few serialized peers are in memory at a time.</summary>
    public static void Write(Stream file, AgentTables tables) => JsonSerializer.Serialize(file, tables, Generated.Default.AgentTables);

    public static byte[] Write(IReadOnlyList<CounterStatus> counters) =>
        JsonSerializer.SerializeToUtf8Bytes(counters, Generated.Default.IReadOnlyListCounterStatus);

    private static T? Read<T>(ReadOnlyMemory<byte> json, JsonTypeInfo<T> type)
        where T : class
    {
        try
        {
            return JsonSerializer.Deserialize(json.Span, type);
        }
        catch (JsonException)
        {
            return null;
        }
    }

    /// <summary>Returns the list without null items, which the serializer does not reject.</summary>
    private static List<T> WithoutNulls<T>(IReadOnlyList<T> list) => [.. list.OfType<T>()];

    /// <summary>Rejects numbers so large that they or their sums could be infinite, because infinity cannot be written as JSON.</summary>
    private sealed class FiniteNumbers : JsonConverter<double>
    {
        public override double Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
            reader.TryGetDouble(out var value) && Math.Abs(value) <= float.MaxValue ? value : throw new JsonException();

        public override void Write(Utf8JsonWriter writer, double value, JsonSerializerOptions options) => writer.WriteNumberValue(value);
    }

    // Generate only metadata, because generated serialization code would hold a whole file in memory.
    [JsonSourceGenerationOptions(
        GenerationMode = JsonSourceGenerationMode.Metadata,
        PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase,
        DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull,
        RespectNullableAnnotations = true,
        Converters = [typeof(FiniteNumbers)],
        UseStringEnumConverter = true
    )]
    [JsonSerializable(typeof(AgentStatus))]
    [JsonSerializable(typeof(AgentTables))]
    private sealed partial class Generated : JsonSerializerContext;
}
