using Slipway.Core.Observing;
using Slipway.Core.Planning;
using Slipway.Testing.Clusters;
using Slipway.Testing.Configs;

namespace Slipway.Core.Tests.Subsystems.Machines.Configs;

public sealed class LostServerWarningsTests
{
    private static readonly ProvidedServers s_dns = new(ServerKind.Dns, ServerSource.Dhcp, ["10.20.0.2", "fd00::2"], "eth0");
    private static readonly ProvidedServers s_ntp = new(ServerKind.Ntp, ServerSource.Dhcp, ["10.20.0.3"], "eth0");

    [Theory]
    [InlineData("v1.11.6", "")]
    [InlineData("v1.13.9", "")]
    [InlineData("v1.13.9", "patches: {all: [{machine: {network: {searchDomains: [lan]}, time: {bootTimeout: 2m}}}]}")]
    [InlineData("v1.14.0", "")]
    public void The_printed_patches_keep_the_servers_of_a_node_that_leaves_DHCP(string talos, string clusterKeys)
    {
        var running = Sample.Converged(SingleWorker.Render("", clusterKeys, talos));
        var desired = SingleWorker.Render(SingleWorker.StaticInterface, clusterKeys, talos);

        var warning = Assert.Single(Plan(desired, running, s_dns, s_ntp));
        Assert.Matches("^w1 would lose", warning);
        Assert.Equal([warning], Plan(desired, Sample.Blank(desired), s_dns, s_ntp));

        var patches = warning[warning.IndexOf("patches: [", StringComparison.Ordinal)..];
        var patched = SingleWorker.Render($"{SingleWorker.StaticInterface}, {patches}", clusterKeys, talos);
        Assert.Empty(Plan(patched, running, s_dns, s_ntp));
        Assert.Matches("fd00::2", patched.Configs["w1"].Reveal());
        Assert.Matches("10.20.0.3", patched.Configs["w1"].Reveal());
    }

    [Theory]
    [InlineData("")]
    [InlineData("interface: {name: eth0}")]
    [InlineData("interface: {name: bond0, bond: {members: [{name: eth0}, {name: eth1}]}}")]
    public void A_node_that_keeps_DHCP_loses_no_servers(string workerKeys)
    {
        var desired = SingleWorker.Render(workerKeys);

        Assert.Empty(Plan(desired, Sample.Blank(desired), s_dns, s_ntp));
    }

    [Fact]
    public void The_servers_of_all_leases_are_listed()
    {
        var desired = SingleWorker.Render(SingleWorker.StaticInterface);
        var second = s_ntp with { Addresses = ["10.30.0.3"], Link = "eth1" };

        Assert.Matches("10.20.0.3, 10.30.0.3", Assert.Single(Plan(desired, Sample.Blank(desired), s_ntp, second)));
    }

    [Fact]
    public void Servers_that_the_platform_or_the_defaults_replace_are_not_lost()
    {
        var desired = SingleWorker.Render(SingleWorker.StaticInterface);

        Assert.Empty(Plan(desired, Sample.Blank(desired), s_dns, s_dns with { Source = ServerSource.Platform }));
        Assert.Empty(Plan(desired, Sample.Blank(desired), s_dns with { Addresses = ["8.8.8.8"] }));
    }

    [Fact]
    public void An_unchanged_spec_of_a_running_cluster_gets_no_warning()
    {
        var desired = SingleWorker.Render(SingleWorker.StaticInterface);
        var running = Sample.Converged(desired);

        Assert.Empty(Plan(desired, running, s_dns));
    }

    [Theory]
    [InlineData("", "no DNS or NTP servers")]
    [InlineData("{machine: {network: {nameservers: [10.20.0.2]}}}", "no NTP servers")]
    [InlineData("{machine: {network: {nameservers: [10.20.0.2]}, time: {disabled: true}}}", "^$")]
    public void Validate_warns_when_a_node_leaves_its_lease_without_servers(string patch, string pattern)
    {
        var text = SingleWorker.Write($"{SingleWorker.StaticInterface}, maintenanceAddress: 10.20.0.143, patches: [{patch}]");

        var messages = Validated.Findings(text).Select(finding => finding.Message);

        Assert.Matches(pattern, string.Concat(messages.Where(message => message.Contains("DHCP", StringComparison.Ordinal))));
    }

    private static List<string> Plan(DesiredState desired, ObservedState observed, params ProvidedServers[] servers)
    {
        var link = Subjects.Nic("eth0", "10.20.0.21", 9000);
        observed = observed.WithWorker(worker => worker with { Links = [link], ProvidedServers = servers });
        return SingleWorker.FindWarnings(desired, observed, "would lose the");
    }
}
