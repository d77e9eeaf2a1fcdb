using System.ComponentModel;
using System.Globalization;
using System.Net;
using System.Text;
using System.Text.Json;
using Slipway.MachineConfig.Formats;
using Slipway.MachineConfig.Yaml;

namespace Slipway.Core.Layouts;

/// <summary>
/// Reads the file in <c>xdp.stake.file</c>, which maps addresses to stake in lamports. It is validated here, because the agent can report
/// an invalid file only after the file is deployed.
/// </summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class StakeList
{
    /// <summary>The path at which the machine config provides the list to the agent.</summary>
    public const string NodePath = "/usr/local/etc/slipway/stake.json";

    /// <summary>
    /// Limits the list's size, because it is stored in each validator node's machine config. Mainnet has about 6,000 nodes, or 170 KB.
    /// </summary>
    private const int MaxEntries = 20_000;

    /// <summary>
    /// A list with fewer stakes than this is probably a test or truncated, because public clusters have hundreds of staked validators.
    /// </summary>
    private const int FewStakes = 50;

    private const int MaxFindings = 5;
    private const string Expected = "an object with the stake in lamports by address, such as {\"192.0.2.1\": 5000000000}";

    /// <summary>
    /// Returns the list sorted, one address per line, so that the same stakes give the same config. Null if the file has errors.
    /// </summary>
    public static string? Read(PatchSource file, FilterMode mode, ICollection<Diagnostic> findings)
    {
        var stakes = new SortedDictionary<string, ulong>(StringComparer.Ordinal);
        var errors = ReadEntries(file, stakes);
        if (errors.Count > 0)
        {
            errors.ForEach(findings.Add);
            return null;
        }

        if (stakes.Count > MaxEntries)
        {
            findings.Add(Finding(file, $"{stakes.Count} addresses; the maximum is {MaxEntries}"));
            return null;
        }

        var staked = stakes.Values.Count(stake => stake > 0);
        if (staked == 0)
        {
            findings.Add(Finding(file, "no address has stake"));
            return null;
        }

        if (staked < FewStakes && mode is FilterMode.Enforce or FilterMode.Guard)
        {
            findings.Add(FewStakesWarning(file, staked));
        }

        return Write(stakes);
    }

    /// <summary>Adds the file's valid entries to <paramref name="stakes"/>, and returns the first errors.</summary>
    private static List<Diagnostic> ReadEntries(PatchSource file, SortedDictionary<string, ulong> stakes)
    {
        try
        {
            using var document = JsonDocument.Parse(file.Text);
            if (document.RootElement.ValueKind != JsonValueKind.Object)
            {
                return [Finding(file, "not a stake list")];
            }

            var errors = new List<Diagnostic>();
            foreach (var entry in document.RootElement.EnumerateObject().TakeWhile(_ => errors.Count < MaxFindings))
            {
                if (ParseAddress(entry.Name) is not { } address || !IsSource(address))
                {
                    errors.Add(FindingAt(file, entry, $"{Excerpt.Quote(entry.Name)} is not a node address"));
                }
                else if (entry.Value.ValueKind != JsonValueKind.Number || !entry.Value.TryGetUInt64(out var lamports))
                {
                    errors.Add(FindingAt(file, entry, $"the stake of {entry.Name} is not a whole number of lamports"));
                }
                else if (!stakes.TryAdd(address.ToString(), lamports))
                {
                    errors.Add(FindingAt(file, entry, $"duplicate address {entry.Name}"));
                }
            }

            return errors;
        }
        catch (JsonException error)
        {
            return [SyntaxError(file, error)];
        }
    }

    private static Diagnostic SyntaxError(PatchSource file, JsonException error) =>
        Finding(file, $"not valid JSON{FindCause(file.Text, error)}") with
        {
            Line = (int)(error.LineNumber ?? 0) + 1,
            Column = (int)(error.BytePositionInLine ?? 0) + 1,
        };

    private static Diagnostic FewStakesWarning(PatchSource file, int staked) =>
        Finding(
            file,
            $"only {staked} {(staked == 1 ? "address has" : "addresses have")} stake: the XDP filter would rate limit all other validators"
        ) with
        {
            Severity = Severity.Warning,
            Expected = "every validator of the Solana cluster; a public cluster has hundreds",
        };

    private static Diagnostic FindingAt(PatchSource file, JsonProperty entry, string message)
    {
        // JsonDocument does not record positions.
        var before = file.Text.AsSpan(0, Math.Max(file.Text.LastIndexOf($"\"{entry.Name}\"", StringComparison.Ordinal), 0));
        return Finding(file, message) with { Line = before.Count('\n') + 1, Column = before.Length - before.LastIndexOf('\n') };
    }

    private static string FindCause(string text, JsonException error) =>
        text.Split('\n').ElementAtOrDefault((int)(error.LineNumber ?? 0))?.ElementAtOrDefault((int)(error.BytePositionInLine ?? 0)) switch
        {
            '`' => ": this line is a Markdown code fence",
            '/' or '#' => ": comments are not allowed",
            '}' => ": a comma or a key has no value after it",
            _ => "",
        };

    private static IPAddress? ParseAddress(string text)
    {
        if (!IpText.TryParse(text, out var address))
        {
            return null;
        }

        return address.IsIPv4MappedToIPv6 ? address.MapToIPv4() : address;
    }

    /// <summary>
    /// True if a packet can have this source address. The agent rejects a list with any other address (Addresses.IsSource).
    /// </summary>
    private static bool IsSource(IPAddress address)
    {
        var bytes = address.GetAddressBytes();
        return bytes.Length == 4
            ? bytes[0] is not (0 or 127 or >= 224)
            : bytes[0] != 0xff && bytes.AsSpan(0, 15).ContainsAnyExcept((byte)0);
    }

    private static Diagnostic Finding(PatchSource file, string message) =>
        Diagnostic.AtLine(file.Name, 1, 1, message, Expected, "see docs/how-to/enable-the-xdp-filter.md#create-a-stake-list");

    private static string Write(SortedDictionary<string, ulong> stakes)
    {
        var text = new StringBuilder("{");
        foreach (var (address, lamports) in stakes)
        {
            text.Append(CultureInfo.InvariantCulture, $"{(text.Length > 1 ? "," : "")}\n\"{address}\": {lamports}");
        }

        return text.Append("\n}\n").ToString();
    }
}
