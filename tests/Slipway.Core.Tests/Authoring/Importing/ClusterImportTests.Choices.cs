using Slipway.Core.Cilium;
using Slipway.Core.Importing;
using Slipway.Core.Installers;
using Slipway.Core.Observing;
using Slipway.Core.Spec;
using Slipway.Core.Spec.Drafting;
using Slipway.MachineConfig.Diagnostics;

namespace Slipway.Core.Tests.Authoring.Importing;

/// <summary>Imports with the choices that 'init' also accepts.</summary>
public sealed partial class ClusterImportTests
{
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void The_chosen_network_reaches_Ciliums_values_and_the_machine_configs(bool hasCilium)
    {
        var cluster = CreateHandMade("v1.13.9", DefaultDhcp);
        cluster = hasCilium ? cluster : cluster with { Cluster = new ClusterObservation { ApiReady = true } };
        var choices = new DraftChoices
        {
            Cilium = new(1, 17, 9),
            Mtu = 9000,
            Masquerade = MasqueradeProfile.Ebpf,
            OperatorCidrs = ["198.51.100.0/24"],
        };

        var imported = ClusterImport.Create(cluster, choices);

        Assert.Empty(imported.LeftOut);
        var spec = SpecReader.Read("cluster.yaml", imported.Text).Spec!;
        var values = CiliumValues.For(spec);
        Assert.Equal("v1.17.9 9000 true", $"{spec.Cilium.Version} {values["MTU"]} {values["bpf"]!["masquerade"]}");
        Assert.Equal(choices.OperatorCidrs, spec.Network.OperatorCidrs);
        Assert.False(ReadNetwork(RenderWorker(imported)).ForwardsDnsToHost);
    }

    [Fact]
    public void An_older_Cilium_and_a_second_profile_are_refused_together()
    {
        var choices = new DraftChoices { Cilium = new(1, 16, 1), Client = ValidatorClient.Agave };

        var error = Assert.Throws<BadInputException>(() => ClusterImport.Create(Create("v1.13.9").Living, choices));

        Assert.Equal(["--cilium-version", "w1"], error.Diagnostics.Select(finding => finding.File));
    }

    [Fact]
    public void A_Cilium_that_fails_on_the_running_Talos_is_refused()
    {
        var cluster = CreateHandMade("v1.15.0", DefaultDhcp);

        var error = Assert.Throws<BadInputException>(() => ClusterImport.Create(cluster, new() { Cilium = new(1, 20, 1) }));

        Assert.Equal("--cilium-version", Assert.Single(error.Diagnostics).File);
    }

    [Fact]
    public void A_profile_is_refused_where_GRUB_would_ignore_its_kernel_arguments()
    {
        var cluster = CreateHandMade("v1.13.9", "machine: {install: {grubUseUKICmdline: false}}");

        var error = Assert.Throws<BadInputException>(() => ClusterImport.Create(cluster, new() { Client = ValidatorClient.Agave }));

        Assert.Contains(error.Diagnostics, finding => finding.File == "w1" && finding.Message.StartsWith("GRUB", StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("factory.talos.dev/installer", true)]
    [InlineData("registry.example/installer", false)]
    public void A_chosen_filter_replaces_the_public_installer_of_workers_only(string repository, bool isBuiltByUp)
    {
        var schematic = new Schematic { Extensions = ["siderolabs/nvme-cli"] };
        var boot = new BootObservation
        {
            SchematicId = schematic.Id,
            Schematic = schematic,
            Uki = true,
        };
        var installer = $"{repository}/{schematic.Id}:v1.13.9";
        var install = $"machine: {{install: {{image: '{installer}'}}}}";
        var cluster = Patched(CreateHandMade("v1.13.9", install), "cp1", install);
        DiskObservation disk = new("/dev/sda", "S1", null, "disk", 500_000_000_000, true, false);
        var nodes = cluster.Nodes.Select(node => new LiveNode(node.Seen with { Boot = boot, Disks = [disk] }, node.Address, null));
        var choices = new DraftChoices
        {
            Client = ValidatorClient.Agave,
            Filter = FilterMode.Observe,
            OperatorCidrs = ["198.51.100.0/24"],
        };

        var spec = SpecReader.Read("cluster.yaml", ClusterImport.Create(cluster with { Nodes = [.. nodes] }, choices).Text).Spec!;

        var worker = NodeImage.Select(spec, spec.Workers.First());
        Assert.Equal(isBuiltByUp, worker.IsBuiltByUp);
        Assert.Equal(["siderolabs/nvme-cli"], worker.ListedExtensions);
        Assert.Equal(installer, NodeImage.Select(spec, spec.ControlPlanes.First()).Reference);
    }

    [Fact]
    public void An_upgraded_cluster_with_a_factory_image_follows_the_versions_of_its_spec()
    {
        var schematic = new Schematic { Extensions = ["siderolabs/nvme-cli"] };
        var boot = new BootObservation { SchematicId = schematic.Id, Schematic = schematic };
        var install = $"machine: {{install: {{image: 'factory.talos.dev/metal-installer/{schematic.Id}:v1.14.0'}}}}";
        var cluster = Patched(CreateHandMade("v1.13.9", install), "cp1", install);
        var upgraded = cluster.Nodes.Select(node => new LiveNode(
            node.Seen with
            {
                Talos = new(1, 14, 0),
                Boot = boot,
            },
            node.Address,
            null
        ));

        var imported = ClusterImport.Create(cluster with { Nodes = [.. upgraded] });

        Assert.Empty(imported.Files);
        Assert.DoesNotContain("installer", imported.Text, StringComparison.Ordinal);
        var raised = imported with { Text = imported.Text.Replace("v1.33.5", "v1.33.6", StringComparison.Ordinal) };
        Assert.Contains("kubelet:v1.33.6", RenderWorker(raised), StringComparison.Ordinal);
    }

    [Fact]
    public void A_cluster_with_kube_proxy_and_no_CNI_gets_a_complete_spec()
    {
        var cluster = Patched(CreateHandMade("v1.13.9", DefaultDhcp), "cp1", "cluster: {proxy: {disabled: false}}");
        var seen = new ClusterObservation { ApiReady = true, OtherNetworking = [new("apps/v1", "DaemonSet", "kube-system", "kube-proxy")] };

        var imported = ClusterImport.Create(cluster with { Cluster = seen });

        Assert.Empty(imported.LeftOut);
        Assert.Matches("installs Cilium v1.* mode ebpf .*Cilium replaces kube-system/kube-proxy", string.Join(' ', imported.Notes));
    }
}
