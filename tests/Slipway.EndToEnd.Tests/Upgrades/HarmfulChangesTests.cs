using Slipway.EndToEnd.Tests.Kills;
using Slipway.Rehearsal;

namespace Slipway.EndToEnd.Tests.Upgrades;

/// <summary>Changes of a running cluster that Talos takes and Kubernetes does not.</summary>
public sealed class HarmfulChangesTests
{
    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Fact]
    public async Task What_the_cluster_would_not_survive_ends_with_7_and_the_way_out_and_changes_nothing()
    {
        await using var lab = await Lab.StartAsync(1, 1, Cancel);
        Assert.Equal(0, (await lab.UpAsync()).ExitCode);
        var spec = await File.ReadAllTextAsync(Path.Combine(lab.Folder, "cluster.yaml"), Cancel);
        var applied = lab.Count(LedgerKind.Applied);
        var (name, endpoint) = (Value(spec, "name"), Value(spec, "endpoint"));
        foreach (
            var (before, after, wayOut) in new[]
            {
                ("v1.33.5", "v1.31.0", "set kubernetes.version to v1.33.5"),
                ("v1.33.5", "v1.35.0", "a release of v1.34"),
                ("v1.13.9", "v1.12.11", "set talos.version to v1.13.9"),
                ("v1.16.19", "v1.18.1", "a release of v1.17"),
                ("10.244.0.0/16", "10.200.0.0/16", "set network.podCIDRs to 10.244.0.0/16"),
                ("name: w1", "name: worker1", "keep the name w1"),
                ($"name: {name}", $"name: {name}x", $"set name to {name}"),
                ($"endpoint: {endpoint}", "endpoint: https://127.0.0.1:9", $"set endpoint to {endpoint}"),
            }
        )
        {
            await lab.ChangeSpecAsync(_ => spec.Replace(before, after, StringComparison.Ordinal), Cancel);

            var up = await lab.UpAsync();

            Assert.True(up.ExitCode == 7, $"{after}: {up.ExitCode}\n{up.Error}");
            Assert.Contains(wayOut, up.Error, StringComparison.Ordinal);
            Assert.Equal(7, (await lab.PlanAsync()).ExitCode);
        }

        Assert.Equal((applied, 0), (lab.Count(LedgerKind.Applied), lab.Count(LedgerKind.Upgraded)));
    }

    private static string Value(string spec, string key) =>
        spec.Split('\n').First(line => line.StartsWith($"{key}: ", StringComparison.Ordinal))[(key.Length + 2)..].Trim();

    [Fact]
    public async Task Settings_that_an_API_server_refuses_stop_at_the_first_control_plane()
    {
        await using var lab = await Lab.StartAsync(3, 0, [FaultText.Parse("misconfig:api-server-refuses-changes@cp1")], Cancel);
        Assert.Equal(0, (await lab.UpAsync()).ExitCode);
        var applied = lab.Count(LedgerKind.Applied);
        await File.WriteAllTextAsync(
            Path.Combine(lab.Folder, "audit.yaml"),
            "cluster: {apiServer: {extraArgs: {audit-log-maxage: \"7\"}}}\n",
            Cancel
        );
        await lab.ChangeSpecAsync(spec => spec + "\npatches: {controlPlane: [audit.yaml]}\n", Cancel);

        var up = await lab.UpAsync();

        Assert.True(up.ExitCode == 6, up.Error);
        Assert.Contains("cp1", up.Error, StringComparison.Ordinal);
        Assert.Contains("refuses its new settings", up.Error, StringComparison.Ordinal);
        Assert.Equal(applied + 1, lab.Count(LedgerKind.Applied));
    }
}
