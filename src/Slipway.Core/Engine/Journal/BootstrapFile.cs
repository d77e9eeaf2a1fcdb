using System.ComponentModel;
using System.Text.Json;
using Slipway.Core.Files;
using Slipway.Core.Journal;

namespace Slipway.Core.Etcd.Effects;

/// <summary>Reads and writes bootstrap.json, which records the node on which etcd was, or may have been, bootstrapped.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class BootstrapFile(StateFolder folder)
{
    public string Path => folder.BootstrapRecord;

    private string DamagedPath => $"{Path}.damaged";

    /// <summary>Returns null if the file is missing or damaged. The nodes' state then determines whether etcd was bootstrapped.</summary>
    public BootstrapRecord? Read() => Read(out _);

    /// <param name="problem">Why the file cannot be used; null if it is usable or does not exist.</param>
    public BootstrapRecord? Read(out string? problem)
    {
        problem = null;
        try
        {
            return File.Exists(Path)
                ? JsonSerializer.Deserialize(RegularFile.ReadText(Path), StateJson.Default.BootstrapRecord)
                    ?? throw new JsonException("it holds no record")
                : null;
        }
        catch (Exception error) when (error is JsonException or IOException or UnauthorizedAccessException)
        {
            problem = error is JsonException ? $"{Path} is damaged" : $"{Path} cannot be read: {error.Message}";
            return null;
        }
    }

    /// <summary>Records that the operator explicitly allowed an etcd bootstrap. An existing record is left unchanged.</summary>
    public void AllowBootstrap()
    {
        if (Read() is null)
        {
            Write(new BootstrapRecord(Node: null, Confirmed: false));
        }
    }

    /// <summary>
    /// Records that the cluster's creation is complete. After that, an unreachable Kubernetes API means that the cluster's objects are
    /// unknown, not that they have yet to be created.
    /// </summary>
    internal void EndDayZero()
    {
        if (Read() is { AwaitsCilium: true } record)
        {
            Write(record with { AwaitsCilium = false });
        }
    }

    /// <summary>Replaces the record. A damaged file is kept as bootstrap.json.damaged.</summary>
    public void Write(BootstrapRecord record)
    {
        if (Read(out var problem) is null && problem is not null)
        {
            PrivateFiles.Guard(Path, () => File.Move(Path, DamagedPath, overwrite: true));
        }

        PrivateFiles.Write(Path, JsonSerializer.Serialize(record, StateJson.Default.BootstrapRecord));
    }
}
