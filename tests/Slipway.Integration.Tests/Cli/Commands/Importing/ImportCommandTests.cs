using Slipway.Cli;
using Slipway.Core.Configs.Rendering;
using Slipway.Core.Secrets;
using Slipway.MachineConfig.Documents;
using Slipway.Testing.Credentials;
using Slipway.Testing.Simulation.Commands;

namespace Slipway.Integration.Tests.Cli.Commands.Importing;

/// <summary>From a tool's files to 'validate' and the rendered configs.</summary>
public sealed class ImportCommandTests : IDisposable
{
    private const string Head = "clusterName: lab\ntalosVersion: v1.13.9\nkubernetesVersion: v1.33.5\nendpoint: https://192.0.2.11:6443\n";
    private const string Node = "hostname: cp1, ipAddress: 192.0.2.11, controlPlane: true";
    private const string OneNode = $"nodes: [{{{Node}, installDisk: /dev/sda}}]\n";
    private const string Links = "machine: {network: {interfaces: ";
    private const string DeleteKubelet = "{apiVersion: v1alpha1, kind: KubeletConfig, $patch: delete}";
    private const string Unattended =
        "apiVersion: v1alpha1\nkind: UnattendedInstallConfig\nprovisioning:\n diskSelector:\n  match: |-\n   ";

    private readonly ScratchFolder _folder = new();
    private readonly Dictionary<string, string> _variables = [];

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData("installDiskSelector: {model: X}")]
    [InlineData("installDiskSelector: {serial: 'S4*'}")]
    [InlineData("installDiskSelector: {size: '> 1TB'}, installDisk: /dev/sda")]
    public async Task A_disk_that_the_file_does_not_name_is_an_error_for_each_node(string disk)
    {
        await ImportAsync(ExitCodes.Ok, $"{Head}nodes: [{{{Node}, {disk}}}, {{hostname: w1, ipAddress: 192.0.2.21, {disk}}}]");

        var said = await RunAsync(ExitCodes.BadInput, "validate");

        Assert.Equal(
            2,
            said.Split('\n').Count(line => line.Contains("install.serial: 'CHANGE-ME' is a placeholder", StringComparison.Ordinal))
        );
        Assert.DoesNotContain("also used", said, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Imported_patches_stay_valid_after_an_upgrade_to_Talos_1_14()
    {
        await ImportAsync(ExitCodes.Ok, $"{Head}{OneNode}additionalApiServerCertSans: [api.example]\nallowSchedulingOnControlPlanes: true");

        Write("cluster.yaml", Read("cluster.yaml").Replace("v1.13.9", "v1.14.0", StringComparison.Ordinal));

        await RunAsync(ExitCodes.Ok, "validate");
    }

    [Theory]
    [InlineData("http://0.0.0.0:2381", true)]
    [InlineData("http://[::]:2381,https://localhost:2382", true)]
    [InlineData("http://0.0.0.0:2381/abcdefgh", false)]
    [InlineData("http://user:word@0.0.0.0:2381", false)]
    public async Task A_URL_with_only_an_address_is_shown_and_may_be_committed(string url, bool isHarmless)
    {
        _variables["URLS"] = url;
        const string Patch = "cluster: {etcd: {extraArgs: {listen-metrics-urls: \"${URLS}\"}}}";

        await ImportAsync(ExitCodes.Ok, $"{Head}{OneNode}controlPlane: {{patches: ['{Patch}']}}");

        Assert.Equal(isHarmless, !File.Exists(_folder["patches/.gitignore"]));
    }

    [Theory]
    [InlineData("${CLUSTER_ID}")]
    [InlineData("$CLUSTER_ID")]
    [InlineData("op://vault/talos/id")]
    public async Task A_secrets_file_of_variables_gets_one_error_that_says_so(string reference)
    {
        await ImportAsync(ExitCodes.Ok, Head + OneNode);
        Write("secrets.yaml", $"cluster:\n  id: {reference}\n  secret: {reference}\n");

        var said = await RunAsync(ExitCodes.BadInput, "validate");

        Assert.Contains(
            "envsubst < secrets.yaml",
            Assert.Single(said.Split('\n'), line => line.Contains("error:", StringComparison.Ordinal))
        );
    }

    [Fact]
    public async Task A_patch_file_with_talhelper_variables_stays_in_use_with_its_file_of_variables()
    {
        Write("labels.yaml", "machine:\n  nodeLabels:\n    zone: ${ZONE}-a\n");
        Write("talenv.yaml", "ZONE: fra\n");

        await ImportAsync(ExitCodes.Ok, $"{Head}{OneNode}patches: ['@labels.yaml']");
        Write("talenv.yaml", "ZONE: ams\n");

        Assert.False(Directory.Exists(_folder["patches"]));
        Assert.Contains("ams-a", await RenderAsync("cp1"), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Variables_are_not_introduced_if_they_would_change_a_text_that_talhelper_left_alone()
    {
        Write("labels.yaml", "machine:\n  nodeLabels:\n    zone: ${ZONE}\n");
        Write("script.yaml", "machine:\n  env:\n    SCRIPT: echo $${ZONE} $ZONE\n");
        Write("talenv.yaml", "ZONE: fra\n");

        await ImportAsync(ExitCodes.Ok, $"{Head}{OneNode}patches: ['@labels.yaml', '@script.yaml']");

        Assert.DoesNotContain("variableFiles", Read("cluster.yaml"), StringComparison.Ordinal);
        Assert.Contains("echo $${ZONE} fra", Read("patches/script-expanded.yaml"), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Topf_fields_that_would_share_a_variable_keep_their_own_values()
    {
        Write("all/disk.yaml", "machine: {install: {disk: /dev/sda}}");
        Write("all/own.yaml.tpl", "machine:\n  nodeLabels:\n    own: {{ .Node.IP }}\n");
        Write("all/storage.yaml.tpl", "machine:\n  nodeLabels:\n    storage: {{ .Node.Data.ip }}\n");
        const string Nodes = "nodes: [{host: cp1, ip: 192.0.2.11, role: control-plane, data: {ip: 198.51.100.11}}]";

        await ImportAsync(ExitCodes.Ok, Head.Replace("endpoint", "clusterEndpoint", StringComparison.Ordinal) + Nodes);

        Assert.Matches("(?s)(?=.*own: \"?192.0.2.11)(?=.*storage: \"?198.51.100.11)", await RenderAsync("cp1"));
    }

    [Fact]
    public async Task A_topf_value_that_may_be_secret_stays_out_of_the_spec()
    {
        Write("all/disk.yaml", "machine: {install: {disk: /dev/sda}}");
        Write("all/login.yaml.tpl", "machine:\n  env:\n    LOGIN: {{ .Data.login }}\n");
        const string Nodes = "data: {login: hunter2hunter2}\nnodes: [{host: cp1, ip: 192.0.2.11, role: control-plane}]";

        await ImportAsync(ExitCodes.Ok, Head.Replace("endpoint", "clusterEndpoint", StringComparison.Ordinal) + Nodes);

        Assert.DoesNotContain("hunter2", Read("cluster.yaml"), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_topf_template_becomes_one_shared_patch_and_variables_of_the_nodes()
    {
        Write("all/disk.yaml", "machine: {install: {disk: /dev/sda}}");
        Write(
            "all/node.yaml.tpl",
            """
            machine:
              nodeLabels:
                rack: {{ .Data.zone }}-{{ .Node.Data.rack }}
                host: {{ .Node.Host | quote }}
              kubelet:
                extraConfig:
                  maxPods: {{ .Node.Data.pods }}
            """
        );
        const string Nodes = """
            data: {zone: fra}
            nodes:
              - {host: cp1, ip: 192.0.2.11, role: control-plane, data: {rack: 1, pods: 110}}
              - {host: w1, ip: 192.0.2.21, role: worker, data: {rack: 2, pods: 250}}
            """;

        await ImportAsync(ExitCodes.Ok, Head.Replace("endpoint", "clusterEndpoint", StringComparison.Ordinal) + Nodes);

        Assert.Equal(["all-node.yaml"], Directory.GetFiles(_folder["patches"], "*.yaml").Select(Path.GetFileName));
        Assert.Matches(@"patches:\s+all:\s+(- |\[)patches/all-node.yaml", Read("cluster.yaml"));
        Assert.DoesNotContain("listed under each node", Read("cluster.yaml"), StringComparison.Ordinal);
        Assert.Matches("(?s)(?=.*rack: \"?fra-2)(?=.*host: \"?w1)(?=.*maxPods: 250\\b)", await RenderAsync("w1"));
    }

    [Fact]
    public async Task Encrypted_secrets_of_talhelper_are_named_without_being_decrypted()
    {
        Write("talsecret.sops.yaml", "cluster: ENC[AES256_GCM,data:x]\nsops: {}");

        await ImportAsync(ExitCodes.Ok, Head + OneNode);

        Assert.Contains("secrets: talsecret.sops.yaml", Read("cluster.yaml"), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("patches: ['machine: {env: {A: \"${WORD}\", B: \"$${KEPT}\"}}']", "patches/all.yaml")]
    [InlineData("patches: ['@env.yaml']", "patches/env-expanded.yaml")]
    public async Task A_variable_without_a_value_is_an_error_until_it_is_replaced(string patches, string file)
    {
        Write("env.yaml", "machine: {env: {A: \"${WORD}\"}} # not ${WORD}");
        Write("talenv.sops.yaml", "WORD: ENC[AES256_GCM,data:x]");
        await ImportAsync(ExitCodes.Ok, Head + OneNode + patches);

        Assert.Contains("the variable WORD had no value", await RunAsync(ExitCodes.BadInput, "validate"), StringComparison.Ordinal);

        Write(file, Read(file).Replace("\"${WORD}\"", "word", StringComparison.Ordinal));
        await RunAsync(ExitCodes.Ok, "validate");
    }

    [Theory]
    [InlineData("topf", "v1.14.0", Unattended + "disk.dev_path == \"/dev/nvme0n1\"", "disk: /dev/nvme0n1")]
    [InlineData("topf", "v1.14.0", Unattended + "disk.serial=='S7'\n wipe: true", "wipe: true")]
    [InlineData("topf", "v1.14.0", Unattended + "'/dev/disk/by-id/a' in disk.symlinks", "disk: /dev/disk/by-id/a")]
    [InlineData("topf", "v1.14.0", Unattended + "disk.serial == 'A' || disk.serial == 'B'", "serial: CHANGE-ME")]
    [InlineData("topf", "v1.14.0", "machine: {install: {disk: /dev/vda}}", "disk: /dev/vda")]
    [InlineData("topf", "v1.14.0", "machine: {install: {disk: /dev/vda, grubUseUKICmdline: true}}", "disk: /dev/vda")]
    [InlineData("talhelper", "v1.14.0", "machine: {install: {extraKernelArgs: [nosmt]}}", "nosmt")]
    [InlineData("topf", "v1.13.9", "machine: {install: {diskSelector: {model: X}}}", "serial: CHANGE-ME")]
    [InlineData("talhelper", "v1.13.9", "machine: {install: {diskSelector: {wwid: W7, type: nvme}}}", "wwid: W7")]
    [InlineData("talhelper", "v1.14.0", Unattended + "'S7' == disk.serial\ninstaller: {image: r.example/i:v1.14.0}", "r.example/i")]
    public async Task The_install_settings_of_a_patch_move_into_a_valid_spec(string tool, string talos, string patch, string expected)
    {
        Write("all/disk.yaml", $"{patch}\n---\n{{apiVersion: v1alpha1, kind: WatchdogTimerConfig, device: /dev/watchdog7}}");
        var head = Head.Replace("v1.13.9", talos, StringComparison.Ordinal);
        await ImportAsync(
            ExitCodes.Ok,
            tool == "topf"
                ? head.Replace("endpoint", "clusterEndpoint", StringComparison.Ordinal)
                    + "nodes: [{host: cp1, ip: 192.0.2.11, role: control-plane}]"
                : $"{head}{OneNode}patches: ['@all/disk.yaml']"
        );

        Assert.Contains(expected, Read("cluster.yaml"), StringComparison.Ordinal);
        Write("cluster.yaml", Read("cluster.yaml").Replace("CHANGE-ME", "S1", StringComparison.Ordinal));
        Assert.Contains("/dev/watchdog7", await RenderAsync("cp1"), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("deviceSelector: {hardwareAddr: '02:00:*'}", "ethSel0", "glob(\"02:00:*\", mac(link.hardware_addr))")]
    [InlineData("interface: ethSel0}, {deviceSelector: {driver: ice, physical: true}", "ethSel1", "link.driver) && link.type == 1")]
    [InlineData("interface: wan, deviceSelector: {pciID: '8086:1593'}", "wan", "link.pciid")]
    [InlineData("interface: bond0, bond: {mode: 802.3ad, deviceSelectors: [{driver: ice}, {busPath: '0*'}]}", "bond0-m1", "link.bus_path")]
    public async Task Selected_links_keep_the_aliases_of_talhelper(string link, string alias, string match)
    {
        await ImportAsync(
            ExitCodes.Ok,
            $"{Head}controlPlane: {{networkInterfaces: [{{{link}, dhcp: true}}]}}\n"
                + $"nodes: [{{hostname: cp0, ipAddress: 192.0.2.10, controlPlane: true, installDisk: /dev/sda}}, "
                + $"{{hostname: cp2, ipAddress: 192.0.2.12, controlPlane: true, installDisk: /dev/sda}}, {{{Node}, installDisk: /dev/sda}}]"
        );

        var config = new BaseConfig(new(1, 13, 9), MachineConfigText.ParseOrThrow("config", Read("patches/cp1-config.yaml")));
        Assert.Contains(match, config.Named("LinkAliasConfig", alias).FindPath("selector.match").Text(), StringComparison.Ordinal);
        Assert.Contains($"interface: {alias.Split('-')[0]}", await RenderAsync("cp1"), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("v1.11.5", Links + "[{interface: eth0, mtu: 1400, dhcp: true, vip: {ip: 192.0.2.9}}]}}", "192.0.2.9")]
    [InlineData("v1.13.9", Links + "[{interface: eth0, mtu: 1400, dhcp: true, vip: {ip: 192.0.2.9}}]}}", "192.0.2.9")]
    [InlineData(
        "v1.13.9",
        Links + "[{interface: eth0, mtu: 1400, addresses: [192.0.2.11/24], routes: [{network: 0.0.0.0/0, gateway: 192.0.2.1}]}]}}",
        "gateway: 192.0.2.1"
    )]
    [InlineData(
        "v1.13.9",
        Links + "[{interface: bond0, mtu: 1400, dhcp: true, bond: {interfaces: [eth0, eth1], mode: active-backup, miimon: 50}}]}}",
        "miimon: 50"
    )]
    [InlineData(
        "v1.14.0",
        "{apiVersion: v1alpha1, kind: LinkConfig, name: eth0, mtu: 1400, addresses: [{address: 192.0.2.11/24}], "
            + "routes: [{gateway: 192.0.2.1, metric: 77}]}",
        "metric: 77"
    )]
    public async Task The_MTU_the_disk_and_the_versions_follow_the_imported_spec(string talos, string link, string kept)
    {
        Write("link.yaml", link);
        Write("pins.yaml", "machine: {install: {disk: /dev/sdx}, kubelet: {image: 'ghcr.io/siderolabs/kubelet:v1.33.5'}}");
        var head = Head.Replace("v1.13.9", talos, StringComparison.Ordinal);
        await ImportAsync(ExitCodes.Ok, $"{head}{OneNode}patches: ['@link.yaml', '@pins.yaml']");
        Assert.Matches(@"cilium:\s+version: v1\.(19|2\d)", Read("cluster.yaml"));

        var edited = Read("cluster.yaml")
            .Replace("mtu: 1400", "mtu: 9000", StringComparison.Ordinal)
            .Replace("v1.33.5", "v1.33.6", StringComparison.Ordinal)
            .Replace("/dev/sdx", "/dev/sdy", StringComparison.Ordinal);
        Write("cluster.yaml", edited);
        var config = await RenderAsync("cp1");

        Assert.All(["mtu: 9000", "kubelet:v1.33.6", "/dev/sdy", kept], text => Assert.Contains(text, config, StringComparison.Ordinal));
        Assert.DoesNotContain("mtu: 1400", config, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("machine: {kubelet: {image: 'mirror.example/kubelet:v1.33.5'}}\n---\n" + DeleteKubelet, "mirror.example/kubelet")]
    [InlineData("machine: {kubelet: {image: 'ghcr.io/siderolabs/kubelet:v1.33.5'}}\n---\n" + DeleteKubelet, "kubelet:v1.33.5")]
    [InlineData(Links + "[{interface: eth0, dhcp: true, dhcpOptions: {routeMetric: 77}}]}}", "routeMetric: 77")]
    [InlineData(Links + "[{interface: eth0, dhcp: true, addresses: [192.0.2.11/24]}]}}", "dhcp: true")]
    [InlineData(Links + "[{interface: eth0, dhcp: true, mtu: 9600}]}}", "mtu: 9600")]
    [InlineData(Links + "[{interface: bond0, dhcp: true, bond: {interfaces: [eth0, eth1], mode: active-backup}}]}}", "interface: bond0")]
    public async Task A_setting_that_no_key_can_express_stays_in_its_patch_with_a_note(string patch, string kept)
    {
        Write("own.yaml", patch.Replace("$", "$$", StringComparison.Ordinal));
        var head = Head.Replace("v1.13.9", "v1.14.0", StringComparison.Ordinal);

        var notes = await ImportAsync(ExitCodes.Ok, $"{head}{OneNode}patches: ['@own.yaml']");

        Assert.Contains(patch.StartsWith(Links, StringComparison.Ordinal) ? "network.mtu" : "pins", notes, StringComparison.Ordinal);
        Assert.Contains(kept, await RenderAsync("cp1"), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Variables_come_from_the_environment_too()
    {
        _variables["WORD"] = "given";

        await ImportAsync(ExitCodes.Ok, Head + OneNode + "patches: ['machine: {env: {A: ${WORD}}}']");

        Assert.Contains("A: given", Read("patches/all.yaml"), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("[]", 1500)]
    [InlineData("[{interface: eth0, dhcp: true, mtu: 1400}]", 1400)]
    [InlineData("[{interface: eth0, dhcp: true, mtu: 9000}]", 9000)]
    [InlineData("[{interface: eth0, dhcp: true}, {interface: eth1, mtu: 9000}]", 1500)]
    [InlineData("[{deviceSelector: {driver: igb}, dhcp: true}, {deviceSelector: {driver: ice}, mtu: 9000}]", 1500)]
    [InlineData("[{interface: eth0, dhcp: true, ignore: false}, {interface: eth1, mtu: 9000}]", 1500)]
    [InlineData("[{interface: eth1, addresses: [10.7.0.1/24], mtu: 9000}]", 1500)]
    [InlineData("[{interface: eth0, dhcp: true, vlans: [{vlanId: 7, mtu: 1400, addresses: [198.51.100.1/24]}]}]", 1400)]
    [InlineData("[{interface: eth0, mtu: 9000, vlans: [{vlanId: 7, addresses: [192.0.2.11/24]}]}]", 9000)]
    public async Task Pods_get_the_MTU_of_the_links_and_keep_their_NAT(string links, int mtu)
    {
        await ImportAsync(ExitCodes.Ok, $"{Head}nodes: [{{{Node}, installDisk: /dev/sda, networkInterfaces: {links}}}]");

        var values = (await RunAsync(ExitCodes.Ok, "cilium", "values")).Split('\n');

        string[] expected = [$"MTU: {mtu}", "enableIPv4Masquerade: true", "routingMode: tunnel", "policyAuditMode: false"];
        Assert.All(expected, line => Assert.Contains(line, values));
    }

    [Theory]
    [InlineData("v1.11.5")]
    [InlineData("v1.13.9")]
    [InlineData("v1.14.0")]
    public async Task Names_with_dots_stay_in_the_machine_config(string talos)
    {
        await ImportAsync(
            ExitCodes.Ok,
            (Head + OneNode)
                .Replace("lab", "Lab.example", StringComparison.Ordinal)
                .Replace("cp1", "CP1.lab.example, nameservers: [192.0.2.53]", StringComparison.Ordinal)
                .Replace("v1.13.9", talos, StringComparison.Ordinal)
        );

        var config = await RenderAsync("cp1");

        Assert.All(["hostname: CP1.lab.example", "clusterName: Lab.example", "192.0.2.53"], text =>
            Assert.Contains(text, config, StringComparison.Ordinal)
        );
    }

    [Fact]
    public async Task Every_key_of_talhelper_has_a_place()
    {
        Write("extra.yaml", "{apiVersion: v1alpha1, kind: KmsgLogConfig, name: remote, url: 'tcp://192.0.2.9:5000'}");
        await ImportAsync(
            ExitCodes.Ok,
            $$$"""
            {{{Head}}}domain: lab.local
            allowSchedulingOnMasters: true
            allowSchedulingOnControlPlanes: true
            additionalMachineCertSans: [a.example]
            additionalApiServerCertSans: [b.example]
            inlineManifests: [{name: a, contents: "a: b", skipEnvsubst: true}]
            clusterPodNets: [10.4.0.0/16]
            clusterSvcNets: [10.5.0.0/16]
            cniConfig: {name: none}
            patches: ["machine: {env: {A: b}}"]
            imageFactory: {registryURL: factory.example, schematicEndpoint: /s, protocol: https, ISOURLTmpl: x}
            worker: {nameservers: [192.0.2.54]}
            controlPlane:
              nodeLabels: {rack: 7}
              nodeAnnotations: {a: b}
              nodeTaints: {own: "yes:NoSchedule"}
              machineDisks: [{device: /dev/sdb, partitions: [{mountpoint: /var/mnt/b}]}]
              machineFiles: [{path: /var/a, op: create, content: a}]
              disableSearchDomain: true
              kernelModules: [{name: br_netfilter}]
              nameservers: [192.0.2.53]
              networkInterfaces: [{interface: eth0, dhcp: true}]
              extraManifests: [extra.yaml]
              certSANs: [c.example]
              talosImageURL: registry.example/installer
              noSchematicValidate: true
              schematic: {customization: {}}
              imageSchematic: {customization: {}}
              machineSpec: {mode: metal, arch: amd64, secureboot: false, useUKI: true, bootMethod: iso, imageSuffix: iso}
              ingressFirewall: {defaultAction: accept}
              extensionServices: [{name: nut, environment: [A=b]}]
              volumes: [{name: EPHEMERAL, provisioning: {maxSize: 100GiB}}]
              userVolumes: [{name: data, provisioning: {diskSelector: {match: "!system_disk"}, minSize: 1GiB}}]
              filenameTmpl: x
            nodes:
              - { {{{Node}}}, installDisk: /dev/sda, installDiskSelector: {serial: S1}, ignoreHostname: false,
                  overridePatches: false, overrideExtraManifests: false, overrideMachineCertSANs: false }
            """
        );

        var config = await RenderAsync("cp1");

        string[] kept =
        [
            "KmsgLogConfig",
            "br_netfilter",
            "disableDefault: true",
            "c.example",
            "/var/mnt/b",
            "100GiB",
            "serial: S1",
            "rack",
        ];
        Assert.All(kept, text => Assert.Contains(text, config, StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("laterKey: 1", "laterKey has no equivalent", ExitCodes.Ok)]
    [InlineData("cniConfig: {name: flannel}", "cniConfig is flannel", ExitCodes.Ok)]
    [InlineData("controlPlane: {nodeLabels: {a: '{{ .A }}'}}", "nodeLabels.a is a template", ExitCodes.Ok)]
    [InlineData("patches: ['machine: {env: {A: \"{{ .A }}\"}}']", "is a template", ExitCodes.BadInput)]
    [InlineData("patches: ['@secret.yaml']", "secret.yaml has encrypted values", ExitCodes.BadInput)]
    [InlineData("inlineManifests: [{name: a, contents: '@secret.yaml'}]", "secret.yaml is encrypted", ExitCodes.BadInput)]
    [InlineData("patches: ['@gone.yaml']", "cannot read gone.yaml", ExitCodes.BadInput)]
    public async Task An_import_that_leaves_something_out_says_so_in_the_spec_and_fails(string more, string note, int validated)
    {
        Write("secret.yaml", "machine: {env: {A: 'ENC[AES256_GCM,data:x]'}}");

        Assert.Contains(note, await ImportAsync(ExitCodes.Failure, Head + OneNode + more), StringComparison.Ordinal);

        Assert.Contains(note, Read("cluster.yaml"), StringComparison.Ordinal);
        await RunAsync(validated, "validate");
    }

    [Fact]
    public async Task Templates_of_topf_are_filled_in_for_each_node_in_their_order()
    {
        Write("all/1.yaml", "machine: {install: {disk: /dev/sda}, env: {A: first}}");
        Write("all/2.yaml.tpl", "apiVersion: v1alpha1\nkind: HostnameConfig\nauto: 'off'\nhostname: {{ .Node.Host }}\n");
        Write("all/3.yaml.tpl", "machine:\n  nodeLabels:\n    rack: {{ .Node.Data.rack | quote }}\n    site: {{.Data.site.name}}\n");
        Write("worker/4.yaml", "machine: {nodeLabels: {site: later}}");
        Write("schematic.yaml", "customization: {systemExtensions: {officialExtensions: [siderolabs/amd-ucode]}}");
        await ImportAsync(
            ExitCodes.Ok,
            """
            clusterName: lab
            clusterEndpoint: https://192.0.2.11:6443
            kubernetesVersion: 1.33.5
            talosVersion: 1.13.9
            factory: factory.example
            platform: nocloud
            secureboot: true
            patchesDir: .
            secretsPath: secrets.yaml
            data: {site: {name: fra}}
            nodes:
              - {host: cp1.lab.example, ip: 192.0.2.11, role: control-plane, data: {rack: 1}}
              - {host: w1, ip: 192.0.2.21, role: worker, data: {rack: 2}, schematicId: "@schematic.yaml", talosVersion: 1.13.9}
            """
        );

        var (first, second) = (await RenderAsync("cp1"), await RenderAsync("w1"));

        string[] ofFirst = ["hostname: cp1.lab.example", "rack: \"1\"", "site: fra", "factory.example/nocloud-installer-secureboot/3765"];
        Assert.All(ofFirst, text => Assert.Contains(text, first, StringComparison.Ordinal));
        Assert.All(["rack: \"2\"", "site: later"], text => Assert.Contains(text, second, StringComparison.Ordinal));
        Assert.DoesNotContain("secureboot/3765", second, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_placeholder_hides_no_other_error()
    {
        var old = Head.Replace("v1.13.9", "v1.5.4", StringComparison.Ordinal);

        var said = await ImportAsync(ExitCodes.Failure, $"{old}nodes: [{{{Node}}}]");

        Assert.Contains("error: talos.version", said, StringComparison.Ordinal);
        Assert.DoesNotContain("is a placeholder", said, StringComparison.Ordinal);
    }

    [Fact]
    public async Task An_error_in_the_imported_spec_is_not_labeled_as_a_warning()
    {
        var old = Head.Replace("v1.13.9", "v1.5.4", StringComparison.Ordinal);

        var said = await ImportAsync(ExitCodes.Failure, $"{old}nodes: [{{{Node}}}]");

        Assert.Matches(@"(?m)^cluster\.yaml\S* error: talos\.version", said);
        Assert.DoesNotMatch("warning: .*error: ", said);
    }

    [Fact]
    public async Task A_key_that_the_file_lacks_is_a_placeholder()
    {
        var said = await ImportAsync(ExitCodes.Ok, Head.Replace("kubernetesVersion: v1.33.5\n", "", StringComparison.Ordinal) + OneNode);

        Assert.Contains("the file does not set kubernetes.version", said, StringComparison.Ordinal);
        Assert.Contains("key 'kubernetes' is missing", await RunAsync(ExitCodes.BadInput, "validate"), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("10000", false)]
    [InlineData("${LENGTH}", true)]
    public async Task A_copy_of_plain_text_is_no_new_secret(string value, bool isIgnored)
    {
        _variables["LENGTH"] = "20000";

        var said = await ImportAsync(
            ExitCodes.Ok,
            Head + OneNode + $"patches: ['machine: {{udev: {{rules: [''ATTR{{tx_queue_len}}=\"{value}\"'']}}}}']"
        );

        Assert.Equal(isIgnored, said.Contains("keeps them out of git", StringComparison.Ordinal));
    }

    [Theory]
    [Trait("Needs", "sops")]
    [InlineData("data", ExitCodes.Ok)]
    [InlineData("data|clusterEndpoint", ExitCodes.BadInput)]
    public async Task Encrypted_data_of_topf_stays_encrypted(string encrypted, int exitCode)
    {
        using var sops = new SopsKey();
        _variables["SLIPWAY_SOPS"] = sops.Program;
        sops.WriteRule(_folder.Path, $"encrypted_regex: '^({encrypted})$'");
        Write("all/disk.yaml", "machine: {install: {disk: /dev/sda}}");
        Write("all/names.yaml.tpl", "machine:\n  certSANs:\n    - {{ .Data.name }}\n");
        const string Nodes = "data: {name: hidden.example.org}\nnodes: [{host: cp1, ip: 192.0.2.11, role: control-plane}]";
        Write("topf.yaml", Head.Replace("endpoint", "clusterEndpoint", StringComparison.Ordinal) + Nodes);
        await sops.ShellAsync(_folder.Path, "sops encrypt -i topf.yaml");

        await RunAsync(exitCode, "import", "topf.yaml");

        Assert.Equal("", await sops.ShellAsync(_folder.Path, "grep -rl hidden.example.org . || true"));
        if (exitCode == ExitCodes.Ok)
        {
            Assert.Contains("hidden.example.org", await RenderAsync("cp1"), StringComparison.Ordinal);
        }
    }

    [Fact]
    public async Task Values_of_patches_stay_out_of_git_and_that_is_said()
    {
        _variables["WORD"] = $"x{Guid.NewGuid():N}";

        var said = await ImportAsync(ExitCodes.Failure, Head + OneNode + "patches: ['machine: {kubelet: ${WORD}}']");

        Assert.Contains("a .gitignore keeps them out of git", said, StringComparison.Ordinal);
        Assert.Contains("patches/all.yaml has errors", Read("cluster.yaml"), StringComparison.Ordinal);
        Assert.DoesNotContain(_variables["WORD"], Read("cluster.yaml"), StringComparison.Ordinal);
    }

    [Fact]
    public async Task An_import_that_cannot_be_written_does_not_block_the_next()
    {
        var text = Head + OneNode + "patches: ['machine: {env: {A: b}}']";
        Directory.CreateDirectory(_folder["cluster.yaml"]);
        Write("tool.yaml", text);

        var run = await CliRun.StartAsync(TimeProvider.System, _variables, _folder.Path, "", ["import", "tool.yaml"]);

        Assert.Contains("cannot be written", run.Error, StringComparison.Ordinal);
        Assert.DoesNotContain("--state-dir", run.Error, StringComparison.Ordinal);
        Directory.Delete(_folder["cluster.yaml"]);
        await ImportAsync(ExitCodes.Ok, text);
    }

    [Fact]
    public async Task The_option_for_a_spec_is_refused() =>
        Assert.Contains("without -f", await RunAsync(ExitCodes.BadInput, "import", "-f", "talconfig.yaml"), StringComparison.Ordinal);

    [Fact]
    public async Task Choices_for_a_running_cluster_are_refused_with_a_file() =>
        Assert.Matches("leave out --mtu", await RunAsync(ExitCodes.BadInput, "import", "talconfig.yaml", "--mtu", "9000"));

    [Fact]
    public async Task A_pipe_has_no_folder_for_the_spec() =>
        Assert.Contains("a pipe cannot", await RunAsync(ExitCodes.BadInput, "import", "/dev/fd/63"), StringComparison.Ordinal);

    private Task<string> ImportAsync(int exitCode, string text)
    {
        Write("tool.yaml", text);
        return RunAsync(exitCode, "import", "tool.yaml");
    }

    private async Task<string> RenderAsync(string node)
    {
        Write("secrets.yaml", SecretsYaml.Write(TestSecrets.Bundle));
        return await RunAsync(ExitCodes.Ok, "config", "render", "--node", node, "--show-secrets");
    }

    private async Task<string> RunAsync(int exitCode, params string[] args)
    {
        var run = await CliRun.StartAsync(TimeProvider.System, _variables, _folder.Path, "", args);
        Assert.True(run.ExitCode == exitCode, $"slipway {string.Join(' ', args)} ended with {run.ExitCode}:\n{run.Out}{run.Error}");
        return run.Out + run.Error;
    }

    private string Read(string file) => File.ReadAllText(_folder[file]);

    private void Write(string file, string text)
    {
        Directory.CreateDirectory(Path.GetDirectoryName(_folder[file])!);
        File.WriteAllText(_folder[file], text);
    }
}
