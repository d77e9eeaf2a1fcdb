using System.Globalization;
using Slipway.Core.Observing;

namespace Slipway.Core.Doctor.Checks.Network;

/// <summary>Virtual functions of the NIC.</summary>
internal sealed class SriovCheck : NodeCheck
{
    public override string Id => "link.sriov";

    public override string Why => "packets for virtual functions bypass the XDP filter and the host firewall";

    public override IEnumerable<string> Files(NodeSubject subject) => subject.Nics.SelectMany(nic => (string[])[Total(nic), Used(nic)]);

    public override IEnumerable<CheckLine> Evaluate(NodeSubject subject)
    {
        if (subject.Nics.Count == 0)
        {
            yield return NotApplicable("the node's traffic uses no physical link");
        }

        foreach (var nic in subject.Nics)
        {
            var (total, used) = (subject.File(Total(nic)), subject.File(Used(nic)));
            if (total.Text is not { } most || used.Text is not { } now)
            {
                yield return Unread(Total(nic), total, () => NotApplicable("the NIC has no virtual functions", nic.Name), nic.Name);
                continue;
            }

            var wanted = subject.Intent.Sysfs.FirstOrDefault(setting => setting.Path == Used(nic))?.Value;
            var got = $"{now} of {most}";
            yield return wanted is not null
                ? Result(wanted == now, $"{wanted} of {most}", got, "the number can only be changed from 0: reboot the node", nic.Name)
            : !subject.WantsXdp ? Pass("any number", got, nic.Name)
            : Result(
                int.TryParse(now, CultureInfo.InvariantCulture, out var functions) && functions == 0,
                $"0 of {most}",
                got,
                "packets for virtual functions are not filtered: disable them, or filter inside them",
                nic.Name,
                CheckOutcome.Warn
            );
        }
    }

    private static string Total(LinkObservation nic) => $"/sys/class/net/{nic.Name}/device/sriov_totalvfs";

    private static string Used(LinkObservation nic) => $"/sys/class/net/{nic.Name}/device/sriov_numvfs";
}
