using Slipway.EndToEnd.Tests.Upgrades;

namespace Slipway.EndToEnd.Tests.Policies;

/// <summary>The ways back to audit mode, with a validator whose RPC listens on all addresses.</summary>
public sealed class OpenRpcTests
{
    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Fact]
    public async Task No_way_back_to_audit_mode_opens_the_RPC_unless_the_operator_allows_it()
    {
        await using var lab = await UpgradeLab.StartAsync(workers: 1, Cancel);
        await lab.Lab.ChangeSpecAsync(spec => spec + "\npolicies: {audit: false, gossip: 8000-8030}\n", Cancel);
        await RunAsync(0, "up", "--yes");
        var manifest = await lab.Lab.SlipwayAsync("validator", "manifest", "--node", "w1", "--image", "registry.example/agave:v4.2.1");
        await lab.KubectlAsync("apply", "-f", lab.Manifest(manifest.Out));

        Assert.Contains("would be open to anyone", await RunAsync(7, "rollback", "--yes"), StringComparison.Ordinal);

        await ChangeAsync("8000-8030", "9000-9030");
        Assert.Contains("would be cut off from its peers", await RunAsync(7, "up", "--yes"), StringComparison.Ordinal);

        await ChangeAsync("9000-9030", "8000-8030, hostFirewall: false");
        Assert.Contains("open to anyone after each boot", await RunAsync(0, "up", "--yes"), StringComparison.Ordinal);
        var kept = await RunAsync(1, "policy", "audit", "--yes");
        Assert.Contains("dropping nothing: cp1 failed: w1: not switched", kept, StringComparison.Ordinal);

        var allowed = await RunAsync(0, "policy", "audit", "--yes", "--allow-open-rpc");
        Assert.Contains("dropping nothing: cp1, w1", allowed, StringComparison.Ordinal);
        Assert.Contains("may now be open to anyone", allowed, StringComparison.Ordinal);

        // Behind Talos' firewall nothing holds the switch back.
        await ChangeAsync("audit: false, gossip: 8000-8030, hostFirewall: false", "audit: true, gossip: 8000-8030, hostFirewall: true");
        await RunAsync(0, "up", "--yes");
        Assert.Contains("dropping nothing: cp1, w1", await RunAsync(0, "policy", "audit", "--yes"), StringComparison.Ordinal);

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
