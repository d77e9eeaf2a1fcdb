using System.Text.RegularExpressions;
using Slipway.EndToEnd.Tests.Kills;
using Slipway.Rehearsal;
using Slipway.Testing.Simulation.Commands;

namespace Slipway.EndToEnd.Tests.NodeLifecycle;

/// <summary>What is known before a machine is wiped or named.</summary>
public sealed partial class BeforeWipeTests
{
    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Fact]
    public async Task A_worker_is_wiped_only_for_a_config_that_up_would_send_and_is_known_afterwards()
    {
        await using var lab = await Lab.StartAsync(controlPlanes: 1, workers: 2, Cancel);
        Ends(0, await lab.SlipwayAsync("node", "remove", "w2", "--dead", "--yes"));
        Ends(0, await lab.UpAsync());
        var spec = await File.ReadAllTextAsync(Path.Combine(lab.Folder, "cluster.yaml"), Cancel);
        Assert.DoesNotContain("name: w2", spec, StringComparison.Ordinal);
        var boots = lab.Count(LedgerKind.Booted);

        await lab.ChangeSpecAsync(_ => spec.Replace("mtu: 9000", "mtu: 1500", StringComparison.Ordinal), Cancel);
        var untested = Ends(7, await lab.SlipwayAsync("reprovision", "w1", "--yes"));
        Assert.Contains("9000 -> 1500", untested, StringComparison.Ordinal);
        Assert.Contains("'slipway up --node w1'", untested, StringComparison.Ordinal);
        Ends(0, await lab.SlipwayAsync("reprovision", "w1", "--dry-run", "--allow-untested-network-change"));

        await lab.ChangeSpecAsync(_ => ServiceRange().Replace(spec, "serviceCIDRs: [10.97.0.0/16]"), Cancel);
        Assert.Contains("the service range", Ends(7, await lab.SlipwayAsync("reprovision", "w1", "--yes")), StringComparison.Ordinal);
        Assert.Equal(boots, lab.Count(LedgerKind.Booted));

        await lab.WipeAsync(1, Cancel);
        Assert.Contains("the service range", Ends(7, await lab.SlipwayAsync("reprovision", "w1", "--yes")), StringComparison.Ordinal);
        await lab.ChangeSpecAsync(_ => spec, Cancel);
        Ends(7, await lab.PlanAsync());
        Ends(7, await lab.SlipwayAsync("up", "--dry-run"));

        var address = $"{lab.Host.Nodes[1].Address}";
        await lab.ChangeSpecAsync(_ => spec.Replace($"address: {address}\n", $"address: {address}7\n", StringComparison.Ordinal), Cancel);
        Assert.Contains(
            $"'slipway node replace w1 --with {address}'",
            Ends(7, await lab.SlipwayAsync("node", "add", address)),
            StringComparison.Ordinal
        );
    }

    [Fact]
    public async Task The_endpoint_moves_away_from_a_dead_control_plane_without_a_patch()
    {
        await using var lab = await Lab.StartAsync(controlPlanes: 3, workers: 1, Cancel);
        var endpoints = lab.Host.Nodes.Select(node => $"https://{node.Address}:6443").ToList();
        var spare = lab.Host.Nodes[3];
        await lab.ChangeSpecAsync(spec => spec[..spec.IndexOf("- name: w1\n", StringComparison.Ordinal)], Cancel);
        await lab.ChangeSpecAsync(spec => Endpoint().Replace(VirtualIp().Replace(spec, ""), $"endpoint: {endpoints[0]}"), Cancel);
        Ends(0, await lab.UpAsync());
        Ends(0, await lab.SlipwayAsync("reprovision", "cp1", "--dry-run"));

        lab.Host.Machines[0].Shutdown();
        await lab.PassAsync(TimeSpan.FromMinutes(2), Cancel);
        var fingerprint = $"cp1={spare.MaintenanceFingerprint}";
        Ends(
            0,
            await lab.SlipwayAsync("node", "replace", "cp1", "--with", $"{spare.Address}", "--trust-fingerprint", fingerprint, "--yes")
        );
        Assert.Contains($"endpoint: {endpoints[1]}", await ReadSpecAsync(), StringComparison.Ordinal);
        Ends(0, await lab.PlanAsync());

        // The next operator has a copy of the spec that lacks the previous endpoint.
        lab.Host.Machines[1].Shutdown();
        await lab.PassAsync(TimeSpan.FromMinutes(2), Cancel);
        await lab.ChangeSpecAsync(spec => Endpoint().Replace(PreviousEndpoints().Replace(spec, ""), $"endpoint: {endpoints[2]}"), Cancel);
        Assert.Contains("all other nodes match the spec", Ends(5, await lab.UpAsync()), StringComparison.Ordinal);
        Assert.Contains($"previousEndpoints: [\"{endpoints[0]}\", \"{endpoints[1]}\"]", await ReadSpecAsync(), StringComparison.Ordinal);

        Task<string> ReadSpecAsync() => File.ReadAllTextAsync(Path.Combine(lab.Folder, "cluster.yaml"), Cancel);
    }

    private static string Ends(int exitCode, SlipwayProcess process)
    {
        var text = $"{process.Out}\n{process.Error}";
        Assert.True(process.ExitCode == exitCode, text);
        return text;
    }

    [GeneratedRegex("serviceCIDRs:.*")]
    private static partial Regex ServiceRange();

    [GeneratedRegex("(?m)^endpoint:.*")]
    private static partial Regex Endpoint();

    [GeneratedRegex(@"(?m)^ *virtualIP:.*\n")]
    private static partial Regex VirtualIp();

    [GeneratedRegex("previousEndpoints:.*")]
    private static partial Regex PreviousEndpoints();
}
