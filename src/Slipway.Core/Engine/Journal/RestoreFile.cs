using System.Text.Json;
using Slipway.Core.Files;
using Slipway.Core.Journal;

namespace Slipway.Core.Etcd.Effects;

/// <summary>Reads and writes restore.json, which records the progress of the last etcd restore.</summary>
internal sealed class RestoreFile(StateFolder folder)
{
    private static readonly TimeSpan s_maxAge = TimeSpan.FromDays(1);

    private string FilePath => folder.RestoreRecord;

    /// <returns>Null if the file is missing or damaged, or has only an abandoned restore.</returns>
    public RestoreRecord? Read(DateTimeOffset now)
    {
        if (!File.Exists(FilePath))
        {
            return null;
        }

        try
        {
            var record = JsonSerializer.Deserialize(RegularFile.ReadText(FilePath), StateJson.Default.RestoreRecord);
            // A restore may be abandoned before it wipes anything. Its snapshot must not be suggested in a later outage.
            if (record?.Stage == RestoreStage.Wiping && now - record.Started > s_maxAge)
            {
                record = record.Earlier;
            }

            return record?.Source is null ? null : record with { HasExpired = now - record.Started > s_maxAge };
        }
        catch (Exception error) when (error is JsonException or IOException or UnauthorizedAccessException)
        {
            return null;
        }
    }

    public void Write(RestoreRecord record) =>
        PrivateFiles.Write(FilePath, JsonSerializer.Serialize(record, StateJson.Default.RestoreRecord));
}
