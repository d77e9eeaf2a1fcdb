using System.Collections.Concurrent;
using System.Net;
using System.Text.Json.Nodes;
using Slipway.Core.Ports;
using Slipway.Testing.Simulation.Commands;

namespace Slipway.Cluster.Tests.Real;

/// <summary>Runs 'slipway serve' twice, receives the webhook of both, and lets a test answer for their fence command.</summary>
internal sealed class FailoverDaemons : IDisposable
{
    public const string Election = "slipway-serve";

    private const string Webhook = "http://127.0.0.1:9480/";

    private readonly TemporaryFolder _folder = new();
    private readonly HttpListener _receiver = new() { Prefixes = { Webhook } };
    private readonly Dictionary<string, Daemon> _running = [];
    private readonly ILeases _election;
    private readonly string _spec;
    private int _starts;

    public FailoverDaemons(ICluster api, string spec)
    {
        (_election, _spec) = (api.SelectLease(Election), spec);
        File.Copy(Path.Combine(AppContext.BaseDirectory, "Real", "fence.sh"), _folder.At("fence"));
        _receiver.Start();
        _ = ReceiveAsync();
        StartOne();
        StartOne();
    }

    public ConcurrentQueue<(DateTimeOffset Time, string Text)> Messages { get; } = [];

    /// <summary>Each of these files has the arguments of a call of the fence command that has got no answer.</summary>
    public IReadOnlyList<string> FenceCalls => Directory.GetFiles(_folder.Path, "*.call");

    public string Log =>
        string.Join('\n', Directory.GetFiles(_folder.Path, "*.log").SelectMany(log => File.ReadLines(log).TakeLast(40).Prepend(log)));

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    public static void AnswerFence(string call, int exitCode) => File.Move(call, $"{call}.{exitCode}");

    public bool HasTold(string text) => Messages.Any(message => message.Text.Contains(text, StringComparison.Ordinal));

    public Task AwaitMessageAsync(string text) => UntilAsync($"the webhook gets '{text}'", () => HasTold(text));

    public Task AwaitLeaderAsync() =>
        TestCluster.UntilAsync("a daemon leads", async () => FindRunning(await _election.LeaseAsync(Cancel)) is not null);

    public Task UntilAsync(string what, Func<bool> holds) =>
        TestCluster.UntilAsync(
            what,
            () =>
            {
                _running.Values.ToList().ForEach(daemon => daemon.ThrowIfEnded());
                return Task.FromResult(holds());
            },
            pauseMilliseconds: 50
        );

    /// <summary>Kills the leader and starts a new daemon. The Lease is cut short, since <see cref="ServeTests"/> waits one out.</summary>
    public async Task KillLeaderAsync()
    {
        string? leader = null;
        await TestCluster.UntilAsync("a daemon leads", async () => (leader = FindRunning(await _election.LeaseAsync(Cancel))) is not null);
        _running[leader!].Dispose();
        _running.Remove(leader!);
        if (await _election.LeaseAsync(Cancel) is { Holder: { } holder } seen && FindRunning(seen) is null)
        {
            await _election.TryHoldAsync(seen, holder, TimeSpan.FromSeconds(1), Cancel);
        }

        await AwaitLeaderAsync();
        StartOne();
    }

    public void KillAll()
    {
        _running.Values.ToList().ForEach(daemon => daemon.Dispose());
        _running.Clear();
    }

    public void Dispose()
    {
        KillAll();
        _receiver.Close();
        _folder.Dispose();
    }

    /// <summary>A daemon's name in the Lease begins with its host name.</summary>
    private string? FindRunning(SharedLease lease) => _running.Keys.FirstOrDefault(name => name == lease.Holder?.Split('_')[0]);

    private void StartOne()
    {
        var name = $"daemon{++_starts}";
        var script =
            $"hostname {name}; SLIPWAY_WEBHOOK_URL={Webhook} exec \"$0\" serve -f \"$1\" --fence-command \"$2\" --fence-timeout 10s "
            + $"--lease 20s --listen 127.0.0.1:{9480 + _starts} --state-dir {name}";
        _running[name] = new Daemon(
            _folder.At($"{name}.log"),
            ["unshare", "--uts", "bash", "-ec", script, SlipwayProcess.Program, _spec, _folder.At("fence")]
        );
    }

    private async Task ReceiveAsync()
    {
        while (true)
        {
            _ = KeepAsync(await _receiver.GetContextAsync());
        }
    }

    private async Task KeepAsync(HttpListenerContext call)
    {
        using var response = call.Response;
        var body = await JsonNode.ParseAsync(call.Request.InputStream, cancellationToken: Cancel);
        Messages.Enqueue((DateTimeOffset.UtcNow, $"{body!["text"]}"));
    }
}
