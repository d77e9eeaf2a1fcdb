using Slipway.Core.Doctor;

namespace Slipway.Core.Spec.Drafting;

/// <summary>The limits that a profile must respect for the NICs under a machine's interface.</summary>
/// <param name="MostQueues">
/// The maximum queue count; null if a blank machine does not report it, or if the driver would reject a change.
/// </param>
/// <param name="XdpRefusal">Why a driver would reject the XDP filter; null if no driver is known to reject it.</param>
internal sealed record DraftNic(string Description, int? MostQueues, string? XdpRefusal)
{
    /// <summary>The maximum number of RPS CPUs. The CPU that handles a queue's interrupt cannot keep many more CPUs busy.</summary>
    private const int MaxRpsCpus = 4;

    /// <param name="mtu">The MTU that the draft gives the interface.</param>
    public static DraftNic Read(DraftNetwork machine, int mtu)
    {
        if (machine.Main is null)
        {
            return new("not selected", null, null);
        }

        var nics = FindNics(machine, machine.Main);
        var drivers = nics.Select(nic => NicDriver.Find(nic.Driver)).OfType<NicDriver>().ToList();

        // In safe mode, as on a blank machine, a NIC reports one queue regardless of how many it has.
        var keepsQueues = drivers.Exists(driver => driver is { QueuesLockedBy: not null } or { Otherwise: MissingFirmwareEffect.SafeMode });
        var most = keepsQueues ? 0 : nics.Select(nic => machine.Node.Queues.GetValueOrDefault(nic.Name)).DefaultIfEmpty().Min();
        var names = string.Join(" and ", nics.Select(nic => $"{nic.Name}, {nic.Driver ?? "driver unknown"}"));
        var setup = new NicSetup(mtu, machine.Node.Observation.Threads ?? 0);
        var refusal = drivers.SelectMany(driver => driver.FindXdpRefusals(setup, XdpProgram.WithFragments)).FirstOrDefault()?.Reason;
        return most > 0 ? new($"{names}, up to {most} queues", most, refusal) : new(names, null, refusal);
    }

    /// <summary>Chooses the RPS CPUs for a link with a single receive queue; null for any other link.</summary>
    public static CpuSet? ChooseRpsCpus(DraftNetwork machine, NetworkLink link)
    {
        return machine.Node.Observation.Threads is > 1 and { } threads && FindNics(machine, link).Exists(HasOneQueue)
            ? new CpuSet(Enumerable.Range(0, Math.Min(threads, MaxRpsCpus)))
            : null;

        // Single-queue drivers, such as e1000 and r8169, report no channels at all.
        bool HasOneQueue(LinkObservation nic) =>
            NicDriver.Find(nic.Driver)?.Otherwise != MissingFirmwareEffect.SafeMode
            && machine.Node.Detail.Ethernets.FirstOrDefault(status => status.Link == nic.Name)?.Channels is { } channels
            && channels.GetValueOrDefault("combined") + channels.GetValueOrDefault("rx") <= 1;
    }

    private static List<LinkObservation> FindNics(DraftNetwork machine, NetworkLink link)
    {
        var links = machine.Node.Observation.Links;
        List<LinkObservation> hops = [machine.Seen(link.Name)!];
        for (var i = 0; i < hops.Count; i++)
        {
            hops.AddRange([.. links.Where(hops[i].RestsOn).Except(hops)]);
        }

        return hops.FindAll(hop => !links.Any(hop.RestsOn));
    }
}
