using System.Text.Json.Nodes;
using Slipway.MachineConfig.Versions;
using Slipway.Rehearsal.Configs;
using Slipway.Rehearsal.Hardware;

namespace Slipway.Integration.Tests.Rehearsal.Nodes;

/// <summary>Configs that a real node refuses, or takes and then cannot work with.</summary>
public sealed class StrictConfigTests
{
    [Theory]
    [InlineData("[10250, 2379-2380, \"2381-2383\"]", null)]
    [InlineData("[10249, \"10250\"]", "invalid port range: \"10250\"")]
    [InlineData("[70000]", "invalid port range: \"70000\"")]
    public void A_port_of_a_network_rule_is_a_number_or_a_range(string ports, string? error)
    {
        var rule =
            $"---\napiVersion: v1alpha1\nkind: NetworkRuleConfig\nname: kubelet\nportSelector: {{ports: {ports}, protocol: "
            + $"tcp}}\ningress: [{{subnet: 10.0.0.0/8}}]\n";

        var errors = Read(ConfigText.ControlPlane("n1", documents: rule)).Errors;

        Assert.Equal(error is null ? 0 : 1, errors.Count);
        Assert.All(errors, told => Assert.Contains(error!, told, StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("v1.13.9", "v1.28.3", false, true)]
    [InlineData("v1.13.9", "v1.28.3", true, false)]
    [InlineData("v1.14.0", "v1.31.9", true, true)]
    [InlineData("v1.14.0", "v1.32.0", false, false)]
    [InlineData("v1.10.9", "v1.20.0", false, false)]
    public void A_Kubernetes_that_Talos_does_not_support_is_refused(string talos, string kubernetes, bool isSaved, bool isRefused)
    {
        var config = ConfigText.Worker("n1", machine: $"  kubelet: {{image: \"ghcr.io/siderolabs/kubelet:{kubernetes}\"}}\n");

        var errors = ConfigReader.Read(config, ReleaseVersion.Parse(talos), NodeHardware.Create(0), installed: true, isSaved).Errors;

        Assert.Equal(isRefused, errors.Any(error => error.StartsWith("kubelet image is not valid", StringComparison.Ordinal)));
    }

    [Theory]
    [InlineData("1048576", "1048576", "{}", null)]
    [InlineData("1048576", "1048576", "{fs.nr_open: \"1024000\"}", "rlimit type 7: operation not permitted")]
    [InlineData("1048576", "1048577", "{}", "rlimit type 7: operation not permitted")]
    [InlineData("1048576", "2000000", "{fs/nr_open: \"2000000\"}", null)]
    [InlineData("2048", "1024", "{}", "rlimit type 7: invalid argument")]
    public void Limits_above_what_Linux_allows_let_no_container_start(string soft, string hard, string sysctls, string? problem)
    {
        var config = Read(ConfigText.Worker("n1", machine: Limits(soft, hard) + $"  sysctls: {sysctls}\n")).Config!;

        Assert.Equal(problem is null, ContainerLimits.Problem(config) is null);
        Assert.EndsWith(problem ?? "", ContainerLimits.Problem(config) ?? "", StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_control_plane_with_such_limits_brings_up_no_API()
    {
        using var bench = new NodeBench("v1.13.2");
        await bench.Configure(bench.Node, ConfigText.ControlPlane("n1", machine: Limits("1048576", "1048577")));
        bench.Node.Bootstrap();

        await bench.Until(() => bench.Node.StaticPods.Count == 3 && bench.Node.StaticPods.All(pod => pod.Problem is not null));

        Assert.Empty(bench.Kubernetes.Births);
    }

    [Theory]
    [InlineData("""{"volumes": [{"hostPath": {"path": "/var/mnt/ledger", "type": "Directory"}}]}""", null)]
    [InlineData("""{"volumes": [{"hostPath": {"path": "/var/mnt/ledger/a", "type": "DirectoryOrCreate"}}]}""", null)]
    [InlineData("""{"volumes": [{"hostPath": {"path": "/var/mnt/gone", "type": "Directory"}}]}""", "ContainerCreating")]
    [InlineData("""{"volumes": [{"hostPath": {"path": "/var/mnt/other", "type": "DirectoryOrCreate"}}]}""", "ContainerCreating")]
    [InlineData("""{"securityContext": {"seccompProfile": {"type": "Localhost", "localhostProfile": "profiles/v.json"}}}""", null)]
    [InlineData(
        """{"containers": [{"securityContext": {"seccompProfile": {"type": "Localhost", "localhostProfile": "v.json"}}}]}""",
        "CreateContainerError"
    )]
    public void Pods_find_only_the_volumes_and_seccomp_profiles_that_the_config_makes(string pod, string? reason)
    {
        var hardware = NodeHardware.Create(0);
        var volumes = string.Concat(
            new[] { ("ledger", hardware.Disks[1].Serial), ("gone", "NOWHERE") }.Select(volume =>
                $"---\napiVersion: v1alpha1\nkind: UserVolumeConfig\nname: {volume.Item1}\nprovisioning: {{minSize: 1GB, "
                + $"diskSelector: {{match: 'disk.serial == \"{volume.Item2}\"'}}}}\n"
            )
        );
        var config = Read(ConfigText.Worker("n1", machine: "  seccompProfiles: [{name: v.json, value: {}}]\n", documents: volumes)).Config!;

        Assert.Equal(reason, PodRequirements.Problem(config, hardware, JsonNode.Parse(pod)!)?.Reason);
    }

    [Fact]
    public void The_API_server_enforces_what_its_config_says()
    {
        const string plugin = """
            ---
            apiVersion: v1alpha1
            kind: KubeAdmissionControlConfig
            name: PodSecurity
            configuration: {defaults: {enforce: baseline}, exemptions: {namespaces: [kube-system]}}
            """;
        var told = Read(ConfigText.ControlPlane("n1", documents: plugin), "v1.14.0").Config!.PodSecurity;

        Assert.Equal("baseline", told.Enforce);
        Assert.Equal(["kube-system"], told.ExemptNamespaces);
        Assert.Equal("privileged", Read(ConfigText.ControlPlane("n1")).Config!.PodSecurity.Enforce);
    }

    private static string Limits(string soft, string hard) =>
        $"  baseRuntimeSpecOverrides: {{process: {{rlimits: [{{type: RLIMIT_NOFILE, soft: {soft}, hard: {hard}}}]}}}}\n";

    private static ConfigReading Read(string text, string talos = "v1.13.2") =>
        ConfigReader.Read(text, ReleaseVersion.Parse(talos), NodeHardware.Create(0), installed: false);
}
