using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;
using Slipway.Core.Ports;
using Slipway.Core.Serialization;
using Slipway.MachineConfig;
using Slipway.MachineConfig.Versions;

namespace Slipway.Cli.Output;

/// <summary>
/// JSON format of results: camelCase names, enums in kebab-case, durations in seconds (with "seconds" in the name), secrets as
/// ***.
/// </summary>
internal static class Json
{
    public const string ApiVersion = "slipway.dev/v1";

    /// <summary>Indented, for documents.</summary>
    public static JsonSerializerOptions Pretty { get; } = new(Options(ResultJson.Default)) { WriteIndented = true };

    /// <summary>One line per value, for streams.</summary>
    public static JsonSerializerOptions Line { get; } = Options(ResultJson.Default);

    /// <summary>
    /// Reflection-based options for a library caller's own types. A test ensures that the types of slipway's commands are in
    /// <see cref="ResultJson"/>.
    /// </summary>
    public static JsonSerializerOptions Reflected { get; } = Options(ReflectedJson.Resolver);

    /// <summary>The fields that every document begins with: apiVersion, kind, and <c>simulated</c> for a simulated cluster.</summary>
    public static JsonObject Begin(string kind)
    {
        var document = new JsonObject { ["apiVersion"] = ApiVersion, ["kind"] = kind };
        if (SimulationWatch.IsSimulated)
        {
            document["simulated"] = true;
        }

        return document;
    }

    /// <summary>Adds the payload's properties to the fields of <see cref="Begin"/>.</summary>
    public static JsonObject Document<T>(string kind, T payload)
    {
        var document = Begin(kind);
        var type = Line.TryGetTypeInfo<T>(out var listed) ? listed : Reflected.GetTypeInfo<T>();
        var body =
            JsonSerializer.SerializeToNode(payload, type) as JsonObject
            ?? throw new ArgumentException("the payload must serialize to a JSON object", nameof(payload));
        foreach (var (name, value) in body.ToList())
        {
            body.Remove(name);
            document[name] = value;
        }

        return document;
    }

    private static JsonSerializerOptions Options(IJsonTypeInfoResolver types) =>
        new(JsonSerializerDefaults.Web)
        {
            DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull,
            // No escaping for HTML: the output is read on terminals.
            Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping,
            Converters = { new EnumNames(JsonNamingPolicy.KebabCaseLower), new MaskConverter(), new VersionConverter() },
            TypeInfoResolver = types.WithAddedModifier(DurationsInSeconds),
        };

    private static void DurationsInSeconds(JsonTypeInfo type)
    {
        foreach (var property in type.Properties.Where(property => property.PropertyType == typeof(TimeSpan)))
        {
            property.Name += "Seconds";
            property.CustomConverter = new SecondsConverter();
        }
    }

    private sealed class SecondsConverter : JsonConverter<TimeSpan>
    {
        public override TimeSpan Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
            TimeSpan.FromSeconds(reader.GetDouble());

        public override void Write(Utf8JsonWriter writer, TimeSpan value, JsonSerializerOptions options) =>
            writer.WriteNumberValue(Math.Round(value.TotalSeconds, 3));
    }

    private sealed class MaskConverter : JsonConverter<Sensitive>
    {
        public override Sensitive Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
            throw new JsonException("secrets are not read from JSON");

        public override void Write(Utf8JsonWriter writer, Sensitive value, JsonSerializerOptions options) =>
            writer.WriteStringValue(Sensitive.Mask);
    }

    private sealed class VersionConverter : JsonConverter<ReleaseVersion>
    {
        public override ReleaseVersion? Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
            ReleaseVersion.Parse(reader.GetString() ?? "");

        public override void Write(Utf8JsonWriter writer, ReleaseVersion value, JsonSerializerOptions options) =>
            writer.WriteStringValue(value.ToString());
    }
}
