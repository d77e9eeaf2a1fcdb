using Slipway.Core.Importing.Tools;
using Slipway.Core.Installers;
using Slipway.MachineConfig.Diagnostics;
using Slipway.Testing.Configs;
using Slipway.Testing.Simulation.Commands;

namespace Slipway.Integration.Tests.Core.Authoring.Importing.Tools;

/// <summary>An imported spec is valid, and can be upgraded.</summary>
public sealed partial class ToolImportTests
{
    [Theory]
    [InlineData("own/swap.yaml", "own/swap.yaml")]
    [InlineData("'@own/swap.yaml'", "own/swap.yaml")]
    [InlineData("""'{"machine":{"env":{"A":"b"}}}'""", "patches/all.yaml")]
    public void A_word_without_blanks_is_the_name_of_a_patch(string patch, string path)
    {
        var imported = Import($"patches: [{patch}]\nnodes: [{{{First}}}]", new FakeFolder { ["own/swap.yaml"] = "machine: {}\n" });

        Assert.Equal(path, Assert.Single(Read(imported.Text).Patches).Path);
    }

    [Theory]
    [InlineData("v1.11.5", "allowSchedulingOnControlPlanes: true")]
    [InlineData("v1.13.9", "allowSchedulingOnControlPlanes: true")]
    [InlineData("v1.14.0", "node-role.kubernetes.io/control-plane")]
    public void The_patches_are_in_the_form_of_the_nodes_Talos(string talos, string scheduling)
    {
        var text = $$"""
            clusterName: Lab.One
            talosVersion: {{talos}}
            kubernetesVersion: v1.33.5
            endpoint: https://10.0.0.1:6443
            allowSchedulingOnControlPlanes: true
            additionalApiServerCertSans: [api.example]
            additionalMachineCertSans: [node.example]
            inlineManifests: [{name: a, contents: 'kind: Namespace'}]
            controlPlane:
              nodeAnnotations: {rack: r1}
              nodeLabels: {zone: a}
              nameservers: [192.0.2.53]
              kernelModules: [{name: nbd}]
              machineFiles: [{path: /var/a, op: create, content: a}]
              networkInterfaces: [{interface: eth0, dhcp: true}]
            nodes: [{ {{First}} }, { {{Second}} }]
            """;
        var imported = ToolImport.Create("talconfig.yaml", text, new FakeFolder());
        using var folder = new CommandFolder();
        Directory.CreateDirectory(Path.Combine(folder.Path, "patches"));
        foreach (var (path, content) in imported.Files)
        {
            File.WriteAllText(Path.Combine(folder.Path, path), content.Reveal());
        }

        Assert.DoesNotContain(Validated.Findings(imported.Text, folder.Path), finding => finding.Severity == Severity.Error);
        var all = string.Concat(imported.Files.Values.Select(file => file.Reveal()));
        Assert.All([scheduling, "api.example", "rack: r1"], setting => Assert.Contains(setting, all, StringComparison.Ordinal));
    }

    [Fact]
    public void Nodes_follow_the_clusters_version_and_installer()
    {
        const string Image = "talosImageURL: registry.example/installer";
        var text = Import($"nodes: [{{{First}, {Image}}}, {{{Second}, {Image}}}]").Text;

        var spec = Read(text.Replace("v1.13.3", "v1.13.4", StringComparison.Ordinal));

        Assert.All(spec.Nodes, node => Assert.True(node is { Talos: null, InstallerImage: null }));
        Assert.All(spec.Nodes, node => Assert.Equal("registry.example/installer:v1.13.4", NodeImage.Select(spec, node).Reference));
    }
}
