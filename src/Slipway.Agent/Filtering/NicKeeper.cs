using Slipway.Xdp.Attaching;
using Slipway.Xdp.Failures;
using Slipway.Xdp.Loading;
using Slipway.Xdp.Network;
using Slipway.Xdp.Status;

namespace Slipway.Agent.Filtering;

/// <summary>
/// Keeps the filter attached as configured while interfaces come and go, are renamed, change MTU, lose their link or pass their index to
/// another. Not thread-safe.
/// </summary>
internal sealed class NicKeeper(NodeFilter node)
{
    /// <summary>A followed slot that cannot be joined is tried again after so long, and not every few milliseconds.</summary>
    private const long RestMilliseconds = 1000;

    private readonly Dictionary<int, KeptNic> _kept = [];
    private bool _isDetachedFromOthers;

    /// <summary>Whether another program owns a slot, which then has to be polled between the rounds.</summary>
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

    /// <summary>Attaches the filter where an owner appeared or replaced its program since the last poll.</summary>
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

    /// <summary>Forgets the interfaces that are no longer configured, or whose index has passed to another device.</summary>
    private void ForgetUnwanted(IReadOnlyList<(Nic Nic, SlotPolicy Slot)> wanted)
    {
        var unwanted = _kept.Where(entry => !IsWanted(entry.Key, entry.Value)).ToList();
        foreach (var (index, nic) in unwanted)
        {
            _kept.Remove(index);
            nic.Guard.Dispose();
            _isDetachedFromOthers = false;
        }

        bool IsWanted(int keptIndex, KeptNic kept) => wanted.Any(target => target.Nic.Index == keptIndex && target.Nic.Key == kept.Key);
    }

    /// <summary>Detaches the filter from interfaces that are not configured any more, also from those of an earlier agent.</summary>
    private void DetachFromOthers(IReadOnlyList<(Nic Nic, SlotPolicy Slot)> wanted, IReadOnlyList<Nic> all, Action<string> problem)
    {
        // ReleaseOthers spares only the interfaces that have a guard, so each wanted one needs its guard first.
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

    private KeptNic GetOrAdd(Nic nic, SlotPolicy slot)
    {
        if (!_kept.TryGetValue(nic.Index, out var known))
        {
            known = new KeptNic(nic.Key, node.Guard(nic)) { Slot = slot };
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

/// <summary>An interface that the agent keeps, and how it was left.</summary>
/// <param name="Key">Identity of the device: another one may get its number.</param>
internal sealed record KeptNic(string Key, AttachedInterface Guard)
{
    public SlotPolicy Slot { get; set; }

    /// <summary>Null until it was attached, and after a failure.</summary>
    public AttachReport? Report { get; set; }

    /// <summary>In <see cref="Environment.TickCount64"/>: a followed slot rests after a failure.</summary>
    public long RestUntil { get; set; }
}
