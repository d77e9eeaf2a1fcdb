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
    private bool _swept;

    /// <summary>Whether another program owns a slot, which then has to be polled between the rounds.</summary>
    public bool Follows { get; private set; }

    public IReadOnlyList<InterfaceStatus> Keep(
        IReadOnlyList<(Nic Nic, SlotPolicy Slot)> wanted,
        IReadOnlyList<Nic> all,
        Action<string> problem
    )
    {
        Release(wanted, all, problem);
        Follows = wanted.Any(entry => entry.Slot == SlotPolicy.Follow);
        return [.. wanted.Select(entry => One(entry.Nic, entry.Slot, problem))];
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

    /// <summary>Detaches the filter from interfaces that are not configured any more, also from those of an earlier agent.</summary>
    private void Release(IReadOnlyList<(Nic Nic, SlotPolicy Slot)> wanted, IReadOnlyList<Nic> all, Action<string> problem)
    {
        foreach (
            var (index, nic) in _kept
                .Where(entry => !wanted.Any(target => target.Nic.Index == entry.Key && target.Nic.Key == entry.Value.Key))
                .ToList()
        )
        {
            _kept.Remove(index);
            nic.Guard.Dispose();
            _swept = false;
        }

        if (_swept)
        {
            return;
        }

        foreach (var (nic, slot) in wanted.Where(entry => !_kept.ContainsKey(entry.Nic.Index)))
        {
            _kept[nic.Index] = new KeptNic(nic.Key, node.Guard(nic)) { Slot = slot };
        }

        try
        {
            node.ReleaseOthers(all);
            _swept = true;
        }
        catch (Exception failure) when (failure is XdpException or IOException or UnauthorizedAccessException)
        {
            problem($"taking the filter off interfaces that are not to have it: {failure.Message}");
        }
    }

    private InterfaceStatus One(Nic nic, SlotPolicy slot, Action<string> problem)
    {
        if (!_kept.TryGetValue(nic.Index, out var known))
        {
            _kept[nic.Index] = known = new KeptNic(nic.Key, node.Guard(nic));
        }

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
