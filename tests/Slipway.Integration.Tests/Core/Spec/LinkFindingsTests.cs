using Slipway.Testing.Simulation.Commands;

namespace Slipway.Integration.Tests.Core.Spec;

/// <summary>'validate' names what cannot work on a node's links, wherever the spec sets it.</summary>
public sealed class LinkFindingsTests
{
    private const string Private = "addresses: [10.0.0.21/24], gateway: 10.0.0.1";
    private const string Nic = "interface: {name: eth0, " + Private + "}";
    private const string Jumbo = "interface: {name: eth0, mtu: 9000, " + Private + "}";
    private const string Vlan = "interface: {name: eth0, vlan: {id: 7, " + Private + "}}";
    private const string Bond = "interface: {name: bond0, mtu: 9000, " + Private + ", bond: {members: [{name: eth0}, {name: eth1}]";
    private const string Patch = Nic + ", patches: [{apiVersion: v1alpha1, kind: ";
    private const string Bridge = Patch + "BridgeConfig, name: br0, links: [eth1], addresses: [{address: 10.9.0.2/24}]}]";
    private const string Native = "version: v1.20.1, acceleration: native";

    [Theory]
    [InlineData(Native, Nic, null)]
    [InlineData(Native, Vlan, "error: .*eth0.7.*best-effort")]
    [InlineData("version: v1.20.1, acceleration: best-effort", Vlan, null)]
    [InlineData("version: v1.20.1, values: {loadBalancer: {acceleration: native}}", Vlan, "error: .*loadBalancer.acceleration.*eth0.7")]
    [InlineData(Native + ", devices: [eth0], values: {bpf: {vlanBypass: [7]}}", Vlan, null)]
    [InlineData(Native, Patch + "VLANConfig, name: v9, vlanID: 9, parent: eth0, addresses: [{address: 10.9.0.2/24}]}]", "error: .*v9")]
    [InlineData(Native, Bridge, "warning: .*br0")]
    [InlineData(Native + ", devices: [eth0, br+]", Bridge, "error: .*br0")]
    [InlineData(Native, Nic + ", patches: [{machine: {network: {kubespan: {enabled: true}}}}]", "warning: .*kubespan")]
    [InlineData(Native, Bond + "}}", null)]
    [InlineData(Native, Bond + ", mode: balance-alb}}", "error: .*balance-alb")]
    [InlineData("version: v1.18.2, acceleration: native", Jumbo, "error: .*MTU 9000")]
    public Task Native_acceleration_needs_XDP_on_each_device(string cilium, string node, string? pattern) =>
        AssertFindingAsync("acceleration", pattern, node, $"cilium: {{{cilium}}}");

    [Theory]
    [InlineData(Nic, "[--xdp-zero-copy]", null)]
    [InlineData(Jumbo, "[--xdp-zero-copy]", "MTU 9000")]
    [InlineData(Jumbo, "agave-validator --experimental-retransmit-xdp-zero-copy", "MTU 9000")]
    [InlineData("interface: {name: eth0, mtu: 9000}", "[--xdp-zero-copy]", "MTU 9000")]
    [InlineData(Patch + "LinkConfig, name: eth0, mtu: 4000}]", "[--xdp-zero-copy]", "MTU 4000")]
    [InlineData(Bond + "}}", "[--xdp-zero-copy, --xdp-interface=eth1]", "MTU 9000")]
    [InlineData(Bond + "}}", "[--xdp-zero-copy]", "no NIC.*MTU 9000")]
    [InlineData(Nic + ", privateInterface: {name: eth1, mtu: 9000, addresses: [10.9.0.2/24]}", "[--xdp-zero-copy]", null)]
    public Task Zero_copy_needs_a_NIC_with_a_small_MTU(string node, string arguments, string? pattern) =>
        AssertFindingAsync("zero-copy", pattern, node, Validator($"arguments: {arguments}"));

    [Fact]
    public Task Zero_copy_finds_the_slot_taken_by_a_value_of_Ciliums_chart() =>
        AssertFindingAsync(
            "zero-copy",
            "Cilium uses.*loadBalancer.acceleration",
            Nic,
            Validator("arguments: [--xdp-zero-copy]") + "\ncilium: {version: v1.20.1, values: {loadBalancer: {acceleration: native}}}"
        );

    [Theory]
    [InlineData(Nic, "cluster: mainnet", true)]
    [InlineData("", "cluster: testnet", true)]
    [InlineData(Vlan, "arguments: [--entrypoint, 'entrypoint.devnet.solana.com:8001']", true)]
    [InlineData(Nic, "arguments: [--entrypoint, '10.0.0.5:8001']", false)]
    [InlineData(Nic, "cluster: mainnet, arguments: [--restricted-repair-only-mode]", false)]
    [InlineData("interface: {name: eth0, addresses: [10.0.0.21/24, '2001:db8::2/64'], gateway: 10.0.0.1}", "cluster: mainnet", true)]
    [InlineData("interface: {name: eth0, addresses: [10.0.0.21/24, 203.0.113.2/24], gateway: 203.0.113.1}", "cluster: mainnet", false)]
    [InlineData("interface: {name: eth0}, privateInterface: {name: eth1, addresses: [10.0.0.21/24]}", "cluster: mainnet", false)]
    public Task A_public_cluster_needs_a_public_address(string node, string keys, bool warns) =>
        AssertFindingAsync("no public address", warns ? "warning: .*NAT" : null, node, Validator(keys));

    [Theory]
    [InlineData("observe", "warning: .*mlx5_core")]
    [InlineData("'off'", null)]
    public Task The_filter_excludes_LRO(string mode, string? pattern) =>
        AssertFindingAsync("lro", pattern, Nic, $"xdp: {{mode: {mode}}}", "nic: {features: {lro: true}}");

    private static string Validator(string keys) => $"validators: [{{name: v, image: 'r.example/agave:v4.2.1', nodes: [w1], {keys}}}]";

    private static async Task AssertFindingAsync(string subject, string? pattern, string node, string keys, string profile = "")
    {
        var second = node.Contains("privateInterface", StringComparison.Ordinal)
            ? "interface: {name: eth0}, privateInterface: {name: eth1, addresses: [10.0.0.11/24]}"
            : "";
        using var folder = new CommandFolder(
            $$"""
            name: lab
            endpoint: https://10.0.0.11:6443
            talos: {version: v1.13.9, extensions: [example/slipway-xdp]}
            kubernetes: {version: v1.34.1}
            network: {operatorCIDRs: [192.0.2.0/24], mtu: 1500}
            policies: {gossip: 8000-8030}
            profiles: {v: {client: agave-xdp, {{profile}} } }
            nodes:
            - {name: cp1, address: 10.0.0.11, role: controlplane, install: {serial: A}, {{second}} }
            - {name: w1, address: 10.0.0.21, role: worker, install: {serial: B}, profile: v, disks: {ledger: {serial: C} }, {{node}} }
            {{(keys.StartsWith("xdp:", StringComparison.Ordinal) ? "" : "xdp: {mode: 'off'}")}}
            {{keys}}
            """
        );

        var run = await folder.Run("validate");

        var found = run.Error.Split('\n').Where(line => line.Contains(subject, StringComparison.Ordinal)).ToList();
        Assert.True(pattern is null ? found.Count == 0 && run.ExitCode == 0 : found.Count == 1, run.Error);
        Assert.All(found, line => Assert.Matches(pattern!, line));
    }
}
