using System.ComponentModel;

namespace Slipway.Core.Support;

/// <summary>Keeps the last lines of a log of any length, holding only as much in memory as the bundle can include.</summary>
/// <param name="most">The maximum number of characters to keep.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class LogEnd(long most)
{
    private readonly Queue<string> _lines = new();

    private long _kept;

    private long _length;

    public void Add(string line)
    {
        ArgumentNullException.ThrowIfNull(line);
        _lines.Enqueue(line);
        _kept += line.Length + 1;
        _length += line.Length + 1;
        while (_kept - _lines.Peek().Length - 1 > SupportText.Needed(most))
        {
            _kept -= _lines.Dequeue().Length + 1;
        }
    }

    public SupportItem Prepare(string path) => SupportText.Prepare(path, string.Join('\n', _lines), most, Math.Max(_length - 1, 0));
}
