using Slipway.Core.Spec;
using Slipway.Testing.Specs;

namespace Slipway.Core.Tests.Spec;

public sealed class SpecCombinationTests
{
    [Fact]
    public void A_host_firewall_that_knows_no_operators_is_refused() =>
        Assert.Contains(
            SpecReader
                .Read(
                    "c",
                    GoodSpecs.Minimal.Replace("[192.0.2.0/24]", "[]", StringComparison.Ordinal) + "\npolicies: {hostFirewall: true}\n"
                )
                .Findings,
            finding =>
                finding
                    .ToString()
                    .Contains("error: policies.hostFirewall: Talos' firewall would block all operators", StringComparison.Ordinal)
        );

    [Fact]
    public void Ticks_cannot_be_stopped_on_the_kernel_of_Talos()
    {
        var text =
            GoodSpecs.Minimal
            + """

                profiles:
                  bare: {cpus: {housekeeping: 0-1, workload: 2-7, tickless: true}}
                """;

        Assert.Contains(
            "error: profiles.bare.cpus.tickless: Talos' kernel is built without nohz_full and rcu_nocbs, "
                + "so both arguments would have no effect; expected false",
            Assert.Single(SpecReader.Read("c", text).Findings).ToString(),
            StringComparison.Ordinal
        );
    }

    [Fact]
    public void Native_acceleration_and_our_own_filter_are_refused_together()
    {
        var text = GoodSpecs
            .Complete.Replace("best-effort", "native", StringComparison.Ordinal)
            .Replace("mode: off", "mode: enforce", StringComparison.Ordinal);

        Assert.Contains(SpecReader.Read("c", text).Findings, finding =>
            finding
                .ToString()
                .Contains(
                    "error: cilium.acceleration: Cilium's native acceleration and Slipway's XDP filter cannot share a NIC",
                    StringComparison.Ordinal
                )
        );
    }

    [Theory]
    [InlineData("profile: agave", "mode: observe", "warning: xdp.mode: Talos before 1.13 can get the XDP")]
    [InlineData("profile: agave", "mode: off", null)]
    [InlineData("profile: none", "mode: enforce, stake: {file: stake.json}", null)]
    [InlineData("labels: {slipway/role: validator}", "mode: observe", "but none is set for sol-1")]
    [InlineData("profile: agave, labels: {slipway/role: other}", "mode: observe", null)]
    [InlineData("profile: agave, talos: {version: v1.12.4, installer: \"registry.internal/installer:v1.12.4\"}", "mode: observe", null)]
    public void Talos_before_1_13_needs_a_named_installer_for_the_filter(string node, string mode, string? finding)
    {
        var text =
            $"{GoodSpecs.Minimal}\n  - {{name: sol-1, address: 10.0.0.21, role: worker, install: {{disk: /dev/sda}}, {node}}}\nxdp: "
            + $"{{{mode}}}\n";

        var findings = SpecReader.Read("c", text).Findings;

        Assert.Equal(finding is null, findings.Count == 0);
        Assert.True(finding is null || findings[0].ToString().Contains(finding, StringComparison.Ordinal), string.Join('\n', findings));
    }

    [Theory]
    [InlineData("mode: enforce", null)]
    [InlineData("mode: enforce, stake: {}", "error: xdp.stake: ")]
    [InlineData("mode: enforce, stake: {rpc: \"http://10.0.0.1:8899\"}", "use https; responses over http could be tampered with")]
    [InlineData("mode: enforce, stake: {rpc: \"http://localhost:8899\"}", "write 127.0.0.1")]
    [InlineData("mode: enforce, stake: {rpc: \"http://127.0.0.1:8899\"}", null)]
    [InlineData("mode: enforce, stake: {rpc: \"https://api.mainnet-beta.solana.com\"}", null)]
    public void A_stake_source_is_optional_and_must_be_trustworthy(string xdp, string? finding)
    {
        var findings = SpecReader.Read("c", $"{GoodSpecs.Minimal}\nxdp: {{{xdp}}}\n").Findings;

        Assert.Equal(finding is null ? 0 : 1, findings.Count);
        Assert.Contains(finding ?? "", string.Join('\n', findings), StringComparison.Ordinal);
    }

    [Fact]
    public void No_control_plane_at_all_is_refused()
    {
        var text = GoodSpecs.Minimal.Replace("controlplane", "worker", StringComparison.Ordinal);

        Assert.Equal("error: nodes: no node is a control plane", SpecReader.Read("c", text).Findings[0].ToString()[7..47]);
    }

    [Fact]
    public void Nodes_on_loopback_with_ports_of_their_own_are_a_rehearsal_and_fine()
    {
        const string text = """
            name: rehearsal
            endpoint: https://127.0.0.1:6443
            talos: {version: v1.12.4}
            kubernetes: {version: v1.30.9}
            network: {operatorCIDRs: [127.0.0.0/8]}
            nodes:
              - {name: cp1, address: 127.0.0.1, port: 50001, role: controlplane, install: {serial: A}}
              - {name: w1, address: 127.0.0.1, port: 50002, role: worker, install: {serial: B},
                  interface: {name: eth0, addresses: [10.0.0.2/24]}}
            """;

        Assert.Empty(SpecReader.Read("c", text).Findings);
    }
}
