using System.Globalization;
using System.Net;

namespace Slipway.Core.Evidence.Answers;

/// <summary>
/// This is a DNS server's answer about a name that does not exist, and that no cache has. CoreDNS can deny such a name only when its
/// upstream resolver answers.
/// </summary>
/// <param name="Code">The RCODE of RFC 1035.</param>
internal sealed record DnsLookup(int Code)
{
    public const string ScriptName = "slipway-lookup";

    /// <summary>Asks for LABEL.invalid, and prints the answer's first four bytes. Cilium's image has no program for DNS.</summary>
    private const string Script = """
        set -o pipefail
        exec 3<>"/dev/udp/$1/$2" && printf '\x51\x1b\1\0\0\1\0\0\0\0\0\0\x10%s\7invalid\0\0\1\0\1' "$3" >&3 &&
          timeout 4 head -c 4 <&3 | od -An -tu1
        """;

    /// <summary>The code is NOERROR or NXDOMAIN.</summary>
    public bool IsResolved => Code is 0 or 3;

    /// <param name="label">Another number for each lookup.</param>
    public static IReadOnlyList<string> Command(IPEndPoint server, long label) =>
        ["bash", "-c", Script, ScriptName, $"{server.Address}", $"{server.Port}", $"{label:x16}"];

    public static DnsLookup? Read(string text) =>
        text.Split(' ', StringSplitOptions.RemoveEmptyEntries) is [_, _, _, var last]
        && byte.TryParse(last, CultureInfo.InvariantCulture, out var flags)
            ? new(flags & 15)
            : null;
}
