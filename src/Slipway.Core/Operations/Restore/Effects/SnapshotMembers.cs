using System.Globalization;
using System.Text;
using System.Text.RegularExpressions;
using Slipway.Core.Files;

namespace Slipway.Core.Etcd.Effects;

/// <summary>Reads member IDs from an etcd database, which stores each member as JSON. Without a quorum, no API lists them.</summary>
internal static partial class SnapshotMembers
{
    private const int MaxEntryLength = 1024;

    /// <summary>Returns the IDs of the members that joined the cluster. A later cluster can repeat only its first member's ID.</summary>
    public static async Task<IReadOnlySet<string>> ReadJoinedAsync(string path, CancellationToken cancellationToken)
    {
        using var reader = new StreamReader(RegularFile.Open(path), Encoding.Latin1, detectEncodingFromByteOrderMarks: false);
        var ids = new HashSet<string>();
        var buffer = new char[32 * 1024];
        var overlap = "";
        int read;
        while ((read = await reader.ReadBlockAsync(buffer, cancellationToken)) > 0)
        {
            var text = string.Concat(overlap, buffer.AsSpan(0, read));
            ids.UnionWith(Entry().Matches(text).Select(FindJoinedId).OfType<string>());
            overlap = text[Math.Max(0, text.Length - MaxEntryLength)..];
        }

        return ids;
    }

    private static string? FindJoinedId(Match entry)
    {
        if (!ulong.TryParse(entry.Groups["id"].Value, CultureInfo.InvariantCulture, out var number))
        {
            return null;
        }

        var id = number.ToString("x", CultureInfo.InvariantCulture);
        var urls = entry.Groups["url"].Captures.Select(url => url.Value).ToList();
        return id == EtcdMemberIds.ForBootstrap(urls) || id == EtcdMemberIds.ForRestore(urls) ? null : id;
    }

    [GeneratedRegex("""\{"id":(?<id>[0-9]{1,20}),"peerURLs":\[(?:"(?<url>[^"]{1,100})",?){1,8}\]""", RegexOptions.CultureInvariant)]
    private static partial Regex Entry();
}
