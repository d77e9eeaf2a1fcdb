using Slipway.Xdp.Attaching;
using Slipway.Xdp.Failures;
using Slipway.Xdp.Loading;
using Slipway.Xdp.Network;
using Slipway.Xdp.Status;

namespace Slipway.Agent.Filtering;

/// <summary>
/// Keeps the filter attached as configured while interfaces are added, removed or renamed, change MTU, lose their link, or have their index
/// reused. Not thread-safe.
/// </summary>
internal sealed class NicKeeper(NodeFilter node)
{
    /// <summary>
    /// The backoff after a failed attach on an interface with SlotPolicy.Follow. Without it, the attach would be retried every few
    /// milliseconds.
    /// </summary>
    private const long RestMilliseconds = 1000;

    private readonly Dictionary<int, ManagedNic> _kept = [];
    private bool _isDetachedFromOthers;

    /// <summary>
    /// True if the filter is set to run in front of another XDP program on any interface. Such interfaces must be polled more often than
    /// the main loop runs.
    /// </summary>
    public bool Follows { get; private set; }

    public IReadOnlyList<InterfaceStatus> Keep(
        IReadOnlyList<(Nic Nic, SlotPolicy Slot)> wanted,
        IReadOnlyList<Nic> all,
        Action<string> problem
    )
    {
        ForgetUnwanted(wanted);
        if (!_isDetachedFromOthers)
        {
            DetachFromOthers(wanted, all, problem);
        }

        Follows = wanted.Any(entry => entry.Slot == SlotPolicy.Follow);
        return [.. wanted.Select(entry => KeepAttached(entry.Nic, entry.Slot, problem))];
    }

    /// <summary>
    /// Reattaches the filter on each interface with SlotPolicy.Follow whose other XDP program was attached or replaced since the last poll.
    /// </summary>
    public void PollFollowed(Nics nics)
    {
        var now = Environment.TickCount64;
        foreach (var nic in _kept.Values.Where(nic => nic.Slot == SlotPolicy.Follow && nic.RestUntil <= now))
        {
            try
            {
                if (nics.ProgramOf(nic.Guard.Nic.Index) is { } program && !nic.Guard.IsSettled(program))
                {
                    nic.Report = nic.Guard.Attach(SlotPolicy.Follow);
                }
            }
            catch (Exception failure) when (failure is XdpException or IOException or UnauthorizedAccessException)
            {
                // The next round tries again and reports the problem.
                nic.RestUntil = now + RestMilliseconds;
            }
        }
    }

    public static InterfaceStatus CreateStatus(Nic nic, SlotPolicy slot, AttachReport? report, string? failure)
    {
        var traffic = nic.Traffic;
        return new InterfaceStatus
        {
            Name = nic.Name,
            Index = nic.Index,
            Mac = nic.Mac,
            Driver = nic.Driver,
            Mtu = nic.Mtu,
            Up = nic.Up,
            Slot = slot.ToString().ToLowerInvariant(),
            Attach = report is null ? "none" : PlaceOf(report),
            Owner = OwnerOf(report?.Owner ?? SlotOwner.Find(nic)),
            Why = failure ?? report?.Why ?? "",
            RxPackets = traffic.RxPackets,
            RxBytes = traffic.RxBytes,
            TxPackets = traffic.TxPackets,
            TxBytes = traffic.TxBytes,
            RxErrors = traffic.RxErrors + traffic.RxDropped + traffic.RxMissed,
            TxErrors = traffic.TxErrors + traffic.TxDropped,
        };
    }

    /// <summary>Forgets the interfaces that are no longer configured, or whose index was reused by another device.</summary>
    private void ForgetUnwanted(IReadOnlyList<(Nic Nic, SlotPolicy Slot)> wanted)
    {
        var unwanted = _kept.Where(entry => !IsWanted(entry.Key, entry.Value)).ToList();
        foreach (var (index, nic) in unwanted)
        {
            _kept.Remove(index);
            nic.Guard.Dispose();
            _isDetachedFromOthers = false;
        }

        bool IsWanted(int keptIndex, ManagedNic kept) => wanted.Any(target => target.Nic.Index == keptIndex && target.Nic.Key == kept.Key);
    }

    /// <summary>
    /// Detaches the filter from interfaces that are no longer configured, including those that an earlier agent attached to.
    /// </summary>
    private void DetachFromOthers(IReadOnlyList<(Nic Nic, SlotPolicy Slot)> wanted, IReadOnlyList<Nic> all, Action<string> problem)
    {
        // ReleaseOthers skips only interfaces that have an AttachedInterface, so create one for each wanted interface first.
        foreach (var (nic, slot) in wanted)
        {
            GetOrAdd(nic, slot);
        }

        try
        {
            node.ReleaseOthers(all);
            _isDetachedFromOthers = true;
        }
        catch (Exception failure) when (failure is XdpException or IOException or UnauthorizedAccessException)
        {
            problem($"taking the filter off interfaces that are not to have it: {failure.Message}");
        }
    }

    private ManagedNic GetOrAdd(Nic nic, SlotPolicy slot)
    {
        if (!_kept.TryGetValue(nic.Index, out var known))
        {
            known = new ManagedNic(nic.Key, node.Guard(nic)) { Slot = slot };
            _kept[nic.Index] = known;
        }

        return known;
    }

    private InterfaceStatus KeepAttached(Nic nic, SlotPolicy slot, Action<string> problem)
    {
        var known = GetOrAdd(nic, slot);
        known.Slot = slot;
        try
        {
            if (known.Report is null || !known.Guard.IsSettled(slot, nic))
            {
                known.Report = null;
                known.Report = known.Guard.Attach(slot);
            }

            return CreateStatus(nic, slot, known.Report, null);
        }
        catch (Exception failure) when (failure is XdpException or IOException or UnauthorizedAccessException)
        {
            problem($"{nic.Name}: {failure.Message}");
            return CreateStatus(nic, slot, null, failure.Message);
        }
    }

    private static string PlaceOf(AttachReport report) =>
        report.Place switch
        {
            AttachPlace.Driver => report.Variant == ProgramVariant.Frags ? "driver-frags" : "driver",
            AttachPlace.Followed => "follow",
            var place => place.ToString().ToLowerInvariant(),
        };

    private static string OwnerOf(SlotOwner owner) =>
        owner.Kind switch
        {
            SlotOwnerKind.Nobody => "",
            SlotOwnerKind.Slipway => "slipway",
            _ => owner.ToString(),
        };
}

/// <summary>An interface that the agent manages, with the result of its last attach.</summary>
/// <param name="Key">The device's identity. The interface index is not enough, because another device can reuse it.</param>
internal sealed record ManagedNic(string Key, AttachedInterface Guard)
{
    public SlotPolicy Slot { get; set; }

    /// <summary>Null before the first attach and after a failure.</summary>
    public AttachReport? Report { get; set; }

    /// <summary>The <see cref="Environment.TickCount64"/> value until which polling backs off after a failure.</summary>
    public long RestUntil { get; set; }
}
