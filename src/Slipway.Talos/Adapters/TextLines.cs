using System.Runtime.CompilerServices;
using System.Text;

namespace Slipway.Talos.Adapters;

/// <summary>Splits a stream of chunks into lines.</summary>
internal static class TextLines
{
    /// <summary>
    /// The maximum line length in characters. Longer lines are truncated, so that a log without line breaks cannot exhaust memory.
    /// </summary>
    private const int Longest = 64 * 1024;

    public static async IAsyncEnumerable<string> ReadAsync(
        IAsyncEnumerable<ReadOnlyMemory<byte>> chunks,
        [EnumeratorCancellation] CancellationToken cancellationToken
    )
    {
        // A character may be cut in two by the end of a chunk.
        var decoder = Encoding.UTF8.GetDecoder();
        var line = new StringBuilder();
        var text = Array.Empty<char>();
        await foreach (var chunk in chunks.WithCancellation(cancellationToken))
        {
            if (text.Length < chunk.Length + 1)
            {
                text = new char[chunk.Length + 1];
            }

            var length = decoder.GetChars(chunk.Span, text, flush: false);
            for (var start = 0; start < length; )
            {
                var end = Array.IndexOf(text, '\n', start, length - start);
                var part = (end < 0 ? length : end) - start;
                line.Append(text, start, Math.Min(part, Longest - line.Length));
                if (end < 0)
                {
                    break;
                }

                yield return line.ToString().TrimEnd('\r');
                line.Clear();
                start = end + 1;
            }
        }

        if (line.Length > 0)
        {
            yield return line.ToString();
        }
    }
}
