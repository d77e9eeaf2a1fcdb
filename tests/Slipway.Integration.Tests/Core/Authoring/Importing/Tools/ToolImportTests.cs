using Slipway.Core.Importing.Tools;
using Slipway.Core.Spec;
using Slipway.MachineConfig.Diagnostics;

namespace Slipway.Integration.Tests.Core.Authoring.Importing.Tools;

public sealed partial class ToolImportTests
{
    private const string Talconfig = """
        clusterName: home
        talosVersion: v1.12.6
        kubernetesVersion: 1.34.1
        endpoint: https://192.168.200.10:6443
        allowSchedulingOnMasters: true
        clusterPodNets: [10.244.0.0/16]
        cniConfig: {name: none}
        patches:
          - |-
            machine: {env: {A: b}}
          - "@./volume.yaml"
        controlPlane:
          schematic: {customization: {systemExtensions: {officialExtensions: [siderolabs/intel-ucode]}}}
        nodes:
          - hostname: k1
            ipAddress: 192.168.200.11, 10.0.0.1
            controlPlane: true
            installDiskSelector: {serial: S1}
            nodeLabels: {rack: r1}
            networkInterfaces: [{interface: eth0, dhcp: true}]
            ingressFirewall:
              rules: [{name: a, portSelector: {ports: [50000], protocol: tcp}, ingress: [{subnet: 10.0.0.0/8}]}]
            machineSpec: {secureboot: true}
          - hostname: k2
            ipAddress: 192.168.200.12
            controlPlane: false
            installDiskSelector: {size: 4GB}
        """;

    private const string Topf = """
        clusterName: mine
        clusterEndpoint: https://192.168.1.80:6443
        kubernetesVersion: 1.34.1
        talosVersion: 1.13.3
        schematicId: 376567988ad370138ad8b2698212367b8edcb69b5fd68c80be1f2ec7d603b4ba
        nodesProvider: ./nodes
        nodes:
          - {host: node1.example, ip: 192.168.1.11, role: control-plane}
          - {host: node2, ip: 192.168.1.21, role: worker, data: {a: b}}
        """;

    [Fact]
    public void A_talconfig_becomes_a_spec_and_nothing_is_lost_silently()
    {
        var folder = new FakeFolder { ["volume.yaml"] = "apiVersion: v1alpha1\nkind: VolumeConfig\nname: EPHEMERAL\n" };
        var imported = ToolImport.Create("talconfig.yaml", Talconfig, folder);
        var spec = Read(imported.Text.Replace("CHANGE-ME", "S2", StringComparison.Ordinal));

        Assert.Equal(("home", "v1.12.6", "v1.34.1"), (spec.Name, $"{spec.Talos}", $"{spec.Kubernetes}"));
        var (first, second) = (spec.Nodes[0], spec.Nodes[1]);
        Assert.Equal(["patches/all-1.yaml", "./volume.yaml"], second.Patches.Select(patch => patch.Path));
        Assert.Equal(("192.168.200.11", "S1", "r1"), (first.Address, first.Install.Serial, first.Labels["rack"]));
        Assert.StartsWith("factory.talos.dev/metal-installer-secureboot/", first.InstallerImage, StringComparison.Ordinal);
        Assert.Null(second.InstallerImage);
        var own = imported.Files["patches/k1-config.yaml"].Reveal();
        Assert.Equal("eth0", first.Interface?.Name);
        Assert.Contains("kind: NetworkRuleConfig", own, StringComparison.Ordinal);
        Assert.Contains(
            "allowSchedulingOnControlPlanes: true",
            imported.Files["patches/control-planes.yaml"].Reveal(),
            StringComparison.Ordinal
        );
        Assert.Contains(imported.Notes, note => note.StartsWith("k2: write the serial number", StringComparison.Ordinal));
        Assert.Contains(imported.LeftOut, note =>
            note.StartsWith("k1: only 192.168.200.11 is used; if other machines have 10.0.0.1", StringComparison.Ordinal)
        );
    }

    [Fact]
    public void A_topf_file_keeps_its_patches_where_they_are()
    {
        var folder = new FakeFolder
        {
            ["all/00-disk.yaml"] = "machine: {install: {disk: /dev/sda}}\n",
            ["all/00-env.yaml"] = "machine: {env: {A: b}}\n",
            ["all/00-empty.yaml"] = "{}\n",
            ["all/00-empty.yaml.tpl"] = "# {{ .ClusterName }}\n[]\n",
            ["all/01-base.yaml.tpl"] = "{{ .ClusterName | upper }}",
            ["node/node2/disk.yaml"] = "machine: {install: {diskSelector: {serial: S2}}}\n",
        };
        var imported = ToolImport.Create("topf.yaml", Topf, folder);
        var spec = Read(imported.Text);

        // The disk for all nodes would contradict that of node2.
        Assert.Equal(["all/00-env.yaml", "patches/all-01-base.yaml"], spec.Patches.Select(patch => patch.Path));
        Assert.Equal(("node1", "/dev/sda"), (spec.Nodes[0].Name, spec.Nodes[0].Install.Disk));
        Assert.Equal(("node2", "S2"), (spec.Nodes[1].Name, spec.Nodes[1].Install.Serial));
        Assert.EndsWith("7d603b4ba:v1.13.3", spec.InstallerImage, StringComparison.Ordinal);
        Assert.Equal(
            ["all/01-base.yaml.tpl is a template: finish patches/all-01-base.yaml", "nodesProvider has no equivalent in a spec"],
            imported.LeftOut
        );
    }

    [Fact]
    public void Variables_have_the_values_of_talenv_and_one_without_a_value_is_told()
    {
        const string Text = """
            clusterName: home
            talosVersion: v${talosVersion}
            kubernetesVersion: ${k8s:-v1.34.1}
            endpoint: https://${vip}:6443
            domain: ${domain}
            # Not ${used}.
            patches:
              - |-
                cluster: {apiServer: {admissionControl: [{name: PodSecurity, "$$patch": delete}]}}
              - "@./dns.yaml"
              - "@./plain.yaml"
            nodes: [{hostname: k1, ipAddress: 10.0.0.1, controlPlane: true, installDisk: /dev/sda}]
            """;
        var folder = new FakeFolder
        {
            ["talenv.yaml"] = "talosVersion: 1.12.6\nvip: 10.0.0.10\n",
            ["dns.yaml"] = "machine: {network: {nameservers: [\"${vip}\"]}}\n",
            ["plain.yaml"] = "machine: {env: {A: b}}\n",
        };

        var imported = ToolImport.Create("talconfig.yaml", Text, folder);

        Assert.Equal(
            ["${domain} has no value in talenv.yaml: replace it in cluster.yaml and patches"],
            imported.Notes.Where(note => note.Contains('$', StringComparison.Ordinal))
        );
        var spec = Read(imported.Text.Replace("${domain}", "cluster.local", StringComparison.Ordinal));
        Assert.Equal(("v1.12.6", "v1.34.1", "10.0.0.10"), ($"{spec.Talos}", $"{spec.Kubernetes}", spec.Endpoint.Host));
        Assert.Equal(["patches/all-1.yaml", "./dns.yaml", "./plain.yaml"], spec.Patches.Select(patch => patch.Path));
        Assert.Contains("\"$patch\": delete", imported.Files["patches/all-1.yaml"].Reveal(), StringComparison.Ordinal);
        Assert.Equal(["talenv.yaml"], spec.VariableFiles.Select(file => file.Path));
    }

    [Theory]
    [InlineData("clusterName: home")]
    [InlineData("clusterEndpoint: https://10.0.0.10:6443")]
    public void What_the_file_does_not_say_is_left_out_with_a_note(string text)
    {
        var imported = ToolImport.Create("a.yaml", text, new FakeFolder());

        Assert.DoesNotContain("\"\"", imported.Text, StringComparison.Ordinal);
        Assert.DoesNotContain("kubernetes:", imported.Text, StringComparison.Ordinal);
        Assert.Contains("the file does not set kubernetes.version: add it to cluster.yaml", imported.Notes);
        Assert.Contains(imported.Notes, note => note.StartsWith("the file sets no Talos version", StringComparison.Ordinal));
    }

    [Fact]
    public void The_installer_of_topfs_patches_is_taken_with_its_version()
    {
        var text = string.Join('\n', Topf.Split('\n').Where(line => !line.StartsWith("talosVersion", StringComparison.Ordinal)));
        var folder = new FakeFolder
        {
            ["all/install.yaml"] = "machine: {install: {disk: /dev/sda, image: registry.example/installer:v1.12.6}}\n",
            ["node/node2/install.yaml"] = "machine: {install: {image: registry.example/installer:v1.12.7}}\n",
        };

        var spec = Read(ToolImport.Create("topf.yaml", text, folder).Text);

        Assert.Equal("v1.12.6", $"{spec.Talos}");
        Assert.Equal(
            [("", "registry.example/installer:v1.12.6"), ("v1.12.7", "registry.example/installer:v1.12.7")],
            spec.Nodes.Select(node => ($"{node.Talos}", node.InstallerImage))
        );
    }

    [Theory]
    [InlineData("mtu: 9000", "eth0")]
    [InlineData("dhcpOptions: {routeMetric: 7}", null)]
    public void A_link_leaves_a_shared_patch_only_if_every_node_gets_the_key(string own, string? name)
    {
        var folder = new FakeFolder
        {
            ["all/disk.yaml"] = "machine: {install: {disk: /dev/sda}}",
            ["all/link.yaml"] = "machine: {network: {interfaces: [{interface: eth0, dhcp: true}]}}",
            ["node/node2/link.yaml"] = "machine: {network: {interfaces: [{interface: eth0, " + own + "}]}}",
        };

        var spec = Read(ToolImport.Create("topf.yaml", Topf, folder).Text);

        Assert.All(spec.Nodes, node => Assert.Equal(name, node.Interface?.Name));
        Assert.Equal(name is null, spec.Patches.Any(patch => patch.Path == "all/link.yaml"));
    }

    [Fact]
    public void Another_file_is_refused() =>
        Assert.Throws<BadInputException>(() => ToolImport.Create("a.yaml", "nodes: []", new FakeFolder()));

    private static ClusterSpec Read(string text)
    {
        var result = SpecReader.Read("cluster.yaml", text);
        Assert.True(result.Spec is not null, $"{string.Join('\n', result.Findings)}\n{text}");
        return result.Spec;
    }

    private sealed class FakeFolder : Dictionary<string, string>, IToolFolder
    {
        public IReadOnlyList<string> Files(string folder) =>
            [.. Keys.Where(path => path.StartsWith(folder + "/", StringComparison.Ordinal)).Order(StringComparer.Ordinal)];

        public string? Read(string path) => this.GetValueOrDefault(path.TrimStart('.', '/'));
    }
}
