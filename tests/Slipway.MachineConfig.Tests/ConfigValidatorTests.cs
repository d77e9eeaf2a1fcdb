using Slipway.MachineConfig.Diagnostics;
using Slipway.MachineConfig.Tests.Validation;
using Slipway.MachineConfig.Versions;

namespace Slipway.MachineConfig.Tests;

/// <summary>What a node of a version would refuse.</summary>
public sealed class ConfigValidatorTests
{
    [Theory]
    [InlineData("1.8")]
    [InlineData("1.9")]
    [InlineData("1.10")]
    [InlineData("1.11")]
    [InlineData("1.12")]
    [InlineData("1.13")]
    [InlineData("1.14")]
    [Trait("Needs", "vectors")]
    public void What_Talos_generates_for_a_version_is_clean_for_it(string line)
    {
        foreach (var role in (string[])["controlplane", "worker"])
        {
            Assert.Empty(Validate(SoundConfig.Fill(TalosVectors.Read("stability", "v" + line, $"base-{role}.yaml")), line));
        }
    }

    [Theory]
    [InlineData("volumeType: disk, provisioning: {diskSelector: {match: '!system_disk'}}", true)]
    [InlineData("volumeType: disk, provisioning: {diskSelector: {match: \"disk.serial == 'A'\"}}", false)]
    [InlineData("provisioning: {diskSelector: {match: '!system_disk'}, minSize: 1GB}", false)]
    public void A_whole_disk_cannot_be_selected_by_system_disk(string fields, bool warns) =>
        Assert.Equal(
            warns,
            Validate($"{{apiVersion: v1alpha1, kind: UserVolumeConfig, name: a, {fields}}}", "1.12")
                .Any(finding => finding.Message.Contains("the variable system_disk is not available", StringComparison.Ordinal))
        );

    [Theory]
    [InlineData("controlplane")]
    [InlineData("worker")]
    [Trait("Needs", "vectors")]
    public void What_Talos_generates_for_1_14_is_not_for_1_11(string role) =>
        Assert.Contains(Validate(TalosVectors.Read("stability", "v1.14", $"base-{role}.yaml"), "1.11"), finding =>
            finding.Message.Contains("needs Talos 1.14", StringComparison.Ordinal)
        );

    [Theory]
    [InlineData(
        "{apiVersion: v1alpha1, kind: LinkConfg, name: a}",
        "1.14",
        "kind",
        "unknown kind LinkConfg; hint: did you mean LinkConfig?"
    )]
    [InlineData(
        "{apiVersion: v1alpha1, kind: LinkConfig, name: a}",
        "1.11",
        "kind",
        "LinkConfig/a needs Talos 1.12; this config is for 1.11"
    )]
    [InlineData(
        "{apiVersion: v1alpha1, kind: KubeletConfig}",
        "1.13",
        "kind",
        "hint: on earlier versions, use machine.kubelet of the v1alpha1 document"
    )]
    [InlineData("{apiVersion: v1, kind: OOMConfig}", "1.14", "apiVersion", "unknown apiVersion v1 of OOMConfig; expected v1alpha1")]
    [InlineData("machine: {netwrk: {}}", "1.14", "machine.netwrk", "unknown field netwrk; hint: did you mean network?")]
    [InlineData(
        "machine: {network: {interfaces: [{interface: a, dhpc: true}]}}",
        "1.10",
        "machine.network.interfaces[0].dhpc",
        "did you mean dhcp?"
    )]
    [InlineData(
        "machine: {registries: {mirrors: {docker.io: {endpoint: [a]}}}}",
        "1.10",
        "machine.registries.mirrors.docker.io.endpoint",
        "did you mean endpoints?"
    )]
    [InlineData(
        "{apiVersion: v1alpha1, kind: EthernetConfig, name: a, wakeOnLan: [magic]}",
        "1.11",
        "wakeOnLan",
        "wakeOnLan needs Talos 1.12"
    )]
    [InlineData(
        "machine: {network: {interfaces: {interface: a}}}",
        "1.14",
        "machine.network.interfaces",
        "a map is not allowed here; expected a list"
    )]
    [InlineData("machine: {install: {wipe: maybe}}", "1.14", "machine.install.wipe", "expected true or false")]
    [InlineData("{apiVersion: v1alpha1, kind: BondConfig, name: a, primary: b}", "1.14", "primary", "unknown field primary")]
    [InlineData(
        "{apiVersion: v1alpha1, kind: RegistryTLSConfig, name: a, clientIdentity: {crt: b}}",
        "1.13",
        "clientIdentity.crt",
        "did you mean cert?"
    )]
    [InlineData(
        "{apiVersion: v1alpha1, kind: LinkConfig, name: a, mtu: '9000'}",
        "1.14",
        "mtu",
        "text '9000' is not allowed here; expected a whole number from 0 to 4294967295, without quotes"
    )]
    [InlineData(
        "machine: {systemDiskEncryption: {state: {keySize: 18446744073709551616}}}",
        "1.12",
        "machine.systemDiskEncryption.state.keySize",
        "expected a whole number from 0 to 18446744073709551615"
    )]
    [InlineData(
        "machine: {type: worker}\n---\n{apiVersion: v1alpha1, kind: KubeProxyConfig, enabled: false}",
        "1.14",
        "kind",
        "KubeProxyConfig is for control planes only; machine.type here is worker"
    )]
    [InlineData(
        "machine: {kubelet: {image: a}}\n---\n{apiVersion: v1alpha1, kind: KubeletConfig, image: b}",
        "1.14",
        "machine.kubelet",
        "the same setting is configured here and in KubeletConfig at line 3"
    )]
    [InlineData(
        "machine: {features: {stableHostname: true}}\n---\n{apiVersion: v1alpha1, kind: HostnameConfig, hostname: b}",
        "1.12",
        "machine.features.stableHostname",
        "and in HostnameConfig"
    )]
    [InlineData(
        "machine: {systemDiskEncryption: {state: {provider: luks2}}}\n---\n{apiVersion: v1alpha1, kind: VolumeConfig, name: STATE, "
            + "encryption: {provider: luks2}}",
        "1.12",
        "machine.systemDiskEncryption.state",
        "and in VolumeConfig/STATE"
    )]
    [InlineData(
        "{apiVersion: v1alpha1, kind: LinkConfig, name: a}\n---\n{apiVersion: v1alpha1, kind: BondConfig, name: a}",
        "1.12",
        "name",
        "BondConfig/a and LinkConfig/a at line 1 both configure the link a"
    )]
    [InlineData(
        "{apiVersion: v1alpha1, kind: OOMConfig}\n---\n{apiVersion: v1alpha1, kind: OOMConfig}",
        "1.14",
        "",
        "OOMConfig appears twice; the first is at line 1"
    )]
    [InlineData(
        "machine: {install: {extraKernelArgs: [a], grubUseUKICmdline: true}}",
        "1.12",
        "machine.install.extraKernelArgs",
        "cannot be used together with grubUseUKICmdline"
    )]
    [InlineData(
        "machine: {sysctls: {fs.nr_open: '1000000'}, baseRuntimeSpecOverrides: {process: {rlimits: [{type: RLIMIT_NOFILE, soft: "
            + "1024, hard: 1048576}]}}}",
        "1.13",
        "process.rlimits",
        "RLIMIT_NOFILE 1048576 is above fs.nr_open (1000000, at line 1)"
    )]
    [InlineData(
        "{apiVersion: v1alpha1, kind: CRIBaseRuntimeSpecConfig, overrides: {process: {rlimits: [{type: RLIMIT_NOFILE, soft: 1024, "
            + "hard: 1048577}]}}}",
        "1.14",
        "process.rlimits",
        "above fs.nr_open (1048576, Linux' default)"
    )]
    [InlineData(
        "{apiVersion: v1alpha1, kind: CRIBaseRuntimeSpecConfig, overrides: {process: {rlimits: [{type: RLIMIT_MEMLOCK, soft: 2, "
            + "hard: 1}]}}}",
        "1.14",
        "process.rlimits",
        "the soft RLIMIT_MEMLOCK 2 is above the hard one, 1"
    )]
    public void What_is_wrong_is_found_with_its_path(string config, string line, string path, string message)
    {
        // The configs are short, so other things are missing in them too.
        var finding = Assert.Single(Validate(config, line), finding =>
            finding.Path == path && finding.ToString().Contains(message, StringComparison.Ordinal)
        );
        Assert.Equal(Severity.Error, finding.Severity);
        Assert.True(finding.Line > 0);
    }

    [Theory]
    // Deprecated forms stay accepted although the schemas hide them.
    [InlineData(
        "machine: {kubelet: {image: 'a:v1.32.0'}, network: {hostname: a}, sysctls: {a: '1'}}\ncluster: {proxy: {disabled: true}}",
        "1.14"
    )]
    [InlineData("machine: {kubelet: {image: 'r:5000/kubelet:v1.31.2@sha256:0'}}\ncluster: {apiServer: {image: 'a:v1.20.0'}}", "1.13")]
    [InlineData("machine: {kubelet: {image: 'a:v1.20.0'}}", "1.10")]
    [InlineData("machine: {baseRuntimeSpecOverrides: {}}\n---\n{apiVersion: v1alpha1, kind: CRIBaseRuntimeSpecConfig}", "1.14")]
    [InlineData(
        "machine: {install: {wipe: yes, disk: /dev/sda}, files: [{path: /a, permissions: 0o600, content: a}], disks: [{device: a, "
            + "partitions: [{size: 10GB}]}]}",
        "1.13"
    )]
    [InlineData("machine: {network: {hostname: ''}}\n---\n{apiVersion: v1alpha1, kind: HostnameConfig, hostname: b}", "1.12")]
    [InlineData(
        "machine: {systemDiskEncryption: {ephemeral: {provider: luks2, keys: [{slot: 0, nodeID: {}}]}}}\n---\n{apiVersion: "
            + "v1alpha1, kind: VolumeConfig, name: STATE, encryption: {provider: luks2, keys: [{slot: 0, tpm: {}}]}}",
        "1.12"
    )]
    [InlineData("machine: {kubelet: {extraConfig: {what: {ever: [1]}}}}\ncluster: {apiServer: {extraArgs: {a: [b], c: d}}}", "1.13")]
    public void What_is_accepted_has_no_finding(string config, string line) => Assert.Empty(Validate(SoundConfig.With(config), line));

    [Fact]
    public void Of_a_Talos_newer_than_the_tables_what_is_unknown_is_a_warning() =>
        Assert.Equal(Severity.Warning, Assert.Single(Validate("{apiVersion: v1alpha1, kind: TomorrowConfig}", "1.99")).Severity);

    [Theory]
    [InlineData("******", 0)]
    [InlineData("***", 0)]
    [InlineData("**", 1)]
    public void A_key_that_talosctl_or_Slipway_redacted_passes(string key, int findings) =>
        Assert.Equal(
            findings,
            Validate(SoundConfig.ControlPlane.Replace("key: Yg==", $"key: '{key}'", StringComparison.Ordinal), "1.13").Count
        );

    [Fact]
    public void All_findings_come_at_once() =>
        Assert.Equal(
            ["machine.a", "machine.b", "kind"],
            Validate(
                    SoundConfig.Worker.Replace("{type", "{a: 1, b: 2, type", StringComparison.Ordinal)
                        + "\n---\n{apiVersion: v1alpha1, kind: LinkConfig, name: a}",
                    "1.10"
                )
                .Select(finding => finding.Path)
        );

    private static IReadOnlyList<Diagnostic> Validate(string config, string line) =>
        ConfigValidator.Validate("config.yaml", config, ReleaseVersion.Parse($"v{line}.0"));
}
