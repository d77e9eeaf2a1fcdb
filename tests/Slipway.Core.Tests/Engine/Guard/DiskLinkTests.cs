using Slipway.Core.Configs.Rendering;
using Slipway.Core.Spec;
using Slipway.MachineConfig.Diagnostics;
using Slipway.Testing.Configs;
using Slipway.Testing.Specs;

namespace Slipway.Core.Tests.Engine.Guard;

/// <summary>Disks that the spec names by a link in /dev/disk.</summary>
public sealed class DiskLinkTests
{
    private const string Boot = "/dev/disk/by-id/md-name-talos:boot";
    private const string Ledger = "/dev/disk/by-path/pci-0000:c2:00.0-nvme-1";

    /// <summary>Talos follows the link in machine.install.disk itself; a selector has to look into the disk's symlinks.</summary>
    [Theory]
    [InlineData("1.10.9", $"disk: {Boot}")]
    [InlineData("1.13.9", $"disk: {Boot}")]
    [InlineData("1.14.0", $"\"{Boot}\" in disk.symlinks")]
    public void Each_Talos_gets_the_link_in_a_form_that_it_resolves(string talos, string expected)
    {
        var disks = new Dictionary<string, DataDiskSpec> { ["ledger"] = new() { Disk = Ledger } };
        var request = Rendered.Request(talos, NodeRole.Worker, node => node with { Install = new InstallSpec
                {
                    Disk = Boot,
                }, Disks = disks });

        var text = new Rendered(NodeRenderer.Render(request)).Text.Replace("\\\"", "\"", StringComparison.Ordinal);

        Assert.Contains(expected, text.Replace($"disk: \"{Boot}\"", $"disk: {Boot}", StringComparison.Ordinal), StringComparison.Ordinal);
        Assert.Contains($"\"{Ledger}\" in disk.symlinks && !system_disk", text, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("install: {disk: /dev/disk/by-id/nvme-a, wipe: true}", null)]
    [InlineData("install: {disk: /dev/disk/by-path/pci-a, wipe: true}", "would wipe")]
    [InlineData("install: {disk: /dev/disk/by-id/nvme-a-part1}", "this is a partition")]
    [InlineData("install: {serial: S}, disks: {ledger: {disk: /dev/sdb}}", "not a stable name")]
    [InlineData("install: {disk: /dev/disk/by-id/a}, disks: {ledger: {disk: /dev/disk/by-id/a}}", "also used by the same node")]
    public void A_name_that_may_mean_another_disk_is_refused(string disks, string? expected)
    {
        var spec = GoodSpecs.Minimal.Replace("install: {disk: /dev/sda}", disks, StringComparison.Ordinal);

        var errors = string.Concat(SpecReader.Read("cluster.yaml", spec).Findings.Where(finding => finding.Severity == Severity.Error));

        Assert.True(expected is null ? errors.Length == 0 : errors.Contains(expected, StringComparison.Ordinal), errors);
    }
}
