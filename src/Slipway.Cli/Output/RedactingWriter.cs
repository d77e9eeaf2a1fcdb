using System.Text;

namespace Slipway.Cli.Output;

/// <summary>
/// Redacts secrets from all text written to it. Buffers text until the end of the line or a flush, so that secrets written in pieces are
/// found. Thread-safe.
/// </summary>
/// <param name="mayBeLost">
/// True to ignore write errors on output that only people read, so that a run finishes even if its terminal closes or the log's disk is
/// full.
/// </param>
internal sealed class RedactingWriter(TextWriter inner, Redactor redactor, bool mayBeLost = false) : TextWriter
{
    private readonly Lock _lock = new();
    private readonly StringBuilder _pending = new();

    public override Encoding Encoding => inner.Encoding;

    public override void Write(char value) => Write(new ReadOnlySpan<char>(in value));

    public override void Write(string? value) => Write(value.AsSpan());

    public override void Write(char[] buffer, int index, int count) => Write(buffer.AsSpan(index, count));

    public override void Write(ReadOnlySpan<char> buffer)
    {
        lock (_lock)
        {
            _pending.Append(buffer);
            if (buffer.Contains('\n'))
            {
                PassOnLines();
            }
        }
    }

    public override void Flush()
    {
        lock (_lock)
        {
            PassOn();
            Send(inner.Flush);
        }
    }

    /// <summary>Writes text without redaction, for results that the user requested with their secrets.</summary>
    public void WriteRevealed(string text)
    {
        lock (_lock)
        {
            PassOn();
            Send(() => inner.Write(text));
            Send(inner.Flush);
        }
    }

    private void PassOnLines()
    {
        var text = _pending.ToString();
        var end = text.LastIndexOf('\n') + 1;
        _pending.Clear().Append(text, end, text.Length - end);
        Send(() => inner.Write(redactor.Redact(text[..end])));
    }

    private void PassOn()
    {
        var text = _pending.ToString();
        _pending.Clear();
        Send(() => inner.Write(redactor.Redact(text)));
    }

    private void Send(Action write)
    {
        try
        {
            write();
        }
        catch (IOException) when (mayBeLost)
        {
            // The output is unavailable, and there is nowhere else to report that.
        }
    }
}
