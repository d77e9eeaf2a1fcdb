using System.Text.Json;
using Slipway.Agent.Configuration;
using Slipway.Xdp.Maps;
using Slipway.Xdp.Status;

namespace Slipway.Agent.Audit;

/// <summary>
/// Logs sampled drops, one JSON object per line. Lines per second and file size are limited; rotated files are path.1, path.2 and so on,
/// newest first. If the disk is full, lines are lost and the agent keeps running.
/// </summary>
internal sealed class AuditLog(AuditConfig config, TimeProvider time) : IDisposable
{
    private FileStream? _file;
    private long _second;
    private int _inSecond;
    private long _written;
    private long _suppressed;
    private long _suppressedSinceLine;
    private string? _lastError;

    public AuditStatus Status =>
        new()
        {
            Path = config.Path,
            Written = _written,
            Suppressed = _suppressed,
            LastError = _lastError,
        };

    /// <param name="nic">The name of the ingress interface.</param>
    public void Write(string nic, DropSample sample)
    {
        var now = time.GetUtcNow();
        if (now.ToUnixTimeSeconds() != _second)
        {
            _second = now.ToUnixTimeSeconds();
            _inSecond = 0;
        }

        if (_inSecond >= config.LinesPerSecond)
        {
            _suppressed++;
            _suppressedSinceLine++;
            return;
        }

        _inSecond++;
        try
        {
            Append(Line(nic, sample, now));
            _written++;
            _suppressedSinceLine = 0;
            _lastError = null;
        }
        catch (Exception problem) when (problem is IOException or UnauthorizedAccessException)
        {
            _lastError = problem.Message;
            Close();
        }
    }

    public void Dispose() => Close();

    private void Append(byte[] line)
    {
        _file ??= Open();
        if (_file.Length > 0 && _file.Length + line.Length > config.MaxBytes)
        {
            Close();
            Rotate();
            _file = Open();
        }

        // Each line is a single write, so a reader never sees a partial line.
        _file.Write(line);
    }

    private FileStream Open()
    {
        Directory.CreateDirectory(Path.GetDirectoryName(config.Path)!);
        return new FileStream(
            config.Path,
            new FileStreamOptions
            {
                Mode = FileMode.Append,
                Access = FileAccess.Write,
                Share = FileShare.ReadWrite | FileShare.Delete,
                UnixCreateMode = UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.GroupRead,
                BufferSize = 0,
            }
        );
    }

    private void Rotate()
    {
        if (config.Files == 1)
        {
            File.Delete(config.Path);
            return;
        }

        for (var number = config.Files - 1; number >= 1; number--)
        {
            var from = number == 1 ? config.Path : $"{config.Path}.{number - 1}";
            if (File.Exists(from))
            {
                File.Move(from, $"{config.Path}.{number}", overwrite: true);
            }
        }
    }

    private void Close()
    {
        _file?.Dispose();
        _file = null;
    }

    private byte[] Line(string nic, DropSample sample, DateTimeOffset now)
    {
        using var text = new MemoryStream();
        using (var json = new Utf8JsonWriter(text))
        {
            json.WriteStartObject();
            json.WriteString("at", now);
            json.WriteString("interface", nic);
            json.WriteString("verdict", EnumNames.Format(sample.Verdict));
            json.WriteString("reason", EnumNames.Format(sample.Reason));
            json.WriteString("role", EnumNames.Format(sample.Role));
            json.WriteString("class", EnumNames.Format(sample.Class));
            json.WriteString("source", sample.Source.ToString());
            json.WriteNumber("sourcePort", sample.SourcePort);
            json.WriteString("destination", sample.Destination.ToString());
            json.WriteNumber("destinationPort", sample.DestinationPort);
            json.WriteNumber("protocol", sample.Protocol);
            json.WriteNumber("length", sample.Length);
            json.WriteString("frame", Convert.ToHexStringLower(sample.Frame.Span));
            if (_suppressedSinceLine > 0)
            {
                json.WriteNumber("suppressed", _suppressedSinceLine);
            }

            json.WriteEndObject();
        }

        text.WriteByte((byte)'\n');
        return text.ToArray();
    }
}
