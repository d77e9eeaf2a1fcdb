using Slipway.MachineConfig.Diagnostics;
using Slipway.MachineConfig.Versions;
using Slipway.Testing.Configs;

namespace Slipway.MachineConfig.Tests.Validation;

/// <summary>
/// Values that a field can hold and Talos refuses: a node says so only once it has the config, which for a worker is after the control
/// planes.
/// </summary>
public sealed class ValueRulesTests
{
    [Theory]
    [InlineData("Layer2VIPConfig, name: vip1, link: bond0", "name", "'vip1' is not an IP address")]
    [InlineData("Layer2VIPConfig, name: 10.0.0.9", "link", "link is missing")]
    [InlineData("LinkConfig, name: eth3, addresses: [{address: 10.1.0.4}]", "addresses[0].address", "expected a network such as")]
    [InlineData(
        "LinkConfig, name: eth3, routes: [{destination: '::/0', gateway: fd00::1}]",
        "routes[0].destination",
        "leave destination out for the default route"
    )]
    [InlineData("BondConfig, name: bond3, links: [eth0, eth1]", "bondMode", "bondMode is missing")]
    [InlineData("BondConfig, name: bond3, links: [eth0], bondMode: 4", "bondMode", "expected one of balance-rr, active-backup")]
    [InlineData("VLANConfig, name: lan, parent: eth0, vlanID: 4095", "vlanID", "expected a number from 1 to 4094")]
    [InlineData(
        "NetworkRuleConfig, name: r, portSelector: {ports: [8000-8010, 8005], protocol: tcp}, ingress: [{subnet: 10.0.0.0/8}]",
        "portSelector.ports[1]",
        "port 8005 appears twice"
    )]
    [InlineData(
        "NetworkRuleConfig, name: r, portSelector: {ports: ['6443'], protocol: tcp}, ingress: [{subnet: 10.0.0.0/8}]",
        "portSelector.ports[0]",
        "expected a port without quotes"
    )]
    [InlineData(
        "UserVolumeConfig, name: my_data, provisioning: {diskSelector: {match: system_disk}, maxSize: 1TB}",
        "name",
        "'my_data' is not a volume name"
    )]
    [InlineData(
        "UserVolumeConfig, name: data, provisioning: {diskSelector: {match: system_disk}}",
        "provisioning",
        "neither minSize nor maxSize is set"
    )]
    [InlineData("UserVolumeConfig, name: data, provisioning: {maxSize: 1TB}", "provisioning.diskSelector.match", "match is missing")]
    [InlineData(
        "UserVolumeConfig, name: data, provisioning: {diskSelector: {match: disk.sise > 1u}, maxSize: 1TB}",
        "provisioning.diskSelector.match",
        "disk has no field sise"
    )]
    [InlineData(
        "UserVolumeConfig, name: data, provisioning: {diskSelector: {match: 'disk.model.lowerAscii() == \"x\"'}, maxSize: 1TB}",
        "provisioning.diskSelector.match",
        "strings have no function lowerAscii"
    )]
    [InlineData(
        "UserVolumeConfig, name: data, provisioning: {diskSelector: {match: disk.model.contains(5)}, maxSize: 1TB}",
        "provisioning.diskSelector.match",
        "contains does not accept int where it needs string"
    )]
    [InlineData(
        "CRIBaseRuntimeSpecConfig, overrides: {process: {rlimits: [{type: RLIMIT_CORE, hard: '0', soft: 0}]}}",
        "overrides.process.rlimits[0].hard",
        "expected a whole number of at least 0, without quotes"
    )]
    [InlineData(
        "CRIBaseRuntimeSpecConfig, overrides: {linux: {sysctl: {net.core.somaxconn: 1024}}}",
        "overrides.linux.sysctl.net.core.somaxconn",
        "expected a string in quotes"
    )]
    [InlineData("VolumeConfig, name: DATA", "name", "use a UserVolumeConfig for your own volumes")]
    [InlineData("WatchdogTimerConfig, device: /dev/watchdog0, timeout: 5s", "timeout", "expected at least 10s")]
    [InlineData(
        "HostnameConfig, auto: stable, hostname: sol-7",
        "hostname",
        "'auto' and 'hostname' cannot be set at the same time; expected one of them; hint: add auto: \"off\" next to hostname"
    )]
    [InlineData("HostnameConfig, auto: addr", "auto", "expected one of off, talos-addr, stable")]
    [InlineData("UserVolumeConfig, name: data, volumeType: tmpfs", "volumeType", "a user volume cannot be a tmpfs")]
    [InlineData("UserVolumeConfig, name: data, volumeType: dir", "volumeType", "expected one of partition, disk")]
    [InlineData(
        "KubeletConfig, image: 'kubelet:v1.31.0'",
        "image",
        "Talos 1.14 does not support Kubernetes v1.31.0; expected Kubernetes 1.32"
    )]
    public void A_document_is_refused_with_its_place_and_what_is_right(string fields, string path, string message) =>
        Refused($"{SoundConfig.Worker}\n---\n{{apiVersion: v1alpha1, kind: {fields}}}", path, message);

    [Theory]
    [InlineData(
        "machine: {nodeLabels: {example.org/rack: 'row 7'}}",
        "machine.nodeLabels.example.org/rack",
        "'row 7' is not a label value"
    )]
    [InlineData("machine: {nodeLabels: {zone: '${ZONE}'}}", "machine.nodeLabels.zone", "'${ZONE}' is not a label value")]
    [InlineData(
        "machine: {nodeTaints: {solana: 'yes=NoSchedule'}}",
        "machine.nodeTaints.solana",
        "write key: value:Effect instead of kubectl's key=value:Effect"
    )]
    [InlineData(
        "machine: {kubelet: {extraConfig: {staticPodPath: /a}}}",
        "machine.kubelet.extraConfig.staticPodPath",
        "Talos sets this field"
    )]
    [InlineData(
        "machine: {features: {hostDNS: {enabled: false, forwardKubeDNSToHost: true}}}",
        "machine.features.hostDNS.forwardKubeDNSToHost",
        "needs hostDNS.enabled: true"
    )]
    [InlineData(
        "machine: {features: {kubernetesTalosAPIAccess: {enabled: true, allowedRoles: ['os:reader']}}}",
        "machine.features.kubernetesTalosAPIAccess",
        "only control planes"
    )]
    [InlineData(
        "machine: {network: {interfaces: [{interface: eth0, vip: {ip: 10.0.0.9}}]}}",
        "machine.network.interfaces[0].vip",
        "a virtual IP is for control planes only"
    )]
    [InlineData(
        "machine: {network: {kubespan: {enabled: true, mtu: 1200}}}\ncluster: {id: a, secret: b, discovery: {enabled: true}}",
        "machine.network.kubespan.mtu",
        "expected at least 1280"
    )]
    [InlineData(
        "machine: {systemDiskEncryption: {state: {provider: luks2, keys: [{slot: 1}]}}}",
        "machine.systemDiskEncryption.state.keys[0]",
        "the key has no source"
    )]
    [InlineData("cluster: {etcd: {advertisedSubnets: [10.0.0.0/8]}}", "cluster.etcd", "etcd runs on control planes only")]
    [InlineData("cluster: {controlPlane: {endpoint: 'https://:6443'}}", "cluster.controlPlane.endpoint", "not a URL with a host")]
    [InlineData("persist: no", "persist", "a machine has to keep its config")]
    [InlineData("machine: {kubelet: {image: 'kubelet:v1.28.3'}}", "machine.kubelet.image", "does not support Kubernetes v1.28.3")]
    [InlineData("machine: {kubelet: {image: kubelet@sha256:0}}", "machine.kubelet.image", "expected a tag such as :v1.37.0")]
    [InlineData(
        "machine: {nodeAnnotations: {talos.dev/owned-labels: a}}",
        "machine.nodeAnnotations.talos.dev/owned-labels",
        "Talos writes this annotation itself; hint: remove it"
    )]
    public void A_field_of_the_first_document_too(string patch, string path, string message) =>
        Refused(SoundConfig.With(patch), path, message);

    [Theory]
    // Each is new in 1.14, and fine before it.
    [InlineData("---\napiVersion: v1alpha1\nkind: KubeNodeConfig\nlabels: {since: 2026-01-02}", "labels.since", "put the date in quotes")]
    [InlineData(
        "---\napiVersion: v1alpha1\nkind: KubeNetworkConfig\npodSubnets: [10.0.0.0/8]\nserviceSubnets: [10.96.0.0/11]",
        "serviceSubnets[0]",
        "too large for services"
    )]
    [InlineData(
        "cluster: {ca: {crt: YQ==, key: YQ==}, secretboxEncryptionSecret: ''}",
        "cluster.ca",
        "KubeEtcdEncryptionConfig, or cluster.secretboxEncryptionSecret"
    )]
    public void Talos_1_14_demands_more(string addition, string path, string message)
    {
        var parts = SoundConfig.ControlPlane.Replace(
            ", secretboxEncryptionSecret: YQ==",
            addition.Contains("secretbox", StringComparison.Ordinal) ? "" : ", secretboxEncryptionSecret: YQ==",
            StringComparison.Ordinal
        );
        Refused(
            addition.StartsWith("---", StringComparison.Ordinal) ? $"{parts}\n{addition}" : Patched.Apply(parts, addition),
            path,
            message
        );
    }

    [Theory]
    [InlineData("\"!system_disk && disk.size > 100u * GB && disk.transport == 'nvme'\"")]
    [InlineData("disk.symlinks.exists(link, link.startsWith('/dev/disk/by-id/nvme-'))")]
    [InlineData("glob('KIOXIA*', disk.model) || disk.serial in ['A1', 'B2']")]
    [InlineData("'!disk.rotational ? size(disk.wwid) > 3 : false'")]
    public void Conditions_that_Talos_understands_pass(string match) =>
        Assert.Empty(
            Validate(
                $"{SoundConfig.Worker}\n---\napiVersion: v1alpha1\nkind: UserVolumeConfig\nname: data\nprovisioning:\n  "
                    + $"diskSelector:\n    match: {match}\n  maxSize: 1TB"
            )
        );

    private static void Refused(string config, string path, string message)
    {
        var finding = Assert.Single(Validate(config));
        Assert.Equal((Severity.Error, path), (finding.Severity, finding.Path));
        Assert.Contains(message, finding.ToString(), StringComparison.Ordinal);
        Assert.True(finding is { Line: > 0, Column: > 0 });
    }

    private static IReadOnlyList<Diagnostic> Validate(string config) =>
        ConfigValidator.Validate("config.yaml", config, ReleaseVersion.Parse("v1.14.0"));
}
