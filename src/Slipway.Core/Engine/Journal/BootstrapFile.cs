using System.ComponentModel;
using System.Text.Json;
using Slipway.Core.Files;
using Slipway.Core.Journal;

namespace Slipway.Core.Etcd.Effects;

/// <summary>bootstrap.json: on which node etcd was, or may have been, bootstrapped.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class BootstrapFile(StateFolder folder)
{
    public string Path => folder.BootstrapRecord;

    private string DamagedPath => $"{Path}.damaged";

    /// <summary>Null when there is none, and when it is damaged: then the nodes tell whether etcd was bootstrapped.</summary>
    public BootstrapRecord? Read() => Read(out _);

    /// <param name="problem">Why the file cannot be used; null when it can, or is not there.</param>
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

    /// <summary>On the operator's explicit order. Where etcd was or may have been bootstrapped, the record stays as it is.</summary>
    public void AllowBootstrap()
    {
        if (Read() is null)
        {
            Write(new BootstrapRecord(Node: null, Confirmed: false));
        }
    }

    /// <summary>From here on a silent Kubernetes API hides a finished cluster.</summary>
    internal void EndDayZero()
    {
        if (Read() is { AwaitsCilium: true } record)
        {
            Write(record with { AwaitsCilium = false });
        }
    }

    /// <summary>Replaces the record. A damaged one is kept beside it.</summary>
    public void Write(BootstrapRecord record)
    {
        if (Read(out var problem) is null && problem is not null)
        {
            PrivateFiles.Guard(Path, () => File.Move(Path, DamagedPath, overwrite: true));
        }

        PrivateFiles.Write(Path, JsonSerializer.Serialize(record, StateJson.Default.BootstrapRecord));
    }
}
