using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization;
using Slipway.Core.Daemon;
using Slipway.Core.Reporting;

namespace Slipway.Core.Validators.Effects;

/// <summary>Stores a validator's latest switches in a ConfigMap. They help to choose a target, but never determine the holder.</summary>
internal sealed class SwitchHistory(ICluster kubernetes)
{
    private const string Key = "switches.json";

    private const int MaxEntries = 10;

    /// <returns>The entries, newest first; empty if the stored list is invalid.</returns>
    public async Task<IReadOnlyList<SwitchEntry>> ReadAsync(ValidatorSpec validator, CancellationToken cancellationToken)
    {
        var text = (await kubernetes.GetAsync(Map(validator, "").Id, cancellationToken)).FieldText("data", Key);
        try
        {
            return [.. JsonSerializer.Deserialize(text ?? "[]", SwitchJson.Default.SwitchEntryArray)?.OfType<SwitchEntry>() ?? []];
        }
        catch (JsonException)
        {
            return [];
        }
    }

    public async Task<SwitchEntry?> FindLastAsync(ValidatorSpec validator, CancellationToken cancellationToken) =>
        await ReadAsync(validator, cancellationToken) is [var last, ..] ? last : null;

    /// <summary>
    /// Adds an entry. A retried failover replaces its previous attempt, so that many retries do not push out other entries.
    /// </summary>
    public async Task AddAsync(ValidatorSpec validator, SwitchEntry entry, CancellationToken cancellationToken)
    {
        var entries = await ReadAsync(validator, cancellationToken);
        var kept = entries.SkipWhile(last => entry.IsFailover && last.IsOpenFailoverTo(entry.To));
        await WriteAsync(validator, kept.Prepend(entry), cancellationToken);
    }

    /// <summary>Replaces the entry that has the same time.</summary>
    public async Task UpdateAsync(ValidatorSpec validator, SwitchEntry entry, CancellationToken cancellationToken)
    {
        var entries = await ReadAsync(validator, cancellationToken);
        await WriteAsync(validator, entries.Select(other => other.Time == entry.Time ? entry : other), cancellationToken);
    }

    private async Task WriteAsync(ValidatorSpec validator, IEnumerable<SwitchEntry> entries, CancellationToken cancellationToken)
    {
        var text = JsonSerializer.Serialize([.. entries.Take(MaxEntries)], SwitchJson.Default.SwitchEntryArray);
        await kubernetes.ApplyAsync(Map(validator, text), cancellationToken);
    }

    private static Manifest Map(ValidatorSpec validator, string text) =>
        PolicyJson.Object(
            "v1",
            "ConfigMap",
            validator.Namespace,
            $"{validator.Name}-switches",
            "data",
            new JsonObject { [Key] = text }
        ) with
        {
            ForcesConflicts = true,
        };
}

/// <summary>Writes the history entry of one switch.</summary>
internal sealed class SwitchHistoryWriter(SwitchRequest request, SwitchHistory history, RunLog log, TimeProvider time)
{
    private SwitchEntry? _entry;

    /// <summary>Called before each move. Writes the entry before the first move that may affect the identity.</summary>
    public async Task BeginAsync(PairObservation pair, SwitchMove move, string target, CancellationToken cancellationToken)
    {
        if (_entry is not null || move == SwitchMove.Finish)
        {
            return;
        }

        var handover = Handover.Find(pair);
        var from = handover.Source?.Node ?? handover.FirstUnseen?.Node ?? request.Guard.From;
        _entry = new(time.GetUtcNow(), from, target, request.Reason, DaemonRecords.User) { IsFailover = request.IsFailover };
        var adding = history.AddAsync(request.Validator, _entry, cancellationToken);
        if (request.Policy.RequiresHistoryEntry)
        {
            await adding;
        }
        else
        {
            await WarnOnFailureAsync(adding);
        }
    }

    public async Task EndAsync(SwitchResult result, string? holder, CancellationToken cancellationToken)
    {
        if (_entry is not null)
        {
            await WarnOnFailureAsync(
                history.UpdateAsync(request.Validator, _entry with { Result = result, Holder = holder }, cancellationToken)
            );
        }
    }

    private async Task WarnOnFailureAsync(Task writing)
    {
        try
        {
            await writing;
        }
        catch (SlipwayException error)
        {
            log.Notice($"could not note this switch for the status page: {error.Message}", warning: true);
        }
    }
}

[JsonSourceGenerationOptions(
    JsonSerializerDefaults.Web,
    UseStringEnumConverter = true,
    RespectNullableAnnotations = true,
    RespectRequiredConstructorParameters = true,
    WriteIndented = true
)]
[JsonSerializable(typeof(SwitchEntry[]))]
internal sealed partial class SwitchJson : JsonSerializerContext;
