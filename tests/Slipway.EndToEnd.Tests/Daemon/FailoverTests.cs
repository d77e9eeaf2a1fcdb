using System.Collections.Concurrent;
using System.Security.Cryptography;
using System.Text.Json.Nodes;
using Slipway.EndToEnd.Tests.Kills;
using Slipway.EndToEnd.Tests.Upgrades;
using Slipway.Rehearsal;
using Slipway.Testing.Simulation.Commands;

namespace Slipway.EndToEnd.Tests.Daemon;

/// <summary>In this story the holder's machine dies beside a daemon whose policy is observe.</summary>
public sealed class FailoverTests
{
    private const string Pair = """

        policies: {gossip: 8000-8030}
        validators:
          - name: main
            image: registry.example/agave:v4.5.0
            cluster: testnet
            voteAccount: Vote111111111111111111111111111111111111111
            nodes: [w1, w2]
            failover: report
        """;

    private const string Fence = """
        #!/bin/sh
        echo "$1 $2 ${SLIPWAY_WEBHOOK_URL-without the URL}" >> "$0.calls"
        """;

    private readonly ConcurrentQueue<string> _messages = [];
    private readonly ConcurrentQueue<string> _log = [];

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Fact]
    public async Task It_reports_first_then_respects_a_pause_and_fails_over_by_the_last_good_spec()
    {
        var powerLoss = new Fault
        {
            Kind = FaultKind.NeverBack,
            Node = "w1",
            Phase = "night",
        };
        await using var lab = await Lab.StartAsync(1, 2, [powerLoss], Cancel);
        var (fence, listen, token) = (Path.Combine(lab.Folder, "fence"), DaemonAddress.Next(), $"{Guid.NewGuid():N}");
        await File.WriteAllTextAsync(fence, Fence, Cancel);
        File.SetUnixFileMode(fence, UnixFileMode.UserRead | UnixFileMode.UserExecute);
        await StartPairAsync(lab);
        await using var receiver = new LoopbackServer(async call =>
            _messages.Enqueue($"{(await JsonNode.ParseAsync(call.Request.InputStream, cancellationToken: Cancel))!["text"]}")
        );
        var variables = new Dictionary<string, string> { ["SLIPWAY_WEBHOOK_URL"] = $"{receiver.Address}{token}" };
        var start = new SlipwayProcess.Start { Folder = lab.Folder, Variables = variables };
        using var daemon = SlipwayProcess.Launch(start, "serve", "--listen", listen, "--fence-command", fence);
        daemon.OutputDataReceived += (_, line) => _log.Enqueue(line.Data ?? "");
        daemon.BeginOutputReadLine();
        try
        {
            await UntilAsync(_log, "the leader is this daemon");
            lab.Host.BeginPhase(powerLoss.Phase);
            await UntilAsync(_messages, "would now cut the power of w1");

            await RunAsync(lab, "pause");
            await lab.ChangeSpecAsync(spec => spec.Replace("failover: report", "failover: on", StringComparison.Ordinal), Cancel);
            await UntilAsync(_log, "watching the votes of main; failover: on");
            await UntilAsync(_messages, "the daemon is paused");
            Assert.False(File.Exists($"{fence}.calls"));

            File.Copy(Path.Combine(lab.Folder, "cluster.yaml"), Path.Combine(lab.Folder, "good.yaml"));
            await lab.ChangeSpecAsync(spec => spec + "\ntypo: true\n", Cancel);
            await UntilAsync(_log, "something is wrong here");
            await RunAsync(lab, "resume", "-f", "good.yaml");
            await UntilAsync(_messages, "Cluster rehearsal (simulated): Failover done: w2 is the holder of main");

            using var http = new HttpClient { BaseAddress = new Uri($"http://{listen}") };
            Assert.Matches("failover from w1 to w2 .* done. Reason: w2 saw no votes from w1", await http.GetStringAsync("", Cancel));
            Assert.Matches("\nslipway_failovers_total{pair=\"main\"} 1\n", await http.GetStringAsync("metrics", Cancel));
            Assert.Equal($"w1 {lab.Host.Nodes[1].Address} without the URL\n", await File.ReadAllTextAsync($"{fence}.calls", Cancel));
            Assert.DoesNotContain(_log, line => line.Contains(token, StringComparison.Ordinal));
        }
        finally
        {
            daemon.Kill();
            await daemon.WaitForExitAsync(CancellationToken.None);
        }

        async Task UntilAsync(ConcurrentQueue<string> lines, string text)
        {
            using var patience = new CancellationTokenSource(SlipwayProcess.Patience);
            while (!lines.Any(line => line.Contains(text, StringComparison.Ordinal)))
            {
                Assert.False(patience.IsCancellationRequested || daemon.HasExited, $"'{text}' did not come:\n{string.Join('\n', _log)}");
                await Task.Delay(TimeSpan.FromSeconds(0.1), Cancel);
            }
        }
    }

    private static async Task StartPairAsync(Lab lab)
    {
        var key = Path.Combine(lab.Folder, "key");
        await File.WriteAllTextAsync(key, $"[{string.Join(',', RandomNumberGenerator.GetBytes(64))}]", Cancel);
        await lab.ChangeSpecAsync(spec => spec + Pair, Cancel);
        await RunAsync(lab, "up", "--yes");
        var source = $"--from-file=identity.json={key}";
        await new UpgradeLab(lab).KubectlAsync("create", "secret", "generic", "main-keys", "-n", "validators", source);
        await RunAsync(lab, "up", "--yes");
    }

    private static async Task RunAsync(Lab lab, params string[] words)
    {
        var run = await lab.SlipwayAsync(words);
        Assert.True(run.ExitCode == 0, run.Error);
    }
}
