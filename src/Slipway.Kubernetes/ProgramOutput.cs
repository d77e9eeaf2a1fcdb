using System.Text;
using CliWrap;

namespace Slipway.Kubernetes;

/// <summary>Reads the output of a program line by line, with a size limit, so that endless output cannot fill the memory.</summary>
/// <param name="line">Called for each line, without the line break.</param>
/// <param name="tooMuch">Called once when the limit is reached; should stop the program. Further output is discarded.</param>
public sealed class ProgramOutput(Action<string> line, Action tooMuch)
{
    /// <summary>Maximum number of characters, a hundred times more than helm normally prints.</summary>
    public const int Most = 16 * 1024 * 1024;

    /// <summary>The last non-blank line, trimmed; empty if there was none. Most programs print their error last.</summary>
    public string Last { get; private set; } = "";

    public PipeTarget Pipe => PipeTarget.Create(ReadAsync);

    private async Task ReadAsync(Stream stream, CancellationToken cancellationToken)
    {
        using var reader = new StreamReader(stream, Encoding.UTF8, detectEncodingFromByteOrderMarks: false, leaveOpen: true);
        var buffer = new char[16 * 1024];
        var pending = new StringBuilder();
        var total = 0L;
        for (int read; (read = await reader.ReadAsync(buffer, cancellationToken)) > 0; )
        {
            if (total > Most)
            {
                continue;
            }

            total += read;
            if (total > Most)
            {
                tooMuch();
                continue;
            }

            PassOn(buffer.AsSpan(0, read), pending);
        }

        if (pending.Length > 0)
        {
            PassOn(pending);
        }
    }

    private void PassOn(ReadOnlySpan<char> text, StringBuilder pending)
    {
        for (int end; (end = text.IndexOf('\n')) >= 0; text = text[(end + 1)..])
        {
            PassOn(pending.Append(text[..end]));
            pending.Clear();
        }

        pending.Append(text);
    }

    private void PassOn(StringBuilder pending)
    {
        var text = pending.ToString().TrimEnd('\r');
        if (text.Trim() is { Length: > 0 } said)
        {
            Last = said;
        }

        line(text);
    }
}
