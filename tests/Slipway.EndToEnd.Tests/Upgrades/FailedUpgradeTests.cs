using System.Security.Cryptography;
using Slipway.Cli;
using Slipway.EndToEnd.Tests.Kills;
using Slipway.Rehearsal;

namespace Slipway.EndToEnd.Tests.Upgrades;

public sealed class FailedUpgradeTests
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
    public async Task A_holder_that_hangs_after_its_trial_fails_the_run_with_a_hint_that_works()
    {
        var hang = new Fault
        {
            Kind = FaultKind.Misconfiguration,
            Misconfiguration = Misconfiguration.HolderHangs,
            Node = "w2",
            Phase = "night",
        };
        await using var lab = new UpgradeLab(await Lab.StartAsync(1, 2, [hang], Cancel));
        await lab.Lab.ChangeSpecAsync(spec => spec + Pair, Cancel);
        await RunAsync("up", ExitCodes.Ok, "no Secret yet");
        var key = $"--from-literal=identity.json=[{string.Join(',', RandomNumberGenerator.GetBytes(64))}]";
        await lab.KubectlAsync("create", "secret", "generic", "main-keys", "-n", "validators", key);
        await RunAsync("up", ExitCodes.Ok, "main votes");
        await lab.Lab.ChangeSpecAsync(spec => spec.Replace("v4.5.0", "v4.5.1", StringComparison.Ordinal), Cancel);
        await RunAsync("up --trial-time 2s", ExitCodes.Ok, "w2 has proven the new settings");

        lab.Lab.Host.BeginPhase(hang.Phase);

        await RunAsync("up", ExitCodes.Preflight, "slipway validator switch main --to w1");
        await RunAsync("validator switch main --to w1", ExitCodes.Ok, "w1");

        async Task RunAsync(string command, int exitCode, string says)
        {
            var run = await lab.Lab.SlipwayAsync([.. command.Split(' '), "--yes", "--progress", "plain"]);
            var printed = run.Out + run.Error;
            Assert.True(run.ExitCode == exitCode && printed.Contains(says, StringComparison.Ordinal), $"{command}: {run}");
        }
    }
}
