using Slipway.EndToEnd.Tests.Upgrades;

namespace Slipway.EndToEnd.Tests.Policies;

/// <summary>'status' and 'policy simulate --live' answer for the cluster, whatever the spec says.</summary>
public sealed class LiveReachCommandsTests
{
    private const string Deny = """
        apiVersion: networking.k8s.io/v1
        kind: NetworkPolicy
        metadata: {name: deny-ingress, namespace: default}
        spec: {podSelector: {}, policyTypes: [Ingress]}
        """;

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Fact]
    public async Task A_spec_that_was_not_applied_closes_no_port()
    {
        const string Open = "audit: true, hostFirewall: false";
        await using var lab = await UpgradeLab.StartAsync(workers: 1, Cancel);
        await lab.Lab.ChangeSpecAsync(spec => spec + $"\npolicies: {{{Open}, gossip: 8000-8030}}\n", Cancel);
        await RunAsync("up", "--yes");
        await lab.KubectlAsync("apply", "-f", lab.Manifest(Deny));
        await lab.Lab.ChangeSpecAsync(spec => spec.Replace(Open, "audit: false", StringComparison.Ordinal), Cancel);

        var status = await RunAsync("status");
        var kubelet = await RunAsync("policy", "simulate", "--live", "--from", "203.0.113.9", "--to", "w1", "--port", "10250");

        Assert.Contains("open ports cp1, w1: all ports", status, StringComparison.Ordinal);
        Assert.Contains("audit mode suspends NetworkPolicy/default/deny-ingress", status, StringComparison.Ordinal);
        Assert.Contains("203.0.113.9, 10250/tcp: audited", kubelet, StringComparison.Ordinal);
        Assert.DoesNotContain("firewall drops", kubelet, StringComparison.Ordinal);

        lab.Lab.Host.Machines[1].Shutdown();
        await lab.Lab.PassAsync(TimeSpan.FromMinutes(2), Cancel);
        var partial = await lab.Lab.SlipwayAsync("policy", "simulate", "--live", "--from", "203.0.113.9", "--to", "w1", "--port", "10250");

        Assert.Equal(5, partial.ExitCode);
        Assert.Contains("could not read w1", partial.Error, StringComparison.Ordinal);

        // The output is one line, wherever the program wrapped it.
        async Task<string> RunAsync(params string[] args)
        {
            var run = await lab.Lab.SlipwayAsync(args);
            Assert.True(run.ExitCode == 0, run.Out + run.Error);
            return string.Join(' ', run.Out.Split([' ', '\n'], StringSplitOptions.RemoveEmptyEntries));
        }
    }
}
