using Slipway.Core.Importing;
using Slipway.Core.Importing.Tools;
using Slipway.Core.Installers;
using Slipway.Core.Spec;
using YamlDotNet.RepresentationModel;

namespace Slipway.Integration.Tests.Core.Authoring.Importing.Tools;

/// <summary>An imported talconfig.yaml means what it meant to talhelper.</summary>
public sealed partial class ToolImportTests
{
    private const string First = "hostname: k1, ipAddress: 10.0.0.1, controlPlane: true, installDisk: /dev/sda";
    private const string Second = "hostname: worker, ipAddress: 10.0.0.2, installDisk: /dev/sda";

    [Fact]
    public void SecureBoot_of_all_nodes_becomes_the_specs()
    {
        // To talhelper, false is the same as no value.
        var spec = Read(
            Import(
                $$$"""
                controlPlane: {machineSpec: {secureboot: true}}
                nodes: [{ {{{First}}}, machineSpec: {secureboot: false}}]
                """
            ).Text
        );

        Assert.True(spec.SecureBoot);
        Assert.Null(spec.Nodes[0].InstallerImage);
    }

    [Theory]
    [InlineData("secureboot: true", "metal-installer-secureboot")]
    [InlineData("mode: nocloud", "nocloud-installer")]
    public void A_node_of_another_kind_gets_its_own_installer(string machine, string installer)
    {
        var spec = Read(Import($$"""nodes: [{ {{First}}, machineSpec: { {{machine}} } }, { {{Second}} }]""").Text);

        Assert.False(spec.SecureBoot);
        Assert.Equal([$"factory.talos.dev/{installer}/{Schematic.Empty.Id}:v1.13.3", null], spec.Nodes.Select(node => node.InstallerImage));
    }

    [Fact]
    public void Extensions_keep_their_order_and_so_the_schematic_its_id()
    {
        var imported = Import(
            $$"""
            imageFactory: {installerURLTmpl: x}
            nodes: [{ {{First}}, schematic: {customization: {systemExtensions: {officialExtensions: [a/z, a/b] } } } }]
            """
        );

        Assert.Equal(new Schematic { Extensions = ["a/z", "a/b"] }.Id, NodeImage.IdIn(Read(imported.Text).InstallerImage!));
        Assert.Equal(["imageFactory.installerURLTmpl has no equivalent in a spec"], imported.LeftOut);
    }

    [Fact]
    public void A_kernel_argument_that_a_spec_cannot_list_is_masked_in_its_note()
    {
        const string Content = "{customization: {extraKernelArgs: ['own.token=Hunter 22']}}";

        var imported = Import($$"""nodes: [{ {{First}}, schematic: {{Content}} }]""");

        Assert.Contains(imported.Notes, note => note.Contains("arguments own.token=***, which", StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("talconfig.yaml")]
    [InlineData("topf.yaml")]
    public void The_next_installer_of_a_node_gets_what_its_schematic_has(string file)
    {
        const string Content =
            "{customization: {extraKernelArgs: [net.ifnames=0, isolcpus=2-7, -selinux], systemExtensions: {officialExtensions: [a/z]}}}";
        var imported =
            file == "topf.yaml"
                ? ToolImport.Create(
                    file,
                    Topf.Replace(
                        "role: control-plane",
                        "role: control-plane, secureboot: true, schematicId: '@s.yaml'",
                        StringComparison.Ordinal
                    ),
                    new FakeFolder { ["s.yaml"] = Content, ["all/disk.yaml"] = "machine: {install: {disk: /dev/sda}}" }
                )
                : Import($$"""nodes: [{ {{First}}, machineSpec: {secureboot: true}, schematic: {{Content}} }, { {{Second}} }]""");

        var spec = Read(imported.Text);
        var (first, second) = (NodeImage.Select(spec, spec.Nodes[0]), NodeImage.Select(spec, spec.Nodes[1]));

        Assert.Equal(["net.ifnames=0", "isolcpus=2-7", "a/z"], first.KernelArguments.Concat(first.ListedExtensions));
        Assert.Equal((true, false), (first.SecureBoot, second.SecureBoot));
        Assert.Contains(imported.Notes, note => note.Contains("arguments -selinux, which a spec cannot list", StringComparison.Ordinal));
    }

    [Fact]
    public void Named_files_give_their_content_or_a_note()
    {
        var imported = Import(
            $$"""
            inlineManifests: [{name: a, contents: "@./a.yaml"}, {name: b, contents: "@gone.yaml"}, {name: c, contents: "@c.yaml"}]
            nodes: [{ {{First}}, machineFiles: [{path: /var/a, content: "@./a.yaml", skipEnvsubst: true}] }]
            """,
            new FakeFolder
            {
                ["talenv.yaml"] = "x: b\n",
                ["a.yaml"] = "a: ${x}\nc: d\n",
                ["c.yaml"] = "a: ENC[AES256_GCM,data:x]\n",
            }
        );

        Assert.Equal("a: b\nc: d\n", (string?)Patch(imported, "control-planes")["cluster"]["inlineManifests"][0]["contents"]);
        var file = (YamlMappingNode)Patch(imported, "k1-config")["machine"]["files"][0];
        Assert.Equal(["/var/a", "a: ${x}\nc: d\n"], file.Children.Values.Select(value => (string?)value));
        Assert.Contains(imported.Notes, note => note.StartsWith("gone.yaml cannot be read", StringComparison.Ordinal));
        Assert.Contains(imported.Notes, note => note.StartsWith("c.yaml is encrypted", StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("", "group global")]
    [InlineData("overridePatches: true", "group global")]
    [InlineData("patches: ['@own']", "group own global")]
    [InlineData("patches: ['@own'], overridePatches: true", "own global")]
    [InlineData("patches: [], overridePatches: true", "global")]
    [InlineData("nameservers: [10.0.0.53]", "patches/k1-config.yaml group global")]
    public void Patches_apply_in_talhelpers_order(string own, string order)
    {
        var spec = Read(
            Import(
                $$"""
                patches: ['@global']
                controlPlane: {patches: ['@group']}
                nodes: [{ {{First}}, {{own}} }]
                """
            ).Text
        );

        Assert.Equal(
            order.Split(' '),
            spec.Patches.Concat(spec.ControlPlanePatches).Concat(spec.Nodes[0].Patches).Select(patch => patch.Path)
        );
    }

    [Fact]
    public void A_node_with_the_name_of_its_group_keeps_both_patches()
    {
        var imported = Import(
            $$"""
            worker: {patches: ["a: group"]}
            nodes: [{ {{First}} }, { {{Second}}, patches: ["a: own"] }]
            """
        );

        Assert.Equal(
            ["a: group\n", "a: own\n"],
            Read(imported.Text).Nodes[1].Patches.Select(patch => imported.Files[patch.Path!].Reveal())
        );
    }

    [Theory]
    [InlineData("false", "own.example group.example")]
    [InlineData("true", "own.example")]
    public void Certificate_names_of_node_and_group_add_up_unless_overridden(string overrides, string names)
    {
        var imported = Import(
            $$"""
            controlPlane: {certSANs: [group.example]}
            nodes: [{ {{First}}, certSANs: [own.example], overrideMachineCertSANs: {{overrides}} }]
            """
        );

        Assert.Equal(names, string.Join(' ', (YamlSequenceNode)Patch(imported, "k1-config")["machine"]["certSANs"]));
        Assert.Empty(imported.LeftOut);
    }

    [Fact]
    public void With_ignoreHostname_each_address_is_a_node()
    {
        var imported = Import(
            $$"""
            nodes: [{ {{First}} }, {hostname: w, ipAddress: "10.0.0.2, 10.0.0.3", ignoreHostname: true, installDisk: /dev/sda}]
            """
        );

        Assert.Equal(
            [("w-1", "10.0.0.2"), ("w-2", "10.0.0.3")],
            Read(imported.Text).Nodes.Skip(1).Select(node => (node.Name, node.Address))
        );
        Assert.Contains(imported.LeftOut, note => note.StartsWith("w-1, w-2: ignoreHostname", StringComparison.Ordinal));
    }

    [Fact]
    public void Merge_keys_are_merged()
    {
        var imported = Import(
            $$"""nodes: [&n { {{First}} }, {<<: *n, hostname: k2, ipAddress: 10.0.0.2}, {<<: *n, hostname: k3, ipAddress: 10.0.0.3}]"""
        );

        Assert.Empty(imported.LeftOut);
        var second = Read(imported.Text).Nodes[1];
        Assert.Equal(("k2", NodeRole.ControlPlane, "/dev/sda"), (second.Name, second.Role, second.Install.Disk));
    }

    [Theory]
    [InlineData("", "runs flannel")]
    [InlineData("cniConfig: {name: none}", "leave kube-proxy enabled")]
    [InlineData("patches: ['cluster: {network: {cni: {name: custom}}}']", "cluster.network.cni is custom")]
    [InlineData("patches: ['cluster: {network: {cni: {name: none}}, proxy: {disabled: true}}']", null)]
    [InlineData("cniConfig: {name: none}\npatches: ['[{op: add, path: /cluster/proxy, value: {disabled: true}}]']", null)]
    public void Flannel_and_kube_proxy_are_named_where_the_files_leave_them_on(string more, string? expected)
    {
        var notes = Import($"nodes: [{{{First}}}]\n{more}").Notes.Where(note => note.Contains("kube-proxy", StringComparison.Ordinal));

        Assert.Equal(expected is null ? [] : [true], notes.Select(note => note.Contains(expected!, StringComparison.Ordinal)));
    }

    private static ImportedSpec Import(string rest, FakeFolder? folder = null) =>
        ToolImport.Create(
            "talconfig.yaml",
            $"clusterName: lab\ntalosVersion: v1.13.3\nkubernetesVersion: v1.34.1\nendpoint: https://10.0.0.1:6443\n{rest}\n",
            folder ?? []
        );

    private static YamlNode Patch(ImportedSpec imported, string name)
    {
        var yaml = new YamlStream();
        yaml.Load(new StringReader(imported.Files[$"patches/{name}.yaml"].Reveal()));
        return yaml.Documents[0].RootNode;
    }
}
