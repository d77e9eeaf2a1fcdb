using System.Buffers.Binary;
using System.Net;
using System.Text.Json.Nodes;
using Slipway.Kernel.Tests.Service;

namespace Slipway.Kernel.Tests.Recorded;

/// <summary>Frames that arrived at a real Agave validator, and the answers of its RPC.</summary>
internal sealed class AgaveRecording
{
    public const string Validator = "198.51.100.12";

    private const int FileHeader = 24;
    private const int RecordHeader = 16;

    private readonly JsonNode _rpc;
    private readonly (string Identity, string Votes, string Nodes) _answers;

    /// <param name="alpenglow">The recording under Alpenglow, with Votor's packets; otherwise the one under TowerBFT.</param>
    public AgaveRecording(bool alpenglow)
    {
        var (traffic, rpc) = alpenglow ? ("alpenglow", "alpenglow-rpc") : ("traffic", "rpc");
        _answers = alpenglow
            ? ("before-identity-h", "before-vote-accounts", "before-cluster-nodes")
            : ("identity", "vote-accounts", "cluster-nodes");
        var folder = Path.Combine(AgentBuild.Root(), "tests", "Recordings", "agave");
        _rpc = JsonNode.Parse(File.ReadAllText(Path.Combine(folder, $"{rpc}.json")))!;
        var rows = File.ReadLines(Path.Combine(folder, $"{traffic}.tsv")).Skip(1).Select(line => line.Split('\t')).ToList();
        var frames = ReadPcap(File.ReadAllBytes(Path.Combine(folder, $"{traffic}.pcap")));
        Assert.Equal(rows.Count, frames.Count);
        Frames = [.. rows.Zip(frames, (row, frame) => new RecordedFrame(row[2], row[3], frame))];
    }

    public IReadOnlyList<RecordedFrame> Frames { get; }

    public string Answer(string request)
    {
        var name =
            request.Contains("getIdentity", StringComparison.Ordinal) ? _answers.Identity
            : request.Contains("getVoteAccounts", StringComparison.Ordinal) ? _answers.Votes
            : _answers.Nodes;
        return _rpc[name]!["answer"]!.ToJsonString();
    }

    /// <summary>The classic format, little-endian (man 5 pcap-savefile).</summary>
    private static List<byte[]> ReadPcap(ReadOnlySpan<byte> file)
    {
        var frames = new List<byte[]>();
        for (file = file[FileHeader..]; !file.IsEmpty; file = file[(RecordHeader + frames[^1].Length)..])
        {
            frames.Add(file.Slice(RecordHeader, BinaryPrimitives.ReadInt32LittleEndian(file[8..])).ToArray());
        }

        return frames;
    }
}

/// <param name="Port">The purpose of the port that it came to.</param>
/// <param name="Kind">The kind of message.</param>
internal sealed record RecordedFrame(string Port, string Kind, byte[] Bytes)
{
    /// <summary>The same IPv4 frame from another address. Its checksums are wrong then, which the filter does not look at.</summary>
    public byte[] From(string source)
    {
        var frame = Bytes.ToArray();
        IPAddress.Parse(source).GetAddressBytes().CopyTo(frame, 26);
        return frame;
    }
}
