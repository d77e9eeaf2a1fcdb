using System.Text.Json.Nodes;
using Slipway.EndToEnd.Tests.Upgrades;

namespace Slipway.EndToEnd.Tests.Policies;

/// <summary>The switches between the policy modes, with a validator whose RPC listens on all addresses.</summary>
public sealed class OpenRpcTests
{
    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Neither_mode_opens_the_RPC_and_the_switches_are_inverses()
    {
        await using var lab = await UpgradeLab.StartAsync(workers: 1, Cancel);
        await lab.Lab.ChangeSpecAsync(spec => spec + "\npolicies: {audit: false, gossip: 8000-8030}\n", Cancel);
        await RunAsync(0, "up", "--yes");
        var manifest = await lab.Lab.SlipwayAsync("validator", "manifest", "--node", "w1", "--image", "registry.example/agave:v4.2.1");
        await lab.KubectlAsync("apply", "-f", lab.Manifest(manifest.Out));

        await ChangeAsync("8000-8030", "9000-9030");
        Assert.Contains("would be cut off from its peers", await RunAsync(7, "up", "--yes"), StringComparison.Ordinal);

        await ChangeAsync("9000-9030", "8000-8030");
        Assert.Equal((false, false), (await IsOpenAsync(8899), await IsOpenAsync(7000)));
        Assert.Contains("still closes the internal ports", await RunAsync(0, "policy", "audit", "--yes"), StringComparison.Ordinal);
        Assert.Equal((false, true), (await IsOpenAsync(8899), await IsOpenAsync(7000)));
        Assert.Contains("No changes", await RunAsync(0, "plan"), StringComparison.Ordinal);

        // Only the firewall protects the RPC now.
        await ChangeAsync("audit: true", "audit: true, hostFirewall: false");
        Assert.Contains("would be open to anyone", await RunAsync(7, "up", "--yes"), StringComparison.Ordinal);

        await ChangeAsync("hostFirewall: false", "open: {feed: {ports: [7001/tcp], from: [198.18.0.0/24]}}");
        await RunAsync(0, "policy", "enforce", "--yes");
        Assert.Equal((false, false, true), (await IsOpenAsync(8899), await IsOpenAsync(7000), await IsOpenAsync(7001)));
        Assert.Contains("No changes", await RunAsync(0, "plan"), StringComparison.Ordinal);

        async Task<bool> IsOpenAsync(int port)
        {
            var run = await lab.Lab.SlipwayAsync(
                "policy",
                "simulate",
                "--live",
                "--from",
                "198.18.0.9",
                "--to",
                "w1",
                "--port",
                $"{port}",
                "-o",
                "json"
            );
            return JsonNode.Parse(run.Out)!["connections"]![0]!["verdict"]!["getsThrough"]!.GetValue<bool>();
        }

        Task ChangeAsync(string old, string text) =>
            lab.Lab.ChangeSpecAsync(spec => spec.Replace(old, text, StringComparison.Ordinal), Cancel);

        // The output is one line, wherever the program wrapped it.
        async Task<string> RunAsync(int exitCode, params string[] args)
        {
            var run = await lab.Lab.SlipwayAsync(args);
            Assert.True(run.ExitCode == exitCode, run.Out + run.Error);
            return string.Join(' ', (run.Out + run.Error).Split([' ', '\n'], StringSplitOptions.RemoveEmptyEntries));
        }
    }
}
