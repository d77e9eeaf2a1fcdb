using System.Globalization;
using System.Net;

namespace Slipway.Core.Evidence.Answers;

/// <summary>
/// A DNS server's response to a query for a nonexistent, uncached name. CoreDNS can return NXDOMAIN for such a name only if its upstream
/// resolver responds.
/// </summary>
/// <param name="Code">The RCODE of RFC 1035.</param>
internal sealed record DnsLookup(int Code)
{
    public const string ScriptName = "slipway-lookup";

    /// <summary>Queries LABEL.invalid and prints the first four bytes of the response. Cilium's image has no DNS client.</summary>
    private const string Script = """
        set -o pipefail
        exec 3<>"/dev/udp/$1/$2" && printf '\x51\x1b\1\0\0\1\0\0\0\0\0\0\x10%s\7invalid\0\0\1\0\1' "$3" >&3 &&
          timeout 4 head -c 4 <&3 | od -An -tu1
        """;

    /// <summary>The code is NOERROR or NXDOMAIN.</summary>
    public bool IsResolved => Code is 0 or 3;

    /// <param name="label">A number that differs for each lookup, so that the name is not cached.</param>
    public static IReadOnlyList<string> Command(IPEndPoint server, long label) =>
        ["bash", "-c", Script, ScriptName, $"{server.Address}", $"{server.Port}", $"{label:x16}"];

    public static DnsLookup? Read(string text) =>
        text.Split(' ', StringSplitOptions.RemoveEmptyEntries) is [_, _, _, var last]
        && byte.TryParse(last, CultureInfo.InvariantCulture, out var flags)
            ? new(flags & 15)
            : null;
}
