using System.Security.Cryptography;
using System.Text.Json.Nodes;
using Slipway.Cli;
using Slipway.EndToEnd.Tests.Kills;
using Slipway.Rehearsal;

namespace Slipway.EndToEnd.Tests.Upgrades;

/// <summary>This story stops, empties and starts a rehearsed pair.</summary>
public sealed class StoppedValidatorTests : IAsyncLifetime
{
    private const string Pair = """

        policies: {gossip: 8000-8030}
        validators:
          - name: main
            image: registry.example/agave:v4.5.0
            cluster: testnet
            voteAccount: Vote111111111111111111111111111111111111111
            nodes: [w1, w2]
        """;

    private UpgradeLab _lab = null!;

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    public async ValueTask InitializeAsync() => _lab = new(await Lab.StartAsync(1, 2, Cancel));

    public ValueTask DisposeAsync() => _lab.DisposeAsync();

    [Fact]
    [Trait("Needs", "clang")]
    public async Task A_stop_lasts_until_a_start_and_the_identity_ends_with_one_holder()
    {
        await _lab.Lab.ChangeSpecAsync(spec => spec + Pair, Cancel);
        await RunAsync("up");
        var key = $"--from-literal=identity.json=[{string.Join(',', RandomNumberGenerator.GetBytes(64))}]";
        await _lab.KubectlAsync("create", "secret", "generic", "main-keys", "-n", "validators", key);
        await RunAsync("up");

        await StopTheHolderAsync();
        await ChangeTheClusterAsync();
        await SwitchBesideAStoppedHolderAsync();
        await EmptyAHolderWithoutASpareAsync();
    }

    private async Task StopTheHolderAsync()
    {
        await RunAsync("validator logs main", says: "agave:v4.5.0");
        await RunAsync("validator empty w1", 7, "it is not stopped");
        await RunAsync("validator stop w1", says: "move the staked identity to w2");
        await RunAsync("plan --detailed-exitcode", says: "stays stopped on w1");
        await RunAsync("reboot w1");
        await RunAsync("validator stop w2", 7, "its spare is stopped");
        await RunAsync("validator switch", 7, "slipway validator start w1");
        await RunAsync("reboot w2", ExitCodes.TimedOut, "slipway validator start w1");
        await RunAsync("validator run w1 -- ls -o --help", says: "pretends to run: ls -o --help");
        await RunAsync("validator run w1 -- false", 1, "exit code 1");
        await ExpectAsync(pods: "w2-0", holder: "w2");
    }

    private async Task ChangeTheClusterAsync()
    {
        await ChangeAsync("testnet", "mainnet");
        await RunAsync("up", 7, "slipway validator empty main");
        await RunAsync("validator stop main", says: "voting stops");
        await _lab.Lab.RunAsync(new(CrashStage.Intended, 3), "validator", "empty", "main", "--yes");
        await RunAsync("validator start main", 7, "half emptied");
        await RunAsync("validator empty main", says: "/data/ledger, /data/accounts");
        var up = await RunAsync("up", says: "it stays stopped");

        // The plan and the report each have the warning.
        Assert.Equal(2, up.Split('\n').Count(line => line.Contains("main stays stopped on w1", StringComparison.Ordinal)));
        Assert.DoesNotContain("warning: main is not seen to vote", up, StringComparison.Ordinal);
        await RunAsync("validator start main");
        await ExpectAsync(pods: "w1-0 w2-0", holder: "w2");
    }

    private async Task SwitchBesideAStoppedHolderAsync()
    {
        await RunAsync("validator stop main");
        await ChangeAsync("v4.5.0", "v4.5.1");
        await RunAsync("up");
        await RunAsync("rollback", says: "it stays stopped");
        await ChangeAsync("v4.5.1", "v4.5.0");
        await RunAsync("validator start w1", says: "no node is seen to vote");
        await RunAsync("validator switch", says: "w2 stays stopped");
        await RunAsync("validator start w2");
        await ExpectAsync(pods: "w1-0 w2-0", holder: "w1");
    }

    private async Task EmptyAHolderWithoutASpareAsync()
    {
        await RunAsync("validator stop main");
        await RunAsync("validator empty w1");
        await RunAsync("validator start w1", says: "no other node votes");
        await ChangeAsync("[w1, w2]", "[w1]");
        await RunAsync("up");
        await RunAsync("validator stop w1", says: "voting stops");
        await RunAsync("validator empty w1", says: "w1  lost   its validator's ledger");
        await RunAsync("validator start w1", says: "no other node votes");
        await ExpectAsync(pods: "w1-0", holder: "w1");
    }

    private Task ChangeAsync(string from, string to) =>
        _lab.Lab.ChangeSpecAsync(spec => spec.Replace(from, to, StringComparison.Ordinal), Cancel);

    private async Task ExpectAsync(string pods, string holder)
    {
        var reports = JsonNode.Parse((await _lab.Lab.SlipwayAsync("validator", "status", "-o", "json")).Out)!["validators"]!.AsArray();
        Assert.Equal(holder, $"{Assert.Single(reports, report => $"{report!["role"]}" == "holder")!["node"]}");
        Assert.Equal(pods, await _lab.KubectlAsync("get", "-n", "validators", "pods", "-o", "jsonpath={.items[*].metadata.name}"));
    }

    private async Task<string> RunAsync(string command, int exitCode = 0, string says = "")
    {
        var run = await _lab.Lab.SlipwayAsync(["--yes", .. command.Split(' ')]);
        var text = run.Out + run.Error;
        Assert.True(run.ExitCode == exitCode && text.Contains(says, StringComparison.Ordinal), $"{command}: {run.ExitCode}\n{text}");
        return text;
    }
}
