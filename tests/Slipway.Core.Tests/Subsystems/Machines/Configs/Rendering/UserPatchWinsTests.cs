using Slipway.Core.Configs.Rendering;
using Slipway.Core.Doctor;
using Slipway.Core.Spec;
using Slipway.MachineConfig;
using Slipway.MachineConfig.Diagnostics;
using Slipway.Testing.Configs;
using Slipway.Testing.Credentials;

namespace Slipway.Core.Tests.Subsystems.Machines.Configs.Rendering;

/// <summary>A user's patch wins over Slipway's settings in whichever form it is written, or a warning says that it does not.</summary>
public sealed class UserPatchWinsTests
{
    [Theory]
    [InlineData("1.14.0", "machine: {sysctls: {net.core.rmem_max: '268435456'}}")]
    [InlineData("1.14.0", "machine: {sysctls: {net.core.rmem_max: 268435456}}")]
    [InlineData("1.14.0", "machine: {sysctls: {net/core/rmem_max: '268435456'}}")]
    [InlineData("1.14.0", "{apiVersion: v1alpha1, kind: SysctlConfig, params: {net/core/rmem_max: '268435456'}}")]
    [InlineData("1.13.9", "machine: {sysctls: {net/core/rmem_max: '268435456'}}")]
    public void A_sysctl_has_the_value_of_the_patch_in_every_place(string talos, string patch)
    {
        var lines = new Rendered(Render(talos, patch)).Text.Split('\n');

        Assert.Contains(lines, line => line.Contains("wmem_max: \"134217728\"", StringComparison.Ordinal));
        Assert.All(lines.Where(line => line.Contains("rmem_max", StringComparison.Ordinal)), line =>
            Assert.Contains("268435456", line, StringComparison.Ordinal)
        );
    }

    [Fact]
    public void So_has_a_setting_under_sys()
    {
        var ours = NodeIntentReader.Read(new Rendered(Render("1.14.0", "machine: {}")).Text).Sysfs[0];

        var patched = new Rendered(Render("1.14.0", $"machine: {{sysfs: {{'{ours.Key}': mine}}}}"));

        Assert.Contains(ours with { Value = "mine" }, NodeIntentReader.Read(patched.Text).Sysfs);
    }

    [Fact]
    public void Between_two_settings_of_the_user_Talos_decides()
    {
        const string Patch = """
            machine: {sysctls: {net.core.rmem_max: '1'}}
            ---
            {apiVersion: v1alpha1, kind: SysctlConfig, params: {net.core.rmem_max: '2'}}
            """;

        Assert.Equal("2", new Rendered(Render("1.14.0", Patch))["SysctlConfig", "params.net~core~rmem_max"]);
        Assert.Equal("machine.sysctls.net.core.rmem_max", Assert.Single(Overridden(Render("1.14.0", Patch))).Path);
    }

    [Theory]
    [InlineData("1.12.4", "mtu: 1400", "machine.network.interfaces.mtu")]
    [InlineData("1.14.0", "dhcp: false", "machine.network.interfaces.dhcp")]
    [InlineData("1.14.0", "dhcpOptions: {routeMetric: 5}", "machine.network.interfaces.dhcpOptions.routeMetric")]
    [InlineData("1.14.0", "mtu: 9000", null)]
    [InlineData("1.11.6", "mtu: 1400", null)]
    public void A_setting_of_a_link_that_a_document_overrides_is_named(string talos, string setting, string? path) =>
        Assert.Equal(
            path,
            Overridden(Render(talos, $"machine: {{network: {{interfaces: [{{interface: eth0, {setting}}}]}}}}")).SingleOrDefault()?.Path
        );

    [Fact]
    public void So_are_CAs_that_Talos_would_not_read()
    {
        var ca = Convert.ToBase64String(System.Text.Encoding.UTF8.GetBytes(TestSecrets.Bundle.Os.Certificate));

        var warning = Assert.Single(Overridden(Render("1.14.0", $"cluster: {{acceptedCAs: [{{crt: {ca}}}]}}")));

        Assert.Equal((Severity.Warning, "patch.yaml", "cluster.acceptedCAs"), (warning.Severity, warning.File, warning.Path));
    }

    [Theory]
    [InlineData("guard", 1)]
    [InlineData("observe", 0)]
    public void A_patch_that_freezes_another_mode_of_the_filter_is_named(string mode, int warnings)
    {
        var patch = $$"""
            {apiVersion: v1alpha1, kind: ExtensionServiceConfig, name: slipway-xdp,
             configFiles: [{mountPath: /usr/local/etc/slipway/xdp.json, content: '{"mode": "{{mode}}"}'}]}
            """;
        var request = Rendered.Request("1.13.9", NodeRole.Worker, node => node with { Profile = "agave" });

        var result = NodeRenderer.Render(
            request with
            {
                Spec = request.Spec with { Xdp = new() { Mode = FilterMode.Observe } },
                Patches = [new("patch.yaml", patch)],
            }
        );

        Assert.Equal(warnings, result.Findings.Count(finding => finding.Message.Contains("stays in mode guard", StringComparison.Ordinal)));
    }

    private static IEnumerable<Diagnostic> Overridden(ConfigResult result) =>
        result.Findings.Where(finding => finding.Message.StartsWith("this has no effect", StringComparison.Ordinal));

    private static ConfigResult Render(string talos, string patch) =>
        NodeRenderer.Render(Rendered.Request(talos, NodeRole.Worker, node => node with { Interface = new InterfaceSpec
                    {
                        Name = "eth0",
                    }, Layout = new ProfileSpec
                    {
                        Name = "agave",
                        HugePages = new() { Gigantic = 1, Huge = 1 },
                    } }) with { Patches = [new PatchSource("patch.yaml", patch)] });
}
