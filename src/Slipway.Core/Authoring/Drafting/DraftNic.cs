using Slipway.Core.Doctor;
using Slipway.Core.Observing;

namespace Slipway.Core.Spec.Drafting;

/// <summary>Says what a profile may ask of the NICs beneath a machine's interface.</summary>
/// <param name="MostQueues">Null when a blank machine does not tell, or the driver would refuse a number.</param>
/// <param name="XdpRefusal">Why a driver would refuse the packet filter; null when none is known to.</param>
internal sealed record DraftNic(string Description, int? MostQueues, string? XdpRefusal)
{
    /// <param name="mtu">The MTU that the draft gives the interface.</param>
    public static DraftNic Read(DraftNetwork machine, int mtu)
    {
        if (machine.Main is null)
        {
            return new("not selected", null, null);
        }

        var links = machine.Node.Observation.Links;
        List<LinkObservation> hops = [machine.Seen(machine.Main.Name)!];
        for (var i = 0; i < hops.Count; i++)
        {
            hops.AddRange([.. links.Where(hops[i].RestsOn).Except(hops)]);
        }

        var nics = hops.FindAll(hop => !links.Any(hop.RestsOn));
        var drivers = nics.Select(nic => NicDriver.Find(nic.Driver)).OfType<NicDriver>().ToList();

        // In safe mode, as on a blank machine, a NIC reports one queue however many it has.
        var keepsQueues = drivers.Exists(driver => driver is { QueuesLockedBy: not null } or { Otherwise: WithoutFirmware.SafeMode });
        var most = keepsQueues ? 0 : nics.Select(nic => machine.Node.Queues.GetValueOrDefault(nic.Name)).DefaultIfEmpty().Min();
        var names = string.Join(" and ", nics.Select(nic => $"{nic.Name}, {nic.Driver ?? "driver unknown"}"));
        var setup = new NicSetup(mtu, machine.Node.Observation.Threads ?? 0);
        var refusal = drivers.SelectMany(driver => driver.FindXdpRefusals(setup, XdpProgram.WithFragments)).FirstOrDefault()?.Reason;
        return most > 0 ? new($"{names}, up to {most} queues", most, refusal) : new(names, null, refusal);
    }
}
