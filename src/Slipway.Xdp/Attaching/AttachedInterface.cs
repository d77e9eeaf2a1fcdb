using Slipway.Xdp.Chaining;
using Slipway.Xdp.Failures;
using Slipway.Xdp.Interop;
using Slipway.Xdp.Network;

namespace Slipway.Xdp.Attaching;

/// <summary>
/// An interface that the node's filter is attached to. Its links are pinned, so the next agent can replace the program without interrupting
/// traffic. The filter is attached to a new hook before it is detached from the old one, so killing the agent at any point leaves either
/// the old or the new state.
/// </summary>
public sealed class AttachedInterface : IDisposable
{
    private const int MaxRaceRetries = 5;

    /// <summary>The largest MTU at which a frame, its headers and the 576 bytes that XDP reserves fit into one page.</summary>
    private const int OnePageMtu = 3486;

    private readonly NodeFilter _node;
    private readonly NicPins _pins;
    private LinkChainer? _follower;
    private SlotOwner? _before;
    private uint _standing;
    private bool _raced;
    private (SlotPolicy Policy, int Mtu, uint Program, AttachPlace Place)? _settled;

    internal AttachedInterface(NodeFilter node, Nic nic, NicPins pins)
    {
        _node = node;
        Nic = nic;
        _pins = pins;
    }

    /// <summary>The interface's state when it was last read.</summary>
    public Nic Nic { get; private set; }

    internal string PinPath => _pins.Path;

    /// <summary>
    /// Attaches the filter to the first planned hook that the kernel accepts, or replaces the program that is already attached there.
    /// </summary>
    /// <exception cref="XdpException">Every attempt failed; the message lists them.</exception>
    public AttachReport Attach(SlotPolicy policy)
    {
        _settled = null;
        Nic = ReadNic();
        if (policy != SlotPolicy.Follow)
        {
            StopFollowing();
        }

        var owner = SlotOwner.Find(Nic);
        if (policy != SlotPolicy.Own || owner.Kind == SlotOwnerKind.Slipway)
        {
            _before = null;
        }
        else if (owner.Kind != SlotOwnerKind.Nobody)
        {
            _before = owner;
        }

        var plan = AttachPlanner.Plan(policy, Nic, owner, _before);
        var mtu = Nic.Mtu;
        var found = Nic.Program;
        var report = policy == SlotPolicy.Follow ? Follow(plan) : Attach(plan);
        // Record the MTU and program id that were read before attaching, so that IsSettled detects any change made since then.
        var program = report.Place is AttachPlace.Driver or AttachPlace.Generic ? _standing : _follower?.Running?.Program ?? found;
        _settled = _raced ? null : (policy, mtu, program, report.Place);
        return report;
    }

    /// <summary>
    /// Returns true if nothing has changed since <see cref="Attach(SlotPolicy)"/>: the policy, the MTU and the slot's program are the same,
    /// and the link is attached.
    /// </summary>
    /// <param name="nic">The interface's current state.</param>
    public bool IsSettled(SlotPolicy policy, Nic nic)
    {
        ArgumentNullException.ThrowIfNull(nic);
        if (_settled is not { } settled || settled.Policy != policy || settled.Mtu != nic.Mtu || settled.Program != nic.Program)
        {
            return false;
        }

        if (settled.Place is AttachPlace.None or AttachPlace.Followed)
        {
            return true;
        }

        using var link = _pins.Open(settled.Place);
        return link?.IsOn(nic) == true;
    }

    /// <summary>
    /// Returns true if the XDP slot still holds the program that it held after the last attach. Cheap enough to call every few milliseconds
    /// in follow mode.
    /// </summary>
    /// <param name="program">The id of the program in the slot now, 0 for none.</param>
    public bool IsSettled(uint program) => _settled is { } settled && settled.Program == program;

    internal AttachReport Attach(IReadOnlyList<AttachAttempt> attempts)
    {
        if (attempts.Count == 0)
        {
            Detach();
            return new AttachReport(AttachPlace.None, null, SlotOwner.Find(ReadNic()), "the configuration says off", []);
        }

        _node.Begin();
        var steps = new List<string>();
        foreach (var attempt in attempts)
        {
            if (TryReach(attempt, steps))
            {
                _pins.Drop(attempt.Place == AttachPlace.Tcx ? AttachPlace.Driver : AttachPlace.Tcx);
                var refused = string.Join("; ", steps.SkipLast(1));
                var why = refused.Length == 0 ? attempt.Why : $"{attempt.Why} ({refused})";
                return new AttachReport(attempt.Place, attempt.Variant, SlotOwner.Find(ReadNic()), why, steps);
            }
        }

        throw new XdpException(XdpFailureReason.SlotTaken, $"the filter cannot be attached to {Nic.Name}: {string.Join("; ", steps)}");
    }

    /// <summary>Detaches the filter from the interface.</summary>
    public void Detach()
    {
        StopFollowing();
        _pins.Clear();
        _settled = null;
    }

    /// <summary>Stops managing the interface. The programs stay attached.</summary>
    public void Dispose()
    {
        _follower?.Dispose();
        _node.Forget(this);
    }

    /// <exception cref="XdpException">The interface is gone.</exception>
    private Nic ReadNic()
    {
        using var nics = new Nics();
        return nics.Find(Nic.Index) ?? throw new XdpException(XdpFailureReason.NoSuchNic, $"the interface {Nic.Name} is gone");
    }

    /// <summary>
    /// Chains the filter in front of the program that another application has in the XDP slot. If that is not possible, attaches to the tcx
    /// chain instead.
    /// </summary>
    private AttachReport Follow(IReadOnlyList<AttachAttempt> chain)
    {
        _node.Begin();
        Directory.CreateDirectory(_pins.Path);
        _follower ??= new LinkChainer(_node.Filter, _pins.Path);
        FollowReport found;
        try
        {
            found = _follower.Check(Nic);
        }
        catch (XdpException refused)
        {
            Attach([.. chain.Select(attempt => attempt with { Why = refused.Message })]);
            throw;
        }

        for (var again = 0; found.Outcome == FollowOutcome.Raced && again < MaxRaceRetries; again++)
        {
            Nic = ReadNic();
            found = _follower.Check(Nic);
        }

        _raced = found.Outcome == FollowOutcome.Raced;
        if (_follower.Running is not { } running)
        {
            return Attach([.. chain.Select(attempt => attempt with { Why = found.Why })]);
        }

        // Detach from tcx, or packets would be filtered twice.
        _pins.Drop(AttachPlace.Tcx);
        return new AttachReport(
            AttachPlace.Followed,
            running.Variant,
            SlotOwner.Behind(Nic, found.ProgramId),
            "",
            [found.Outcome == FollowOutcome.Joined ? "the owner's link was joined" : "in the owner's link already"]
        );
    }

    private void StopFollowing()
    {
        _follower?.Dispose();
        _follower = null;
        _raced = false;
        if (!_pins.Next.Any())
        {
            return;
        }

        for (var attempt = 0; !LinkChainer.Leave(_pins.Next); attempt++)
        {
            if (attempt == MaxRaceRetries)
            {
                throw new XdpException(
                    XdpFailureReason.ChangedMeanwhile,
                    $"{Nic.Name}: the owner of the XDP slot changed its link each time when the filter was to be taken out of it"
                );
            }

            Nic = ReadNic();
        }

        Nic = ReadNic();
    }

    /// <summary>Puts this agent's program into the hook's existing link, or creates a link if there is none.</summary>
    private bool TryReach(AttachAttempt attempt, List<string> steps)
    {
        var program = _node.Filter.Ensure(attempt.Variant);
        _standing = Bpf.ProgramFactsOf(program).Id;
        using var standing = _pins.Open(attempt.Place);
        if (standing?.IsOn(Nic) == true && IsInMode(attempt.Place))
        {
            var refusal = standing.TryReplace(program);
            if (refusal == Errno.NotPermitted)
            {
                throw new XdpException(
                    XdpFailureReason.ChangedMeanwhile,
                    $"{Nic.Name}: the program in our own link was replaced while it was being read",
                    refusal
                );
            }

            if (refusal != Errno.NoLink)
            {
                steps.Add(
                    refusal == 0 ? $"{attempt.Name}: the program that was there was swapped" : $"{attempt.Name}: {Errno.Describe(refusal)}"
                );
                return refusal == 0;
            }
        }

        standing?.Dispose();
        _pins.Drop(attempt.Place);
        using var link = FilterLink.TryAttach(attempt, program, Nic, out var errno);
        if (link is null)
        {
            steps.Add($"{attempt.Name}: {Errno.Describe(errno)}");
            return false;
        }

        if (TryReplaceOldBuffers(attempt.Place) is not 0 and var kept)
        {
            link.Detach();
            steps.Add($"{attempt.Name}: the device cannot reset its queues, so it would drop large frames: {Errno.Describe(kept)}");
            return false;
        }

        // Pin the link last. An unpinned link is detached when the process exits, so an agent killed before this line leaves no new link
        // behind.
        _pins.Keep(link, attempt.Place);
        steps.Add($"{attempt.Name}: attached{(attempt.Why.Length > 0 ? $" ({attempt.Why})" : "")}");
        return true;
    }

    /// <summary>Makes the driver replace receive buffers that were allocated without room for XDP. Returns 0 or the errno.</summary>
    /// <remarks>
    /// virtio_net keeps the receive buffers that it allocated before the attach. It drops a frame if such a buffer has no room left for XDP
    /// (mergeable_xdp_get_buf). Retransmissions use up the old buffers so slowly that a download stalls for minutes.
    /// </remarks>
    private int TryReplaceOldBuffers(AttachPlace place) =>
        place == AttachPlace.Driver && Nic is { Driver: "virtio_net", Mtu: > OnePageMtu } ? Ethtool.TryRefillRings(Nic.Name) : 0;

    /// <summary>Returns true if the existing link has the hook's XDP mode. A link cannot change its mode.</summary>
    private bool IsInMode(AttachPlace place) =>
        place == AttachPlace.Tcx || (place == AttachPlace.Generic) == (Nic.XdpMode == XdpAttachMode.Generic);
}
