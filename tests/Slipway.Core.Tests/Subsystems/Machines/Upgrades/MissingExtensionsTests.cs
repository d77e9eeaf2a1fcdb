using Slipway.Core.Observing;
using Slipway.Core.Spec;
using Slipway.Core.Upgrades;
using Slipway.MachineConfig;
using Slipway.Testing.Clusters;

namespace Slipway.Core.Tests.Subsystems.Machines.Upgrades;

public sealed class MissingExtensionsTests
{
    private const string Own = "registry.example/own:v1.13.9";
    private const string Other = "registry.example/other:v1.13.9";
    private const string Filter = "example/slipway-xdp";

    [Theory]
    [InlineData(Own, null, false, "already runs registry.example/own:v1.13.9, which lacks slipway-xdp")]
    [InlineData(Own, Filter, false, "already runs")]
    [InlineData(Own, null, false, null, true)]
    [InlineData(Own, "siderolabs/nvme-cli", true, "which lacks nvme-cli")]
    [InlineData(Other, null, false, "the spec does not say that it contains the XDP filter")]
    [InlineData(Other, Filter, false, null)]
    [InlineData(Own, null, true, null)]
    [InlineData("registry.example/own:v1.13.9-xdp0.8.0-1a2b3c4d", null, false, null)]
    public void A_node_reboots_only_for_an_installer_that_may_bring_the_extension(
        string installer,
        string? listed,
        bool hasFilter,
        string? refusal,
        bool isFirstRun = false
    )
    {
        var desired = Sample.Desired(1, 1);
        var worker = desired.Spec.Nodes[1] with
        {
            Profile = "agave",
            InstallerImage = installer,
            Extensions = listed is null ? [] : [listed],
        };
        desired = desired with
        {
            Spec = desired.Spec with
            {
                Nodes = [worker],
                Xdp = new() { Mode = FilterMode.Guard },
            },
        };
        var seen = new NodeObservation
        {
            Name = worker.Name,
            Mode = NodeMode.Configured,
            Talos = desired.Spec.Talos,
            Config = new Sensitive($"version: v1alpha1\nmachine:\n    install:\n        image: {Own}\n"),
            Boot = new() { Extensions = hasFilter ? [new("slipway-xdp", "0.8.0")] : [] },
        };
        var observed = Sample.Converged(desired) with { Nodes = new Dictionary<string, NodeObservation> { [worker.Name] = seen } };

        if (isFirstRun)
        {
            observed = observed with { Local = observed.Local with { Bootstrap = observed.Local.Bootstrap! with { AwaitsCilium = true } } };
        }

        var found = UpgradeRefusals.Find(desired, observed).ToList();

        Assert.Equal(refusal is null ? 0 : 1, found.Count);
        Assert.All(found, one => Assert.Contains(refusal!, one.Message, StringComparison.Ordinal));
        Assert.All(found.Where(_ => !hasFilter), one => Assert.Contains("--push", $"{one}{one.Step}", StringComparison.Ordinal));
    }
}
