using System.Buffers.Binary;
using System.Net;
using System.Text;
using Slipway.Core.Probes.Reports;

namespace Slipway.Probe.Wire;

/// <summary>Builds a DNS query for the IPv4 addresses of a name, and parses the response (RFC 1035).</summary>
internal static class DnsMessage
{
    private const int Header = 12;
    private const int LongestLabel = 63;
    private const int LongestName = 253;
    private const ushort RecursionWanted = 0x0100;
    private const ushort TypeA = 1;
    private const ushort Internet = 1;

    /// <summary>Builds the query; null if the name is not a valid DNS name.</summary>
    public static byte[]? Query(string name)
    {
        var labels = name.TrimEnd('.').Split('.');
        if (name.Length > LongestName || !Ascii.IsValid(name) || labels.Any(label => label.Length is 0 or > LongestLabel))
        {
            return null;
        }

        // A fixed transaction ID is enough, because concurrent queries use separate sockets.
        var query = new List<byte> { 0x51, 0x1b, RecursionWanted >> 8, 0, 0, 1, 0, 0, 0, 0, 0, 0 };
        foreach (var label in labels)
        {
            query.Add((byte)label.Length);
            query.AddRange(Encoding.ASCII.GetBytes(label));
        }

        query.AddRange([0, 0, (byte)TypeA, 0, (byte)Internet]);
        return [.. query];
    }

    /// <exception cref="InvalidDataException">The response does not match the query, or has an unexpected error code.</exception>
    public static AnswerReport Read(ReadOnlySpan<byte> answer, ReadOnlySpan<byte> query)
    {
        if (answer.Length < Header || !answer[..2].SequenceEqual(query[..2]) || (answer[2] & 0x80) == 0)
        {
            throw new InvalidDataException("the DNS server's answer does not belong to the question");
        }

        var code = answer[3] & 15;
        return code switch
        {
            0 => new AnswerReport(ProbeOutcome.Answered, 0) { Addresses = Addresses(answer, query.Length) },
            3 => new AnswerReport(ProbeOutcome.NoSuchName, 0) { Detail = "NXDOMAIN" },
            5 => new AnswerReport(ProbeOutcome.Refused, 0) { Detail = "REFUSED" },
            _ => throw new InvalidDataException($"the DNS server answered with error code {code}"),
        };
    }

    /// <param name="start">The offset of the answer records, which follow the server's copy of the question.</param>
    private static List<string> Addresses(ReadOnlySpan<byte> answer, int start)
    {
        var found = new List<string>();
        var rest = answer[Math.Min(start, answer.Length)..];
        for (var records = BinaryPrimitives.ReadUInt16BigEndian(answer[6..]); records > 0; records--)
        {
            rest = rest[NameLength(rest)..];
            var length = rest.Length < 10 ? int.MaxValue : BinaryPrimitives.ReadUInt16BigEndian(rest[8..]);
            if (rest.Length - 10 < length)
            {
                // The response is truncated; keep the addresses read so far.
                break;
            }

            if (BinaryPrimitives.ReadUInt16BigEndian(rest) == TypeA && length == 4)
            {
                found.Add(new IPAddress(rest.Slice(10, 4)).ToString());
            }

            rest = rest[(10 + length)..];
        }

        return found;
    }

    /// <summary>Returns the encoded length of a name, which ends with an empty label or a compression pointer.</summary>
    private static int NameLength(ReadOnlySpan<byte> text)
    {
        for (var i = 0; i < text.Length; i += text[i] + 1)
        {
            if (text[i] == 0 || text[i] >= 0xC0)
            {
                return Math.Min(text.Length, i + (text[i] == 0 ? 1 : 2));
            }
        }

        return text.Length;
    }
}
