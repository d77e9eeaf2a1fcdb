using System.Globalization;
using System.Text;
using System.Text.RegularExpressions;
using Slipway.Core.Files;

namespace Slipway.Core.Etcd.Effects;

/// <summary>Reads the members from an etcd database, which stores each as JSON. Without a quorum, no API lists them.</summary>
internal static partial class SnapshotMembers
{
    private const int MaxEntryLength = 1024;

    /// <summary>
    /// Returns the IDs of the members that joined an existing cluster. The first member is excluded, because a later cluster can get the
    /// same ID for its first member.
    /// </summary>
    public static async Task<IReadOnlySet<string>> ReadJoinedAsync(string path, CancellationToken cancellationToken)
    {
        var members = await ReadAsync(path, cancellationToken);
        return members.Where(HasJoined).Select(member => member.Id).ToHashSet();
    }

    /// <summary>True if a member of the database had this address.</summary>
    public static async Task<bool> HasAddressAsync(string path, string address, CancellationToken cancellationToken)
    {
        var members = await ReadAsync(path, cancellationToken);
        return members.Exists(member => member.PeerUrls.Contains(EtcdMemberIds.PeerUrl(address)));
    }

    private static async Task<List<Member>> ReadAsync(string path, CancellationToken cancellationToken)
    {
        using var reader = new StreamReader(RegularFile.Open(path), Encoding.Latin1, detectEncodingFromByteOrderMarks: false);
        var members = new List<Member>();
        var buffer = new char[32 * 1024];
        var overlap = "";
        int read;
        while ((read = await reader.ReadBlockAsync(buffer, cancellationToken)) > 0)
        {
            var text = string.Concat(overlap, buffer.AsSpan(0, read));
            members.AddRange(Entry().Matches(text).Select(Parse).OfType<Member>());
            overlap = text[Math.Max(0, text.Length - MaxEntryLength)..];
        }

        return members;
    }

    private static Member? Parse(Match entry) =>
        ulong.TryParse(entry.Groups["id"].Value, CultureInfo.InvariantCulture, out var id)
            ? new(id.ToString("x", CultureInfo.InvariantCulture), [.. entry.Groups["url"].Captures.Select(url => url.Value)])
            : null;

    private static bool HasJoined(Member member) =>
        member.Id != EtcdMemberIds.ForBootstrap(member.PeerUrls) && member.Id != EtcdMemberIds.ForRestore(member.PeerUrls);

    [GeneratedRegex("""\{"id":(?<id>[0-9]{1,20}),"peerURLs":\[(?:"(?<url>[^"]{1,100})",?){1,8}\]""", RegexOptions.CultureInvariant)]
    private static partial Regex Entry();

    private sealed record Member(string Id, IReadOnlyList<string> PeerUrls);
}
