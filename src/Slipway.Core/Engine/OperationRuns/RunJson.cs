using System.Text.Json;
using System.Text.Json.Serialization;
using Slipway.Core.Serialization;

namespace Slipway.Core.Operating;

/// <summary>JSON serialization of the plan and the report that a run stores with its journal.</summary>
[JsonSourceGenerationOptions(
    JsonSerializerDefaults.Web,
    DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull,
    Converters = [typeof(CamelCaseEnums)],
    GenerationMode = JsonSourceGenerationMode.Metadata
)]
[JsonSerializable(typeof(Plan))]
[JsonSerializable(typeof(RunReport))]
internal sealed partial class RunJson : JsonSerializerContext;
