using System.Text.Json.Nodes;
using Slipway.EndToEnd.Tests.Kills;

namespace Slipway.EndToEnd.Tests.Upgrades;

/// <summary>The program against a rehearsed validator, whose manifest the real kubectl applies.</summary>
public sealed class ValidatorCommandsTests
{
    [Fact]
    public async Task Status_shows_a_validator_and_its_changed_manifest_and_restart_takes_the_change()
    {
        await using var lab = new UpgradeLab(await Lab.StartAsync(1, 1, TestContext.Current.CancellationToken));
        await lab.Lab.ChangeSpecAsync(spec => $"{spec}\npolicies: {{gossip: 8000-8030}}\n", TestContext.Current.CancellationToken);
        await MustAsync("up", "--yes");
        await ApplyAsync("registry.example/agave:v4.2.0");
        await lab.KubectlAsync("create", "secret", "generic", "w1-keys", "-n", "validators", "--from-literal=identity.json=[]");
        await lab.KubectlAsync("wait", "-n", "validators", "--for=create", "pod/w1-0", "--timeout=5m");
        await lab.KubectlAsync("wait", "-n", "validators", "--for=condition=Ready", "pod/w1-0", "--timeout=5m");
        await ApplyAsync("registry.example/agave:v4.2.1");
        await lab.KubectlAsync("wait", "-n", "validators", "--for=jsonpath={.status.observedGeneration}=2", "sts/w1", "--timeout=5m");

        var status = await MustAsync("status");
        var plan = await MustAsync("validator", "restart", "w1", "--dry-run");
        await MustAsync("validator", "restart", "--all", "--yes");
        var after = JsonNode.Parse(await MustAsync("validator", "status", "-o", "json"))!["validators"]![0]!;

        Assert.Matches(@"\nw1 +[a-z ]+ +caught up +0 +no ", status);
        Assert.Contains("w1: its manifest has changed", status, StringComparison.Ordinal);
        Assert.Contains("audit (policies only log) on w1", status, StringComparison.Ordinal);
        Assert.Contains("1 validator will be restarted", plan, StringComparison.Ordinal);
        Assert.Equal((false, false), ((bool)after["hasLeaderSlots"]!, (bool)after["pod"]!["outdated"]!));
        Assert.EndsWith(
            "v4.2.1",
            await lab.KubectlAsync("get", "-n", "validators", "pod/w1-0", "-o", "jsonpath={.spec.containers[0].image}"),
            StringComparison.Ordinal
        );

        async Task ApplyAsync(string image) =>
            await lab.KubectlAsync(
                "apply",
                "-f",
                lab.Manifest(await MustAsync("validator", "manifest", "--node", "w1", "--image", image, "--memory", "1Gi"))
            );

        async Task<string> MustAsync(params string[] args)
        {
            var run = await lab.Lab.SlipwayAsync(args);
            Assert.True(run.ExitCode == 0, run.Out + run.Error);
            return run.Out;
        }
    }
}
