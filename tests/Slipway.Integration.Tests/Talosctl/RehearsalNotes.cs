using System.Text;

namespace Slipway.Integration.Tests.Talosctl;

/// <summary>Keeps standard error, and notices when the rehearsal says that it stands.</summary>
internal sealed class RehearsalNotes : TextWriter
{
    private readonly TaskCompletionSource _standing = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly StringBuilder _text = new();

    public Task Standing => _standing.Task;

    public override Encoding Encoding => Encoding.UTF8;

    public override void Write(char value)
    {
        lock (_text)
        {
            _text.Append(value);
            if (value == '\n' && ToString().Contains("Ctrl-C", StringComparison.Ordinal))
            {
                _standing.TrySetResult();
            }
        }
    }

    public override string ToString()
    {
        lock (_text)
        {
            return _text.ToString();
        }
    }
}
