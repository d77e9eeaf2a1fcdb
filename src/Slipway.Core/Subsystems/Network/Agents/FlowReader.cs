using System.ComponentModel;
using System.Globalization;
using Slipway.Core.Evidence.Answers;

namespace Slipway.Core.Flows;

/// <summary>
/// Parses the output of <c>hubble observe -o jsonpb</c>, which has one JSON object per line. Missing or malformed fields are ignored.
/// </summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class FlowReader
{
    /// <summary>The maximum length of a line. A flow takes about 2 KB, so a much longer line is not a flow.</summary>
    private const int LongestLine = 256 * 1024;

    private const int MaxNames = 8;

    /// <summary>Parses the output; null if it has unparsable lines and no flows.</summary>
    public static FlowLog? ReadAnswer(string text)
    {
        var log = Read(text);
        return log is { Flows.Count: 0, DamagedLines: > 0 } ? null : log;
    }

    public static FlowLog Read(string text)
    {
        ArgumentNullException.ThrowIfNull(text);
        var flows = new List<Flow>();
        var lost = 0L;
        var damaged = 0;
        foreach (var line in text.Split('\n', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries))
        {
            switch (line.Length <= LongestLine ? LenientJson.Read(line, ReadLine) : null)
            {
                case { Flow: { } flow }:
                    flows.Add(flow);
                    break;
                case { } other:
                    lost += other.Lost;
                    break;
                default:
                    damaged++;
                    break;
            }
        }

        return new FlowLog(flows, lost, damaged);
    }

    /// <summary>Parses one line; null if it is not Hubble output. Hubble's older format has no envelope around a flow.</summary>
    private static Line? ReadLine(LenientJson line) =>
        line["flow"].IsObject ? new Line(Read(line["flow"], line["node_name"].Text), 0)
        : line["verdict"].Text is not null ? new Line(Read(line, null), 0)
        : line["lost_events"].IsObject ? new Line(null, Math.Max(line["lost_events"]["num_events_lost"].Number ?? 0, 0))
        : line["node_status"].IsObject ? new Line(null, 0)
        : null;

    private static Flow Read(LenientJson flow, string? seenBy)
    {
        var protocol = flow["l4"].Names.FirstOrDefault() ?? "";
        var layer = flow["l4"][protocol];
        var node = flow["node_name"].Text is { Length: > 0 } own ? own : seenBy ?? "";
        return new Flow
        {
            Time = DateTimeOffset.TryParse(
                flow["time"].Text,
                CultureInfo.InvariantCulture,
                DateTimeStyles.AssumeUniversal | DateTimeStyles.AdjustToUniversal,
                out var time
            )
                ? time
                : default,
            Node = node[(node.LastIndexOf('/') + 1)..],
            Verdict = flow["verdict"].Text switch
            {
                "FORWARDED" or "REDIRECTED" or "TRANSLATED" or "TRACED" => FlowVerdict.Forwarded,
                "DROPPED" or "ERROR" => FlowVerdict.Dropped,
                "AUDIT" => FlowVerdict.Audit,
                _ => FlowVerdict.Other,
            },
            Reason = flow["drop_reason_desc"].Text ?? "",
            Event = flow["event_type"]["type"].Number switch
            {
                1 => FlowEvent.Drop,
                5 => FlowEvent.PolicyVerdict,
                129 => FlowEvent.Name,
                _ => FlowEvent.Other,
            },
            Ingress = flow["traffic_direction"].Text == "INGRESS",
            Reply = flow["is_reply"].Flag == true,
            Source = Peer(flow["source"], flow["IP"]["source"], flow["source_names"]),
            Destination = Peer(flow["destination"], flow["IP"]["destination"], flow["destination_names"]),
            Protocol = protocol,
            SourcePort = Port(layer["source_port"]),
            DestinationPort = Port(layer["destination_port"]),
            DnsName = flow["l7"]["dns"]["query"].Text?.TrimEnd('.') is { Length: > 0 } name ? name : null,
            Matched = flow["policy_match_type"].Number > 0,
            DeniedBy = [.. flow["ingress_denied_by"].Items.Concat(flow["egress_denied_by"].Items).Select(PolicyName).OfType<string>()],
        };
    }

    private static FlowPeer Peer(LenientJson peer, LenientJson address, LenientJson names)
    {
        var pod = peer["pod_name"].Text is { Length: > 0 } name ? name : null;
        const string reserved = "reserved:";
        var entities = peer["labels"]
            .Texts.Where(label => label.StartsWith(reserved, StringComparison.Ordinal))
            .Select(label => label[reserved.Length..])
            .ToList();
        return new FlowPeer
        {
            Address = address.Text ?? "",
            Namespace = peer["namespace"].Text,
            Pod = pod,
            // A control plane has both identities, remote-node and kube-apiserver. Prefer the identity of the node.
            Entity = pod is not null ? null : entities.Find(entity => entity != "kube-apiserver") ?? entities.FirstOrDefault(),
            Names = [.. names.Texts.Take(MaxNames)],
        };
    }

    private static int Port(LenientJson port) => port.Number is >= 0 and <= 65535 and { } number ? (int)number : 0;

    private static string? PolicyName(LenientJson policy) =>
        policy["namespace"].Text is { Length: > 0 } ns ? $"{ns}/{policy["name"].Text}" : policy["name"].Text;

    /// <param name="Flow">Null for a line that reports lost events or a node's status.</param>
    private sealed record Line(Flow? Flow, long Lost);
}

/// <param name="Lost">The number of events that Hubble lost. If it is above zero, the list of flows is incomplete.</param>
/// <param name="DamagedLines">The number of lines that could not be parsed.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record FlowLog(IReadOnlyList<Flow> Flows, long Lost, int DamagedLines);
