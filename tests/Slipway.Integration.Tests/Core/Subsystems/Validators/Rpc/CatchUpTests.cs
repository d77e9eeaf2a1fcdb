using System.Diagnostics;
using System.Net;
using System.Net.Sockets;
using System.Text;
using System.Text.Json.Nodes;
using Slipway.Core.Validators;

namespace Slipway.Integration.Tests.Core.Subsystems.Validators.Rpc;

/// <summary>One table of cases runs against the rule that gates and status use, and against the readiness probe in a real shell.</summary>
public sealed class CatchUpTests : IDisposable
{
    private const long Now = 1_800_000_000;

    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("slipway-");

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    public void Dispose() => _folder.Delete(recursive: true);

    /// <summary>The first four rows are from a recorded restart of Jito 4.3, at its seconds 0 to 1, 1 to 2, 2 to 5 and 5 to 9.</summary>
    [Theory]
    [InlineData(4077, 4102, 4091, 4102, null, 0, nameof(ReplayState.GetsNoShreds), "no shreds after slot 4102")]
    [InlineData(4091, 4102, 4102, 4102, null, 1, nameof(ReplayState.GetsNoShreds), "no shreds after slot 4102")]
    [InlineData(4102, 4102, 4102, 4102, null, 2, nameof(ReplayState.Stalled), "stands still at slot 4102")]
    [InlineData(4102, 4102, 4142, 4273, null, 5, nameof(ReplayState.Behind), "131 slots behind")]
    [InlineData(1000, 0, 1008, 0, 0, 60, nameof(ReplayState.Starting), "is starting")]
    [InlineData(1000, 1500, 1000, 1508, 0, 60, nameof(ReplayState.Stalled), "stands still")]
    [InlineData(1000, 1017, 1008, 1025, 0, 60, nameof(ReplayState.Behind), "17 slots behind")]
    [InlineData(1000, 1016, 1008, 1024, null, 12, nameof(ReplayState.CaughtUp), "")]
    [InlineData(1000, 1002, 1008, 1010, null, 11, nameof(ReplayState.Unconfirmed), "not yet kept up")]
    [InlineData(1000, 1002, 1008, 1010, 4, 0, nameof(ReplayState.Unconfirmed), "not yet kept up")]
    [InlineData(1000, 1002, 1008, 1010, -4, 0, nameof(ReplayState.Unconfirmed), "not yet kept up")]
    [InlineData(1000, 1002, 1008, 1010, 3, 0, nameof(ReplayState.CaughtUp), "")]
    [InlineData(1000, 1002, 1008, 1010, 1800, 12, nameof(ReplayState.CaughtUp), "")]
    public async Task The_rule_and_the_probe_agree(
        long slotBefore,
        long receivedBefore,
        long slot,
        long received,
        int? blockAge,
        int keptUp,
        string state,
        string words
    )
    {
        var signs = new ReplayEvidence(new(slotBefore, receivedBefore), new(slot, received))
        {
            BlockAge = blockAge * TimeSpan.FromSeconds(1),
            KeptUpFor = TimeSpan.FromSeconds(keptUp),
        };

        await ProbeAsync(new(new(1, 1), new(2, 2)), Now - keptUp);
        var (isReady, output) = await ProbeAsync(signs, Now);

        Assert.Equal((state, state == nameof(ReplayState.CaughtUp)), ($"{CatchUp.Judge(signs)}", isReady));
        Assert.Contains(words, output, StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_probe_tells_why_a_client_is_not_healthy()
    {
        const string Sick = """{"error":{"code":-32005,"message":"Node is behind by 139 slots"}}""";

        Assert.Equal((false, $"getHealth: {Sick}\n"), await ProbeAsync(new(new(1, 1), new(2, 2)), Now, Sick));
    }

    [Theory]
    [InlineData(0, 1002, 1010, 60, nameof(ReplayState.CaughtUp))]
    [InlineData(0, 1002, 1010, 0, nameof(ReplayState.Unconfirmed))]
    [InlineData(0, 1010, 1010, 60, nameof(ReplayState.Unconfirmed))]
    [InlineData(60, 1100, 1100, 0, nameof(ReplayState.Behind))]
    [InlineData(60, 500, 500, 60, nameof(ReplayState.CaughtUp))]
    public void A_witness_confirms_only_when_it_has_caught_up_itself(int keptUp, long before, long now, int witnessKeptUp, string state)
    {
        var signs = new ReplayEvidence(new(1000, 1002), new(1008, 1010))
        {
            KeptUpFor = TimeSpan.FromSeconds(keptUp),
            Witness = new(new(before, before), new(now, now)) { KeptUpFor = TimeSpan.FromSeconds(witnessKeptUp) },
        };

        Assert.Equal(state, $"{CatchUp.Judge(signs)}");
    }

    [Theory]
    [InlineData(3264, 3880, 3265L)]
    [InlineData(3259, 3880, 3264L)]
    [InlineData(3200, 3880, null)]
    [InlineData(3267, 3880, null)]
    [InlineData(3263, 3263, null)]
    public void A_client_lacks_its_own_block_when_that_is_next_and_later_ones_arrive(long slot, long received, long? block) =>
        Assert.Equal(block, CatchUp.FindMissingOwnBlock(new(slot, received), new([3264, 3265, 3266, 3267], 8192)));

    private async Task<(bool IsReady, string Output)> ProbeAsync(ReplayEvidence signs, long now, string health = """{"result":"ok"}""")
    {
        using var listener = new TcpListener(IPAddress.Loopback, 0);
        listener.Start();
        var script = ValidatorScripts
            .Ready.Replace("/dev/shm", _folder.FullName, StringComparison.Ordinal)
            .Replace("T' -1", $"T' {now}", StringComparison.Ordinal);
        string[] arguments = ["-c", script, "ready", $"{((IPEndPoint)listener.LocalEndpoint).Port}", $"{CatchUp.MaxSlotsBehind}", "0"];
        using var probe = Process.Start(new ProcessStartInfo("bash", arguments) { RedirectStandardOutput = true })!;
        var (ended, asked) = (probe.WaitForExitAsync(Cancel), new HashSet<string>());
        while (await Task.WhenAny(ended, listener.AcceptTcpClientAsync(Cancel).AsTask()) is Task<TcpClient> accepted)
        {
            using var client = await accepted;
            using var reader = new StreamReader(client.GetStream());
            var method = await ReadMethodAsync(reader);
            var reading = asked.Add(method) ? signs.Before : signs.Now;
            var answer = method switch
            {
                "getHealth" => health,
                "getSlot" => $$"""{"result":{{reading.Replayed}}}""",
                "getMaxShredInsertSlot" => $$"""{"result":{{reading.Received}}}""",
                "getAccountInfo" when signs.BlockAge is { } age => $$"""{"unixTimestamp":{{now - (long)age.TotalSeconds}}}""",
                _ => """{"error":{"code":-32601}}""",
            };
            await client.GetStream().WriteAsync(Encoding.UTF8.GetBytes($"HTTP/1.0 200 OK\r\n\r\n{answer}\n"), Cancel);
        }

        return (probe.ExitCode == 0, await probe.StandardOutput.ReadToEndAsync(Cancel));
    }

    private static async Task<string> ReadMethodAsync(StreamReader request)
    {
        char[] body = [];
        while (await request.ReadLineAsync(Cancel) is { Length: > 0 } header)
        {
            body = header.Split(' ') is ["Content-Length:", var text] && int.TryParse(text, out var length) ? new char[length] : body;
        }

        await request.ReadBlockAsync(body, Cancel);
        return (string)JsonNode.Parse(new string(body))!["method"]!;
    }
}
