using Slipway.MachineConfig.Versions;
using Slipway.Testing.Configs;

namespace Slipway.MachineConfig.Tests.Comparing;

/// <summary>A secret in every place of Talos' schema that can hold text: none of those that people put secrets into shows it.</summary>
public sealed class PlantedSecretsTests
{
    private const string Secret = "LEAK-Wq7hunter";

    [Fact]
    public void No_place_for_free_text_shows_what_is_in_it()
    {
        var places = SecretPlace.All(_ => Secret).ToList();

        Assert.True(places.Count > 100, $"only {places.Count} places");
        Assert.Empty(places.Where(place => Printed(place).Contains("LEAK", StringComparison.Ordinal)).Select(place => place.Path));
    }

    [Fact]
    public void No_finding_quotes_what_a_diff_would_mask()
    {
        var places = SecretPlace.All(_ => Secret).ToList();

        Assert.Empty(places.Where(place => Redacted(place.Config).Contains("LEAK", StringComparison.Ordinal)).Select(place => place.Path));
    }

    [Theory]
    [InlineData("{apiVersion: v1alpha1, kind: LinkConfig, name: eth0, mtu: \"LEAK!Wq7,hunter\"}")]
    [InlineData("{apiVersion: v1alpha1, kind: EnvironmentConfig, variables: {\"a b\": LEAK-Wq7hunter}}")]
    [InlineData("machine: {env: {A: [LEAK-Wq7hunter]}}")]
    public void A_value_that_is_refused_is_told_without_its_text(string config)
    {
        var told = Redacted(config);
        Assert.NotEmpty(told);
        Assert.DoesNotContain("LEAK", told, StringComparison.Ordinal);
    }

    private static string Redacted(string config) =>
        string.Join(
            '\n',
            ConfigValidator
                .Validate("a.yaml", config, new ReleaseVersion(1, 14, 0))
                .Concat(ConfigPatcher.Apply("b.yaml", "machine: {type: worker}", [new PatchSource("a.yaml", config)]).Findings)
        );

    [Theory]
    [InlineData("machine: {install: {extraKernelArgs: [\"isolcpus=managed_irq,6-31\", console=ttyS0]}}", "isolcpus=managed_irq,6-31")]
    [InlineData("machine: {install: {extraKernelArgs: [\"acme.motto=LEAK\"]}}", "acme.motto=***")]
    [InlineData("machine: {install: {extraKernelArgs: [\"talos.config=https://u:LEAK@h/c\"]}}", "talos.config=***")]
    [InlineData(
        "machine: {install: {image: factory.talos.dev/metal-installer/376567988ad3:v1.13.9, disk: /dev/nvme0n1}}",
        "factory.talos.dev/metal-installer/376567988ad3:v1.13.9"
    )]
    [InlineData(
        "machine: {sysctls: {net.core.rmem_max: \"134217728\", net.ipv4.tcp_fastopen_key: LEAK}}",
        "net.core.rmem_max: \"134217728\""
    )]
    [InlineData(
        "machine: {kubelet: {extraConfig: {cpuManagerPolicy: static, reservedSystemCPUs: 0-3, note: LEAK}}}",
        "cpuManagerPolicy: static, reservedSystemCPUs: 0-3, note: \"***\""
    )]
    [InlineData(
        "{apiVersion: v1alpha1, kind: LinkConfig, name: eth0, mtu: 9000, addresses: [{address: 10.0.0.2/24}]}",
        "mtu: 9000, addresses: [{address: 10.0.0.2/24}]"
    )]
    [InlineData(
        "{apiVersion: v1alpha1, kind: ExtensionServiceConfig, name: tailscale, environment: [TS_AUTHKEY=LEAK]}",
        "environment: [\"TS_AUTHKEY=***\"]"
    )]
    [InlineData(
        "{apiVersion: v1alpha1, kind: RegistryMirrorConfig, name: docker.io, endpoints: [{url: "
            + "\"https://u:LEAK@mirror.example/v2/library?k=LEAK\"}]}",
        "https://***@mirror.example/v2/library?k=***"
    )]
    [InlineData(
        "machine: {kubelet: {extraMounts: [{destination: /a, options: [rw, \"uid=1000\", \"pass=LEAK\", \"credential=LEAK\", "
            + "\"rw,privatekey=LEAK\"]}]}}",
        "[rw, \"uid=1000\", \"pass=***\", \"credential=***\", \"rw,privatekey=***\"]"
    )]
    [InlineData(
        "machine: {install: {extraKernelArgs: [\"iommu.passthrough=1\", \"acme.pass=12\"]}}",
        "[\"iommu.passthrough=1\", \"acme.pass=***\"]"
    )]
    [InlineData("machine: {install: {image: \"a/b:1 user=me,pass=LEAK,LEAK privatekey=LEAK\"}}", "a/b:1 user=me,pass=*** privatekey=***")]
    [InlineData("{apiVersion: v1alpha1, kind: KindOfTomorrow, name: a, level: 3, text: LEAK}", "name: a, level: 3, text: \"***\"")]
    public void What_is_known_to_be_harmless_stays_readable(string config, string expected)
    {
        var redacted = ConfigRedactor.Redact(config);
        Assert.Contains(expected, redacted, StringComparison.Ordinal);
        Assert.DoesNotContain("LEAK", redacted, StringComparison.Ordinal);
    }

    [Fact]
    public void A_change_of_something_masked_says_that_it_changed()
    {
        var change = Assert.Single(ConfigDiff.Between("machine: {env: {A: LEAK1}}", "machine: {env: {A: LEAK2}}"));
        Assert.Equal(("***", "*** (changed)"), (change.Before, change.After));
    }

    [Fact]
    public void The_configuration_of_our_own_agent_is_shown_but_for_the_path_of_an_rpc()
    {
        const string document =
            "apiVersion: v1alpha1\nkind: ExtensionServiceConfig\nname: slipway-xdp\nconfigFiles:\n  - mountPath: "
            + "/usr/local/etc/slipway/xdp.json\n    content: '{\"mode\": \"MODE\", \"stake\": {\"rpc\": \"https://rpc.example/LEAK\"}}'\n";
        var change = Assert.Single(
            ConfigDiff.Between(
                document.Replace("MODE", "observe", StringComparison.Ordinal),
                document.Replace("MODE", "enforce", StringComparison.Ordinal)
            )
        );
        Assert.Contains("observe", change.Before, StringComparison.Ordinal);
        Assert.Contains("enforce", change.After, StringComparison.Ordinal);
        Assert.DoesNotContain("LEAK", change.ToString(), StringComparison.Ordinal);
    }

    private static string Printed(SecretPlace place)
    {
        var other = place.Config.Replace(Secret, "LEAK-other", StringComparison.Ordinal);
        return ConfigRedactor.Redact(place.Config)
            + string.Concat(
                ConfigDiff.Between(place.Config, other).Concat(ConfigDiff.Between("", place.Config)).Select(change => change.ToString())
            );
    }
}
