using System.Text;
using YamlDotNet.Core;
using YamlDotNet.Core.Tokens;

namespace Slipway.Core.Daemon;

internal static class YamlComments
{
    /// <summary>Removes the comments from a YAML text without changing its line numbers.</summary>
    /// <returns>Null if the text is not valid YAML, or if a value seems to contain a comment, as a patch in a block scalar can.</returns>
    public static string? TryRemove(string yaml)
    {
        var plain = new StringBuilder();
        var next = 0;
        try
        {
            for (var scanner = new Scanner(new StringReader(yaml), skipComments: false); scanner.MoveNext(); )
            {
                if (
                    scanner.Current is Comment { Start.Index: var start }
                    && start >= next
                    && start < yaml.Length
                    && yaml[(int)start] == '#'
                )
                {
                    plain.Append(yaml.AsSpan(next, (int)start - next).TrimEnd(" \t"));
                    var lineEnd = yaml.IndexOfAny(['\r', '\n'], (int)start);
                    next = lineEnd >= 0 ? lineEnd : yaml.Length;
                }
            }
        }
        catch (Exception error) when (error is YamlException or InvalidOperationException)
        {
            return null;
        }

        var text = plain.Append(yaml.AsSpan(next)).ToString();
        return text.Index().Any(at => at.Item == '#' && (at.Index == 0 || !char.IsLetterOrDigit(text[at.Index - 1]))) ? null : text;
    }
}
