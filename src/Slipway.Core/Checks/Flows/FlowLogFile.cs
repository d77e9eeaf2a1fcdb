using System.Globalization;
using System.Net;
using Slipway.Core.Cilium;
using Slipway.Core.Evidence.Answers;

namespace Slipway.Core.Flows;

/// <summary>The file in which an agent records denied flows, together with its rotated files.</summary>
/// <param name="Setting">The file in the agent's container that holds the log path that the running agent uses.</param>
internal sealed record FlowLogFile(string Path, string Setting = "/tmp/cilium/config-map/hubble-export-file-path")
{
    /// <summary>The script's name in process lists.</summary>
    public const string Name = "slipway-flow-log";

    /// <summary>The number of flows in one response; a flow has 1 to 2 KB.</summary>
    public const int PageSize = 10_000;

    /// <summary>
    /// Prints the denied flows of a time span, using the node's own clock; RFC 3339 times sort as text. The agent creates the file only at
    /// the first denied flow, so the script checks the agent's setting to distinguish an empty log from a disabled log.
    /// </summary>
    private const string Script = """
        set -o pipefail; export LC_ALL=C
        log=$1
        [ "$(cat "$2")" = "$log" ] || { echo "the agent writes no flows to $log" >&2; exit 3; }
        now=$(date +%s)
        all() { for file in "${log%.*}"-[0-9]* "$log"; do [ ! -e "$file" ] || gzip -cdf "$file" || return; done; }
        rotated=("${log%.*}"-[0-9]*)
        [ ! -e "${rotated[0]}" ] || oldest=$(all | awk -F'"time":"' 'NF > 1 { print substr($2, 1, 19) "Z"; exit }')
        all | awk -F'"time":"' -v from="$(date -u -d "@$((now - $3))" +%FT%T)" -v before="$4" -v text="${6:-time}" \
          '$2 >= from && $2 < before && index($0, text) && /"verdict":"(DROPPED|ERROR|AUDIT)"/' | tail -n "$5" || exit
        printf '{"flow_log":{"now":"%s","oldest":"%s"}}\n' "$(date -u -d "@$now" +%FT%TZ)" "$oldest"
        """;

    /// <summary>
    /// Finds the flow log in the chart values; null if it is disabled, or if its filters may omit denied flows or their fields.
    /// </summary>
    public static FlowLogFile? Find(ValueReader values) =>
        values.Flag("hubble/export/static/enabled")
        && values.List("hubble/export/static/allowList").DefaultIfEmpty(HubbleValues.RefusedFlows).Contains(HubbleValues.RefusedFlows)
        && !values.List("hubble/export/static/denyList").Concat(values.List("hubble/export/static/fieldMask")).Any()
            ? new FlowLogFile(values.Text("hubble/export/static/filePath") ?? "/var/run/cilium/hubble/events.log")
            : null;

    /// <summary>Parses the script's output; null if it has neither flows nor the script's last line.</summary>
    public static FlowLogPage? Read(string text)
    {
        var last = text.AsSpan().TrimEnd().LastIndexOf('\n') + 1;
        var end = LenientJson.Read(text[last..], line =>
            ReadTime(line["flow_log"]["now"]) is { } now ? new FlowLogEnd(now, ReadTime(line["flow_log"]["oldest"])) : null
        );
        var log = FlowReader.Read(end is null ? text : text[..last]);
        return end is null && log.Flows.Count == 0 ? null : new FlowLogPage(log, end);
    }

    /// <summary>The command that prints the newest flows of a span.</summary>
    /// <param name="before">Only flows before this time are printed; null for no upper bound.</param>
    public IReadOnlyList<string> Ask(TimeSpan back, DateTimeOffset? before) =>
        [
            "bash",
            "-c",
            Script,
            Name,
            Path,
            Setting,
            ((long)back.TotalSeconds).ToString(CultureInfo.InvariantCulture),
            (before ?? DateTimeOffset.MaxValue).UtcDateTime.ToString("yyyy-MM-dd'T'HH:mm:ss.FFFFFFF", CultureInfo.InvariantCulture),
            PageSize.ToString(CultureInfo.InvariantCulture),
        ];

    /// <summary>
    /// Like <see cref="Ask"/>, but for one address, so that a flood from other addresses cannot push its flows out of the response.
    /// </summary>
    public IReadOnlyList<string> AskAbout(IPAddress address, TimeSpan back, DateTimeOffset? before = null) =>
        [.. Ask(back, before), $"\"{address}\""];

    private static DateTimeOffset? ReadTime(LenientJson time) =>
        DateTimeOffset.TryParse(time.Text, CultureInfo.InvariantCulture, out var read) ? read : null;
}

/// <param name="End">The script's last line; null if the response was truncated.</param>
internal sealed record FlowLogPage(FlowLog Log, FlowLogEnd? End)
{
    public bool IsFull => Log.Flows.Count + Log.DamagedLines >= FlowLogFile.PageSize;
}

/// <param name="Now">The current time on the node's clock.</param>
/// <param name="Oldest">Flows before this time may have been deleted; null while the log was never rotated.</param>
internal sealed record FlowLogEnd(DateTimeOffset Now, DateTimeOffset? Oldest);
