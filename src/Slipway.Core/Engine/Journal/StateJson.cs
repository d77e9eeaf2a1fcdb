using System.Text.Json;
using System.Text.Json.Serialization;
using Slipway.Core.Etcd;
using Slipway.Core.Leaving;
using Slipway.Core.Reporting;
using Slipway.Core.Rollbacks;
using Slipway.Core.Serialization;

namespace Slipway.Core.Journal;

/// <summary>JSON serialization of the files in the state directory.</summary>
[JsonSourceGenerationOptions(
    JsonSerializerDefaults.Web,
    DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull,
    Converters = [typeof(CamelCaseEnums)],
    GenerationMode = JsonSourceGenerationMode.Metadata
)]
[JsonSerializable(typeof(BootstrapRecord))]
[JsonSerializable(typeof(FormerRelease))]
[JsonSerializable(typeof(IDictionary<string, DateTimeOffset>), TypeInfoPropertyName = "Times")]
[JsonSerializable(typeof(IDictionary<string, ResetRecord>), TypeInfoPropertyName = "Resets")]
[JsonSerializable(typeof(IDictionary<string, UpgradeRecord>), TypeInfoPropertyName = "Upgrades")]
[JsonSerializable(typeof(JournalLine))]
[JsonSerializable(typeof(RestoreRecord))]
[JsonSerializable(typeof(UpgradeMark))]
// The types that journal notes use as their payload.
[JsonSerializable(typeof(bool))]
[JsonSerializable(typeof(JsonElement))]
[JsonSerializable(typeof(RunEvent))]
[JsonSerializable(typeof(string))]
internal sealed partial class StateJson : JsonSerializerContext;
