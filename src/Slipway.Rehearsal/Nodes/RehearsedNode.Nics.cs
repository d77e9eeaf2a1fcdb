using System.Globalization;
using Slipway.Core.Doctor;
using Slipway.Rehearsal.Configs;
using Slipway.Rehearsal.Hardware;
using Slipway.Rehearsal.Resources;

namespace Slipway.Rehearsal.Nodes;

/// <content>Simulates the limits that <see cref="NicDriver"/> lists for each NIC's driver.</content>
internal sealed partial class RehearsedNode
{
    /// <summary>
    /// True if the NIC is in safe mode for lack of firmware, which no boot medium includes. In safe mode a NIC has one queue and rejects
    /// XDP.
    /// </summary>
    public bool IsNicInSafeMode => LacksNicFirmware && DriverOf(Info.Hardware.Links[0]).Otherwise == MissingFirmwareEffect.SafeMode;

    public bool AreQueuesLocked =>
        DriverOf(Info.Hardware.Links[0]) is { QueuesLockedBy: not null } driver
        && driver.FindQueueRefusal(Traits.Version, NodeFiles.Cmdline(this).Split()) is not null;

    private bool LacksNicFirmware => Info.Hardware.NicFirmware is { } firmware && !ExtensionNames.Contains(firmware);

    public NicDriver DriverOf(LinkHardware link) =>
        NicDriver.Find(Has(Misconfiguration.OldDriver) ? "ixgbe" : link.Driver) ?? new(link.Driver);

    /// <summary>Returns why the NIC would currently reject an XDP program, or null if it accepts the program.</summary>
    public string? FindXdpRefusal(LinkHardware link, XdpProgram program = XdpProgram.WithFragments)
    {
        if (IsNicInSafeMode)
        {
            return $"{link.Driver} refuses XDP in safe mode";
        }

        var config = NodeLinks.Ethernet(this, link.Name);
        var queues = NodeLinks.Queues(this, link.Name);
        var functions = $"/sys/class/net/{link.Name}/device/sriov_numvfs";
        var setup = new NicSetup(NodeLinks.Mtu(this, link.Name), Info.Hardware.Threads)
        {
            Offloads = [.. NicFeatures.List(config).Where(feature => feature.Status == "on").Select(feature => feature.Name)],
            Channels = new Dictionary<string, int>
            {
                ["combined"] = queues,
                ["rx"] = CountChannels("rx"),
                ["tx"] = CountChannels("tx"),
            },
            HasVirtualFunctions = Active?.Sysfs.Any(file => KernelPath.Combine("/sys", file.Key) == functions && file.Value != "0") == true,
            FreeTxQueues = link.TxQueues - queues,
        };
        return DriverOf(link).FindXdpRefusals(setup, program).FirstOrDefault()?.Reason;

        int CountChannels(string kind) =>
            int.TryParse(config.TextAt("channels", kind), CultureInfo.InvariantCulture, out var count) ? count : 0;
    }
}
