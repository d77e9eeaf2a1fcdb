using Slipway.MachineConfig.Versions;

namespace Slipway.MachineConfig.Tests;

public sealed class ConfigPatchWriterTests
{
    private const string Before = """
        version: v1alpha1
        machine:
            type: worker
            token: a
            sysctls: {a.b: "1", c.d: "2"}
            kubelet:
                image: "kubelet:v1"
                extraArgs: {v: "2"}
                extraConfig: {maxPods: 10, cpuManagerPolicy: static}
                disableManifestsDirectory: true
            install: {disk: /dev/sda, wipe: true, image: "i:v1"}
            certSANs: [a, b]
            time: {disabled: true, servers: [x]}
        cluster: {controlPlane: {endpoint: "https://a:6443"}, discovery: {enabled: true}}
        ---
        apiVersion: v1alpha1
        kind: NetworkRuleConfig
        name: a
        portSelector: {ports: [1], protocol: tcp}
        ingress: [{subnet: 10.0.0.0/8}]
        ---
        apiVersion: v1alpha1
        kind: NetworkRuleConfig
        name: b
        portSelector: {ports: [1, 2], protocol: tcp}
        ingress: [{subnet: 10.0.0.0/8}]
        """;

    private const string After = """
        version: v1alpha1
        machine:
            type: worker
            token: a
            sysctls: {c.d: "3", e.f: "4"}
            kubelet:
                image: "kubelet:v1"
                extraConfig: {maxPods: 20}
                disableManifestsDirectory: true
                nodeIP: {validSubnets: [10.0.0.0/8]}
            install: {disk: /dev/sdb, image: "i:v1"}
            certSANs: [b, c]
            time: {disabled: true}
            registries: {mirrors: {docker.io: {endpoints: ["https://m.example"]}}}
        cluster: {controlPlane: {endpoint: "https://b:6443"}, discovery: {enabled: false}}
        ---
        apiVersion: v1alpha1
        kind: NetworkRuleConfig
        name: b
        portSelector: {ports: [2], protocol: udp}
        ingress: [{subnet: 10.0.0.0/8}, {subnet: 192.168.0.0/16}]
        ---
        apiVersion: v1alpha1
        kind: NetworkDefaultActionConfig
        ingress: block
        """;

    [Theory]
    [InlineData(Before, After, "v1.10.7")]
    [InlineData(Before, After, "v1.13.9")]
    [InlineData(After, Before, "v1.10.7")]
    [InlineData(After, Before, "v1.13.9")]
    public void The_patches_turn_one_config_into_the_other(string before, string after, string talos) =>
        AssertTurns(before, after, ReleaseVersion.Parse(talos));

    [Fact]
    public void Configs_that_mean_the_same_need_no_patch() =>
        Assert.Empty(ConfigPatchWriter.Between(Before, Before.Replace("v: \"2\"", "v: '2'", StringComparison.Ordinal), new(1, 13, 9)));

    private static void AssertTurns(string before, string after, ReleaseVersion talos)
    {
        var patches = ConfigPatchWriter.Between(before, after, talos);
        Assert.InRange(patches.Count, 1, 2);
        var result = ConfigPatcher.Apply("before", before, [.. patches.Select(patch => new PatchSource("patch", patch.Reveal()))], talos);
        Assert.True(result.Config is not null, string.Join('\n', result.Findings));
        Assert.Empty(ConfigDiff.Between(after, result.Config.Reveal()));
    }
}
