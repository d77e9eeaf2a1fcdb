using Slipway.Cli.Filter;
using Slipway.Cli.Input;
using Slipway.Cli.Output;
using Slipway.Core.Failures;
using Slipway.Core.Files;
using Slipway.Xdp;
using Slipway.Xdp.Limits;
using Slipway.Xdp.Reference;
using Slipway.Xdp.Status;
using Spectre.Console;

namespace Slipway.Cli.Commands.Filter;

internal sealed class XdpExplainCommand : XdpCommand
{
    /// <summary>The largest accepted frame, in bytes: a 65,536-byte packet plus the 14-byte Ethernet header.</summary>
    private const int LargestFrame = 65_550;

    private readonly FileArgument _packet = new(
        "packet",
        "an Ethernet frame as hexadecimal digits, @file (digits or raw bytes), or - for standard input",
        [".hex", ".bin"]
    );

    public XdpExplainCommand()
        : base(
            "explain",
            "Explain why the XDP filter would pass or drop a packet. Uses each node's current tables, and ignores rate limits"
        )
    {
        Arguments.Add(_packet);
    }

    public override IReadOnlyList<Example> Examples { get; } =
    [
        new("slipway xdp explain @packet.hex --node worker1", "explain the decision of worker1 for this packet"),
        new("slipway xdp explain 0242ac110002… -o json", "print JSON for a script"),
    ];

    public override async Task<int> ExecuteAsync(CommandContext context, CancellationToken cancellationToken)
    {
        var frame = await FrameAsync(context, cancellationToken);
        var (_, reports) = await ReadAsync(context, tables: true, cancellationToken);
        var verdicts = reports.Select(report => Explain(report, frame)).ToList();
        context.Output.Write("XdpExplanation", new Explanation(frame.Length, verdicts), console => Write(console, verdicts));
        return verdicts.All(verdict => verdict.Problem is null) ? ExitCodes.Ok : ExitCodes.Failure;
    }

    private static NodeVerdict Explain(NodeFilterReport report, byte[] frame)
    {
        if (report.Tables is not { } tables)
        {
            return Unknown(report.Problems is [var problem, ..] ? problem : $"{FilterReader.TablesFile} not found");
        }

        if (report.Status?.Guard is { Armed: false })
        {
            tables = tables with { Mode = FilterMode.Observe };
        }

        try
        {
            var read = AgentTablesReader.Read(tables, report.Status?.HeartbeatStale ?? true);
            var (judgement, steps) = new ReferenceFilter(read with { Spared = [.. ListSparedPools(report.Status)] }).Explain(frame);
            return new NodeVerdict(report.Node, judgement.Verdict, judgement.Reason, judgement.Role, judgement.Class, steps, null);
        }
        catch (FormatException error)
        {
            return Unknown($"{FilterReader.TablesFile} contains an invalid address: {error.Message}");
        }

        NodeVerdict Unknown(string why) => new(report.Node, null, null, null, null, [], why);
    }

    private static IEnumerable<PoolId> ListSparedPools(AgentStatus? status) =>
        status switch
        {
            { Guard.Armed: true, Floods.Count: > 0 } => PoolId.All.Except(
                status.Floods.Select(flood => new PoolId(flood.Role, flood.Group))
            ),
            // Agents before 0.6.0 do not report individual floods, and enforce the rate limits on all ports at once during a flood.
            { Guard.SparesPeers: true } => PoolId.All.Where(pool => pool.IsOfPeers),
            _ => [],
        };

    private async Task<byte[]> FrameAsync(CommandContext context, CancellationToken cancellationToken)
    {
        var given = context.Get(_packet)!;
        var name = given.StartsWith('@') ? given[1..] : given;
        var content =
            given.StartsWith('@') ? Bytes(context, name)
            : given == TextFiles.StandardInput
                ? System.Text.Encoding.ASCII.GetBytes(await TextFiles.ReadAsync(context, given, cancellationToken))
            : System.Text.Encoding.ASCII.GetBytes(given);
        var digits = content.Where(value => !char.IsWhiteSpace((char)value) && value is not (byte)':').ToArray();
        var frame =
            digits.Length > 0 && digits.All(value => char.IsAsciiHexDigit((char)value)) && digits.Length % 2 == 0
                ? Convert.FromHexString(System.Text.Encoding.ASCII.GetString(digits))
            : given.StartsWith('@') ? content
            : throw TextFiles.Bad("packet", "not an even number of hexadecimal digits", "a frame such as 0242ac110002…, or @file");
        return frame.Length is > 0 and <= LargestFrame
            ? frame
            : throw TextFiles.Bad("packet", $"a frame of {frame.Length:N0} bytes", $"1 to {LargestFrame:N0}");
    }

    private static byte[] Bytes(CommandContext context, string name)
    {
        try
        {
            return RegularFile.ReadBytes(context.FullPath(name), 4 * LargestFrame);
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            throw new SlipwayException(FailureReason.BadInput, $"{name} cannot be read: {error.Message}", error);
        }
    }

    private static void Write(IAnsiConsole console, IReadOnlyList<NodeVerdict> verdicts)
    {
        foreach (var verdict in verdicts)
        {
            if (verdict.Problem is { } problem)
            {
                console.Line($"[yellow]{verdict.Node}: {problem}[/]");
                continue;
            }

            var reason = verdict.Reason?.ToString() ?? "the filter is off";
            console.Line($"[bold]{verdict.Node}: {verdict.Verdict}[/] ({reason}; role {verdict.Role}, class {verdict.Class})");
            foreach (var step in verdict.Steps)
            {
                var place = step.Offset is { } offset ? $"{offset, 5}" : "    -";
                var wanted = step.Expected.Length > 0 ? $", {(step.Holds ? "as" : "not")} {step.Expected}" : "";
                console.WriteLine($"  {place}  {step.Field}: {step.Found}{wanted}");
            }
        }
    }

    internal sealed record Explanation(int Bytes, IReadOnlyList<NodeVerdict> Nodes);

    internal sealed record NodeVerdict(
        string Node,
        Verdict? Verdict,
        Reason? Reason,
        PortRole? Role,
        PeerClass? Class,
        IReadOnlyList<ExplainStep> Steps,
        string? Problem
    );
}
