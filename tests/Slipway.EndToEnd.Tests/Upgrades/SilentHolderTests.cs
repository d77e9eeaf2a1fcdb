using System.Security.Cryptography;
using Slipway.Cli;
using Slipway.EndToEnd.Tests.Kills;
using Slipway.Rehearsal;

namespace Slipway.EndToEnd.Tests.Upgrades;

public sealed class SilentHolderTests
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

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Fact]
    public async Task A_holder_that_hangs_fails_the_run_with_the_command_for_a_switch()
    {
        var hang = new Fault
        {
            Kind = FaultKind.Misconfiguration,
            Misconfiguration = Misconfiguration.HolderHangs,
            Node = "w1",
            Phase = "night",
        };
        await using var lab = new UpgradeLab(await Lab.StartAsync(1, 2, [hang], Cancel));
        await lab.Lab.ChangeSpecAsync(spec => spec + Pair, Cancel);
        await RunAsync("up", ExitCodes.Ok, "no Secret yet");
        var key = $"--from-literal=identity.json=[{string.Join(',', RandomNumberGenerator.GetBytes(64))}]";
        await lab.KubectlAsync("create", "secret", "generic", "main-keys", "-n", "validators", key);
        await lab.Lab.ChangeSpecAsync(spec => spec.Replace("8030}", "8030, rpcClients: [operators]}", StringComparison.Ordinal), Cancel);
        await RunAsync("up", ExitCodes.Ok, "main votes");

        lab.Lab.Host.BeginPhase(hang.Phase);

        await RunAsync("up", ExitCodes.Preflight, "slipway validator switch main --to w2");
        await RunAsync("rollback", ExitCodes.Preflight, "slipway validator switch main --to w2");
        await RunAsync("rollback --skip-catch-up", ExitCodes.Ok, "main is not seen to vote");

        async Task RunAsync(string command, int exitCode, string says)
        {
            var run = await lab.Lab.SlipwayAsync([.. command.Split(' '), "--yes", "--progress", "plain"]);
            var printed = run.Out + run.Error;
            Assert.True(run.ExitCode == exitCode && printed.Contains(says, StringComparison.Ordinal), $"{command}: {run}");
        }
    }
}
