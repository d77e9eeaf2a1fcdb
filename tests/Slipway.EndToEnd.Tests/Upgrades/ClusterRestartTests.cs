using System.Security.Cryptography;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Slipway.EndToEnd.Tests.Kills;
using Slipway.Rehearsal;

namespace Slipway.EndToEnd.Tests.Upgrades;

/// <summary>Runs the steps of docs/how-to/join-a-cluster-restart.md on a rehearsed pair whose chain has halted.</summary>
public sealed class ClusterRestartTests
{
    private const string Pair = """

        policies: {gossip: 8000-8030}
        validators:
          - name: main
            image: registry.example/agave:v4.5.0
            voteAccount: Vote111111111111111111111111111111111111111
            nodes: [w1, w2]

        """;

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Fact]
    public async Task The_page_brings_the_holder_back_with_its_identity_while_no_slot_passes()
    {
        var page = await File.ReadAllTextAsync(Path.Combine(AppContext.BaseDirectory, "how-to/join-a-cluster-restart.md"), Cancel);
        var sections = page.Replace("worker", "w", StringComparison.Ordinal).Split("\n## ");
        Fault[] faults = [Order(Misconfiguration.ChainHalts), Order(Misconfiguration.ChainResumes)];
        await using var lab = new UpgradeLab(await Lab.StartAsync(1, 2, faults, Cancel));
        var spec = lab.Lab.Host.ClusterYaml() + Pair;
        await lab.Lab.ChangeSpecAsync(_ => spec, Cancel);
        await RunAsync("up --yes");
        var key = $"--from-literal=identity.json=[{string.Join(',', RandomNumberGenerator.GetBytes(64))}]";
        await lab.KubectlAsync("create", "secret", "generic", "main-keys", "-n", "validators", key);
        await RunAsync("up --yes");

        lab.Lab.Host.BeginPhase(nameof(Misconfiguration.ChainHalts));
        await FollowAsync("1. ");
        var status = (await RunAsync("status")).ReplaceLineEndings(" ");
        Assert.Contains("to start it, run 'slipway validator start main'", status, StringComparison.Ordinal);
        Assert.Contains("matches the spec, but", status, StringComparison.Ordinal);

        await FollowAsync("2. ");
        await FollowAsync("3. ");
        await RunAsync("validator restart w1 --yes");
        var refusal = await RunAsync("validator switch main --yes", exitCode: 7);
        Assert.Contains("while the Solana cluster is halted", refusal, StringComparison.Ordinal);
        var reports = JsonNode.Parse((await lab.Lab.SlipwayAsync("validator", "status", "-o", "json")).Out)!["validators"]!.AsArray();
        Assert.Equal(["holder supermajority", "spare supermajority"], reports.Select(one => $"{one!["role"]} {one["startStage"]}"));

        Assert.Contains("cluster halted", (await lab.Lab.SlipwayAsync("validator", "status")).Out, StringComparison.Ordinal);

        lab.Lab.Host.BeginPhase(nameof(Misconfiguration.ChainResumes));
        await FollowAsync("4. ");
        await FollowAsync("Verify the result");
        Assert.DoesNotContain(
            "--wait-for-supermajority=",
            await lab.KubectlAsync("get", "pods", "-n", "validators", "-o", "json"),
            StringComparison.Ordinal
        );

        async Task FollowAsync(string heading)
        {
            var step = sections.Single(section => section.StartsWith(heading, StringComparison.Ordinal));
            var arguments = Regex.Match(step, @"(?m)^    arguments:(\n      - .+)+").Value;
            await lab.Lab.ChangeSpecAsync(_ => $"{spec}{arguments}\n", Cancel);
            var commands = step.Split("\n$ slipway ")[1..].Select(rest => rest.Split('\n')[0]).ToList();
            Assert.NotEmpty(commands);
            foreach (var command in commands)
            {
                await RunAsync(Approve(command));
            }
        }

        async Task<string> RunAsync(string command, int exitCode = 0)
        {
            var run = await lab.Lab.SlipwayAsync(command.Split(' '));
            Assert.True(run.ExitCode == exitCode, $"{command}: {run.ExitCode}\n{run.Out}{run.Error}");
            return run.Out + run.Error;
        }
    }

    private static string Approve(string command) =>
        command.Split(" -- ") switch
        {
            ["validator status"] => command,
            ["up"] => "up --yes --trial-time 1s",
            [var own, var program] => $"{own} --yes -- {program}",
            _ => $"{command} --yes",
        };

    private static Fault Order(Misconfiguration fault) =>
        new()
        {
            Kind = FaultKind.Misconfiguration,
            Misconfiguration = fault,
            Phase = $"{fault}",
        };
}
