using Slipway.Cli;
using Slipway.Core.Fit;
using Slipway.Testing.Simulation.Commands;

namespace Slipway.Integration.Tests.Core.Subsystems.Network.Policies;

/// <summary>Tests what 'validate' and 'policy simulate' say about Talos' firewall and host policies on rented machines.</summary>
public sealed class HostedFirewallTests
{
    private const string Spec = """
        name: prod
        endpoint: https://203.0.113.200:6443
        talos: {version: v1.13.14}
        kubernetes: {version: v1.33.5}
        cilium: {version: 1.19.6}
        network: {operatorCIDRs: [192.0.2.0/24], mtu: 1400, tunnel: vxlan}
        policies: {audit: false, hostFirewall: true, gossip: 8000-8030}
        nodes:
          - {name: cp1, address: 203.0.113.11, role: controlplane, install: {serial: S1}}
          - {name: w1, address: 203.0.113.21, role: worker, profile: agave, install: {serial: S2}}
          - {name: w2, address: 203.0.113.22, role: worker, install: {serial: S3}}
          - {name: w3, address: 203.0.113.23, role: worker, install: {serial: S4}}
        """;

    private const string ShutOut = "closes port 6443 to 203.0.113.200";

    private static readonly string s_withoutFirewall = Change("hostFirewall: true", "hostFirewall: false");

    [Theory]
    [InlineData("audit: false", "audit: true", "add 203.0.113.200/32 to network.operatorCIDRs")]
    [InlineData("203.0.113.200", "api.example.org", "if api.example.org is a load balancer")]
    [InlineData("192.0.2.0/24", "192.0.2.0/24, 203.0.113.200/32", null)]
    [InlineData("203.0.113.200", "203.0.113.11", null)]
    [InlineData("hostFirewall: true, ", "", null)]
    public async Task A_load_balancer_is_named_until_the_firewall_admits_it(string old, string text, string? advice)
    {
        var run = await RunAsync(Change(old, text), "validate");

        Assert.True(run.ExitCode == ExitCodes.Ok, run.Error);
        Assert.Equal(advice is not null, run.Error.Contains(advice ?? "load balancer", StringComparison.Ordinal));
    }

    [Fact]
    public async Task A_patch_can_admit_the_load_balancer_or_shut_it_out()
    {
        var admitted = await RunAsync(Patch(Spec, Rule("6443/tcp", "203.0.113.200/32")), "validate");
        var shutOut = await RunAsync(Patch(s_withoutFirewall, Rule("6443/tcp", "0.0.0.0/0, except: 203.0.113.128/25")), "validate");

        Assert.Equal(ExitCodes.Ok, admitted.ExitCode);
        Assert.DoesNotContain(ShutOut, admitted.Error, StringComparison.Ordinal);
        Assert.Matches($"{ShutOut}.*your NetworkRuleConfig", shutOut.Error);
    }

    [Theory]
    [InlineData("--to cp1 --port 6443", "load balancer 203.0.113.200, 6443/tcp: dropped")]
    [InlineData("--to cp1 --port 6443", "operators 192.0.2.0/24, 6443/tcp: allowed")]
    [InlineData("--to cp1 --port 2379 --from w1", "2379/tcp: dropped")]
    [InlineData("--to cp1 --port 50000", "other pods, 50000/tcp: unknown")]
    [InlineData("--to w1 --port 53/udp", "strangers, 53/udp: dropped")]
    [InlineData("--to w1 --port 31000", "strangers, 31000/tcp: unknown")]
    [InlineData("--to w1 --port 8899", "Jupiter API pods, 8899/tcp: allowed")]
    [InlineData("--to w1 --port 8001/udp", "strangers, 8001/udp: allowed")]
    [InlineData("--to w2 --port 9100", "strangers, 9100/tcp: dropped")]
    [InlineData("--to w2 --port 9100 --from 198.51.100.1", "9100/tcp: allowed")]
    [InlineData("--to w2 --port 9100 --from monitor.example.org", "9100/tcp: unknown")]
    [InlineData("--to w1 --port 9100 --from 198.51.100.1", "9100/tcp: dropped")]
    public async Task A_connection_must_pass_both_the_policies_and_the_patched_firewall(string options, string answer)
    {
        var run = await RunAsync(Patch(Spec, Rule("9100/tcp", "198.51.100.0/24")), $"policy simulate {options}");

        Assert.True(run.ExitCode == ExitCodes.Ok, run.Out + run.Error);
        Assert.Contains(answer, run.Out, StringComparison.Ordinal);
    }

    [Fact]
    public async Task An_exception_among_the_senders_makes_the_answer_unknown()
    {
        var spec = Patch(Spec, Rule("9100/tcp", "0.0.0.0/0, except: 10.244.0.0/17"));

        var run = await RunAsync(spec, "policy simulate --to w2 --port 9100");

        Assert.Contains("other pods, 9100/tcp: unknown", run.Out, StringComparison.Ordinal);
    }

    [Fact]
    public void A_comment_does_not_raise_the_endpoint()
    {
        Assert.False(UnassignedEndpoint.RunsOwnFailover("machine: {} # we removed kube-vip"));
        Assert.True(UnassignedEndpoint.RunsOwnFailover("machine: {pods: [{metadata: {name: kube-vip}}]}"));
    }

    [Fact]
    public async Task A_node_with_a_rule_of_its_own_is_shown_by_itself()
    {
        var spec = Change("name: w3,", $"name: w3, patches: [{Rule("9100/tcp", "198.51.100.0/24")}],");

        var run = await RunAsync(spec, "policy simulate --from 198.51.100.1 --port 9100");

        Assert.Matches("to w2\n.*dropped\n.*Talos' firewall\n+to w3\n.*allowed", run.Out);
    }

    [Fact]
    public async Task Where_the_default_is_to_accept_a_rule_closes_its_port_even_inside_a_range()
    {
        var run = await RunAsync(Patch(s_withoutFirewall, Rule("8001/udp", "192.0.2.0/24")), "policy simulate --from 198.51.100.1 --to w1");

        Assert.Contains("8000-8030/udp: dropped", run.Out, StringComparison.Ordinal);
        Assert.Contains("8000-8030/tcp: allowed", run.Out, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("{apiVersion: v1alpha1, kind: NetworkDefaultActionConfig, ingress: block}", ExitCodes.Unsafe, "dropped")]
    [InlineData("missing.yaml", ExitCodes.Ok, "unknown")]
    public async Task A_firewall_that_cuts_operators_off_or_cannot_be_read_is_not_called_open(string patch, int exitCode, string answer)
    {
        var run = await RunAsync(Patch(s_withoutFirewall, patch), "policy simulate --from 192.0.2.7 --to cp1 --port 50000");

        Assert.Equal(exitCode, run.ExitCode);
        Assert.Contains($"50000/tcp: {answer}", run.Out, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("", true, true)]
    [InlineData("", false, false)]
    [InlineData("version: 1.17.14", true, true)]
    [InlineData("version: 1.17.15", true, false)]
    [InlineData("version: 1.18.8", true, true)]
    [InlineData("version: 1.18.9", true, false)]
    public async Task A_VLAN_that_bypasses_host_policies_is_a_warning(string cilium, bool hasVlan, bool warns)
    {
        const string Vlan = "{apiVersion: v1alpha1, kind: VLANConfig, name: eth0.7, vlanID: 7, parent: eth0}";

        var run = await RunAsync(Patch(Change("version: 1.19.6", cilium), hasVlan ? Vlan : ""), "policy render");

        Assert.True(run.ExitCode == ExitCodes.Ok, run.Error);
        Assert.Equal(warns, run.Error.Contains("the VLAN bypasses host policies", StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("none", "", "allowed")]
    [InlineData("iptables", "", "allowed")]
    [InlineData("ebpf", "", "dropped")]
    [InlineData("ebpf", "{machine: {features: {hostDNS: {forwardKubeDNSToHost: true}}}}", "allowed")]
    public async Task CoreDNS_reaches_its_node_wherever_Talos_sends_it_there(string masquerade, string patch, string answer)
    {
        var spec = Change("1.19.6", $"1.19.6, masquerade: {masquerade}").Replace("vxlan", "none", StringComparison.Ordinal);

        var run = await RunAsync(Patch(spec, patch), "policy simulate --from kube-system/k8s-app=kube-dns --to w1 --port 53/udp --port 53");

        Assert.Matches($"(?s)53/udp: {answer}.*53/tcp: {answer}", run.Out + run.Error);
    }

    [Theory]
    [InlineData("ui", "NodePort", "policy simulate --to w1", "NodePort.of.kube-system/hubble-ui.31235")]
    [InlineData("ui", "NodePort", "validate", "UI has no login")]
    [InlineData("relay", "LoadBalancer", "validate", "relay has no login")]
    public async Task An_exposed_Hubble_is_named(string part, string type, string command, string pattern)
    {
        var run = await RunAsync(Change("1.19.6", $$"""1.19.6, values: {hubble: { {{part}}: {service: {type: {{type}} } } } }"""), command);

        Assert.Matches(pattern, run.Out + run.Error);
    }

    private static string Change(string old, string text) => Spec.Replace(old, text, StringComparison.Ordinal);

    private static string Patch(string spec, string patch) => $"{spec}\npatches: {{all: [{patch}]}}";

    private static string Rule(string port, string subnet) =>
        $"{{apiVersion: v1alpha1, kind: NetworkRuleConfig, name: mine, portSelector: {{ports: [{port[..^4]}], protocol: {port[^3..]}}}, "
        + $"ingress: [{{subnet: {subnet}}}]}}";

    private static async Task<CliRun> RunAsync(string spec, string command)
    {
        using var folder = new CommandFolder(spec);
        return await folder.Run(command.Split(' '));
    }
}
