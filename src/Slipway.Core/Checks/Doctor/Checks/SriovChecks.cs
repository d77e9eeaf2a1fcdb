using System.Globalization;
using static Slipway.Core.Running.Verdict;

namespace Slipway.Core.Doctor.Checks;

/// <summary>Checks whether the NICs support SR-IOV virtual functions, and whether any are in use.</summary>
internal static class SriovChecks
{
    private const string Ready = "virtual functions, and the IOMMU on";

    public static IReadOnlyList<Check> All { get; } =
    [
        new(
            "link.sriov",
            "SR-IOV needs a NIC that offers virtual functions, and an IOMMU that keeps them apart",
            subject => subject.PerNic(JudgeReadiness),
            // Runs such as 'up' skip this check, because nothing that they install needs SR-IOV.
            CheckStages.LiveNode,
            folders: subject => subject.Nics.Select(Device),
            files: subject => subject.Nics.Select(Offered)
        ),
        new(
            "link.functions",
            "packets for virtual functions bypass the XDP filter and the host firewall",
            subject => subject.PerNic(JudgeUse),
            files: subject => subject.Nics.Select(Used)
        ),
    ];

    private static Verdict JudgeReadiness(NodeSubject subject, LinkObservation nic)
    {
        var file = subject.File(Offered(nic));
        if (file.IsAbsent && nic.Driver == "virtio_net")
        {
            return NotApplicable("a virtual machine's virtio NIC has no SR-IOV to turn on", nic.Name);
        }

        if (file.IsAbsent || file.Text == "0")
        {
            return NotReady("no virtual functions", "turn SR-IOV on in the firmware of the machine and of the NIC, or use another NIC");
        }

        if (!int.TryParse(file.Text, NumberStyles.None, CultureInfo.InvariantCulture, out var offered))
        {
            return Unknown($"{Offered(nic)}: {file.Problem ?? "not a number"}", nic.Name);
        }

        // A device has an iommu_group symlink only while an IOMMU manages it, including in passthrough mode (drivers/iommu/iommu.c).
        return subject.Folder(Device(nic))?.Contains("iommu_group") switch
        {
            null => Unknown($"{Device(nic)} cannot be listed", nic.Name),
            true => Pass(Ready, $"{offered} virtual functions, IOMMU on", nic.Name),
            false => NotReady(
                $"{offered} virtual functions, IOMMU off",
                "turn the IOMMU (AMD-Vi or VT-d) on in the machine's firmware, and remove kernel arguments that turn it off"
            ),
        };

        Verdict NotReady(string found, string fix) =>
            !subject.IsValidator && subject.Spec?.Nodes.Any(ValidatorNodes.Contains) == true
                ? NotApplicable($"{found}; only the validators' nodes count", nic.Name)
                : Warn(Ready, found, fix, nic.Name);
    }

    private static Verdict JudgeUse(NodeSubject subject, LinkObservation nic)
    {
        if (subject.File(Used(nic)).Text is not { } used)
        {
            return subject.Unread(Used(nic), NotApplicable("the NIC has no virtual functions", nic.Name));
        }

        var found = $"{used} in use";
        if (subject.Intent.Sysfs.FirstOrDefault(setting => setting.Path == Used(nic))?.Value is { } wanted)
        {
            return PassIf(wanted == used, $"{wanted} in use", found, "the number can only be changed from 0: reboot the node", nic.Name);
        }

        const string Fix = "packets for virtual functions are not filtered: disable them, or filter inside them";
        return subject.WantsXdp
            ? PassIf(used == "0", "0 in use", found, Fix, nic.Name, Outcome.Warning)
            : Pass("any number", found, nic.Name);
    }

    private static string Device(LinkObservation nic) => $"/sys/class/net/{nic.Name}/device";

    private static string Offered(LinkObservation nic) => $"{Device(nic)}/sriov_totalvfs";

    /// <summary>Returns the path of the file with the number of virtual functions in use.</summary>
    public static string Used(LinkObservation nic) => $"{Device(nic)}/sriov_numvfs";
}
