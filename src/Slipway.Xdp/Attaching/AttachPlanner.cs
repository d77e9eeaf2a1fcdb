using Slipway.Xdp.Loading;
using Slipway.Xdp.Network;

namespace Slipway.Xdp.Attaching;

/// <summary>
/// Lists the attach attempts for an interface, in order. Drivers report little about their XDP support, so only an attempt shows what
/// works.
/// </summary>
public static class AttachPlanner
{
    /// <param name="owner">
    /// The application whose program currently occupies the interface's XDP slot. An interface can have only one XDP program.
    /// </param>
    /// <param name="before">The last other application seen in the slot; null if there was none.</param>
    public static IReadOnlyList<AttachAttempt> Plan(SlotPolicy policy, Nic nic, SlotOwner owner, SlotOwner? before = null)
    {
        ArgumentNullException.ThrowIfNull(nic);
        ArgumentNullException.ThrowIfNull(owner);
        return policy switch
        {
            SlotPolicy.Off => [],
            SlotPolicy.Follow => [Chain("the XDP slot is left free for an owner to follow")],
            SlotPolicy.Tcx => [Chain("the configuration says tcx")],
            _ when owner.Kind is not (SlotOwnerKind.Nobody or SlotOwnerKind.Slipway) =>
            [
                Chain($"the XDP slot belongs to {owner}, and there is one slot"),
            ],
            // Leave the XDP slot free, because the application that last used it may be restarting. A validator that finds the slot taken
            // (EBUSY) cannot start.
            _ when owner.Kind == SlotOwnerKind.Nobody && before is not null =>
            [
                Chain($"the XDP slot is free but left to {before}, which may come back; a new agent would take it"),
            ],
            _ => [.. Slot(nic)],
        };
    }

    private static AttachAttempt Chain(string why) => new(AttachPlace.Tcx, ProgramVariant.Tcx, why);

    private static IEnumerable<AttachAttempt> Slot(Nic nic)
    {
        if (nic.Features is not { } features || features.HasFlag(XdpFeatures.Basic))
        {
            yield return new(AttachPlace.Driver, ProgramVariant.Frags, "");
            yield return new(AttachPlace.Driver, ProgramVariant.Plain, $"the driver {Driver(nic)} may know no frames in several buffers");
        }

        yield return Chain($"the driver {Driver(nic)} runs no XDP program at MTU {nic.Mtu}");
        yield return new(AttachPlace.Generic, ProgramVariant.Frags, "the kernel has no tcx chain");
    }

    private static string Driver(Nic nic) => nic.Driver.Length > 0 ? nic.Driver : $"of {nic.Name}";
}
