using System.Text;
using Slipway.Core.Failures;

namespace Slipway.Kubernetes;

/// <summary>Reads the lines of a watch or a log. Unlike <see cref="StreamReader"/> it limits their length.</summary>
/// <param name="call">The request, for errors.</param>
internal sealed class LineReader(Stream stream, string call, bool keepsRest = false)
{
    /// <summary>
    /// The maximum line length. By default etcd stores objects of up to 1.5 MiB, and their JSON is longer than the stored form.
    /// </summary>
    private const int LongestLine = 16 * 1024 * 1024;

    private readonly byte[] _buffer = new byte[4096];
    private Memory<byte> _unread;

    /// <returns>Null at the end.</returns>
    /// <exception cref="SlipwayException">A line is too long.</exception>
    public async Task<string?> ReadAsync(CancellationToken cancellationToken)
    {
        using var line = new MemoryStream();
        while (line.Length <= LongestLine)
        {
            var end = _unread.Span.IndexOf((byte)'\n');
            if (end >= 0)
            {
                line.Write(_unread.Span[..end]);
                _unread = _unread[(end + 1)..];
                return Encoding.UTF8.GetString(line.GetBuffer(), 0, (int)line.Length);
            }

            line.Write(_unread.Span);
            _unread = _buffer.AsMemory(0, await stream.ReadAsync(_buffer, cancellationToken));
            if (_unread.IsEmpty)
            {
                return keepsRest && line.Length > 0 ? Encoding.UTF8.GetString(line.ToArray()) : null;
            }
        }

        throw new SlipwayException(FailureReason.Kubernetes, $"{call}: the Kubernetes API sent an event of more than 16 MiB");
    }
}
