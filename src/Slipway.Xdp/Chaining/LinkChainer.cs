using Slipway.Xdp.Failures;
using Slipway.Xdp.Interop;
using Slipway.Xdp.Loading;
using Slipway.Xdp.Network;

namespace Slipway.Xdp.Chaining;

/// <summary>
/// Inserts the filter in front of the XDP program of another application (the owner), inside the owner's link. Reinserts the filter when
/// the owner updates the link. This is opt-in, because the owner is unaware of it; typical owners are Firedancer, Agave with zero copy, and
/// Cilium with native acceleration. The kernel does not report link changes, so call <see cref="Check"/> every few milliseconds, and more
/// often after <see cref="ProgramLoads"/> reports a new program.
/// </summary>
/// <remarks>
/// <para>After the owner updates its link, the filter is bypassed for at least one RCU grace period. The kernel waits for that period
/// inside the update (bpf_dispatcher_change_prog) while it holds the RTNL lock, which both checking and updating the link need. Reinserting
/// takes about fifty system calls and loads nothing, because the matching variant stays loaded.</para> <para>The owner's link is opened by
/// id and closed within each call. An open descriptor would keep the link alive after the owner exits, and prevent the owner from
/// restarting.</para> <para>The filter's next-program map is filled before the swap and cleared after the owner is gone. Each interface has
/// its own programs, because a program can have only one successor. The owner's program determines which of the four variants fits.</para>
/// </remarks>
/// <param name="filter">The filter whose tables the chained programs share.</param>
/// <param name="pinFolder">An existing folder of bpffs for this interface.</param>
public sealed class LinkChainer(XdpFilter filter, string pinFolder) : IDisposable
{
    private readonly NextProgramPins _pins = new(pinFolder);
    private readonly List<Candidate> _loaded = [];
    private Candidate? _running;

    /// <summary>The variant and id of the filter program that runs in front of the owner's program; null if none does.</summary>
    internal (ProgramVariant Variant, uint Program)? Running => _running is { } running ? (running.Variant, running.Id) : null;

    /// <summary>Checks the slot, and inserts the filter in front of the owner's program if necessary.</summary>
    /// <param name="nic">The interface's current state.</param>
    /// <exception cref="XdpException">The kernel returned an unexpected error. The owner's link was not changed.</exception>
    public FollowReport Check(Nic nic)
    {
        ArgumentNullException.ThrowIfNull(nic);
        using var program = nic.Program == 0 ? null : Bpf.OpenProgram(nic.Program);
        if (program is null)
        {
            LetGo();
            return new FollowReport(FollowOutcome.Free, "", 0);
        }

        if (_loaded.Find(candidate => candidate.Id == nic.Program) is { } here)
        {
            _running = here;
            using var owner = NextSlot.Open(here.Next);
            return CreateReport(FollowOutcome.InPlace, owner);
        }

        _running = null;
        if (!Bpf.ProgramFactsOf(program).Name.StartsWith(ProgramNames.Prefix, StringComparison.Ordinal))
        {
            return Join(nic, program, program);
        }

        // The slot holds a Slipway filter. If its next-program map is pinned in this folder, a previous agent left the filter, and that map
        // holds the owner's program. Otherwise the filter belongs to another agent.
        using var earlier = _pins.MapOf(program);
        using var behind = earlier is null ? null : NextSlot.Open(earlier);
        return behind is null ? CreateReport(FollowOutcome.Contested, program) : Join(nic, program, behind);
    }

    /// <summary>
    /// Removes the filter from an owner's link and restores the owner's program. Works for a filter inserted by any agent that used this
    /// folder, in any network namespace.
    /// </summary>
    /// <returns>False if the owner changed its link meanwhile, which also removes the filter. Call again in that case.</returns>
    internal static bool Leave(NextProgramPins pins)
    {
        if (!pins.Any())
        {
            return true;
        }

        using var link = OpenJoined(pins);
        if (link is not null)
        {
            using var program = Bpf.OpenProgram(Bpf.LinkFactsOf(link).ProgramId);
            using var next = program is null ? null : pins.MapOf(program);
            using var owner = next is null ? null : NextSlot.Open(next);
            if (owner is null || Bpf.TryLinkReplace(link, owner, program!) != 0)
            {
                return false;
            }

            // Wait until packets that are still in the filter have reached the owner's program.
            GracePeriod.Pass();
        }

        pins.DropOthers(null);
        return true;
    }

    /// <summary>Returns true if a filter pinned in this folder is chained into an owner's link in any network namespace.</summary>
    internal static bool IsJoined(NextProgramPins pins)
    {
        using var link = pins.Any() ? OpenJoined(pins) : null;
        return link is not null;
    }

    /// <summary>Closes the program handles. A chained filter stays attached and keeps calling the owner's program.</summary>
    public void Dispose()
    {
        _loaded.ForEach(candidate => filter.Unload(candidate.Programs));
        _loaded.Clear();
        _running = null;
    }

    private FollowReport Join(Nic nic, FileDescriptor current, FileDescriptor owner)
    {
        foreach (var candidate in Candidates(Bpf.ProgramFactsOf(owner).Name))
        {
            if (NextSlot.TrySet(candidate.Next, owner) != 0)
            {
                continue;
            }

            using var link = LinkOf(nic);
            if (link is null)
            {
                NextSlot.Clear(candidate.Next);
                return CreateReport(FollowOutcome.NoLink, owner);
            }

            _pins.Keep(candidate.Next);
            switch (Bpf.TryLinkReplace(link, candidate.Program, current))
            {
                case 0:
                    Settle(candidate);
                    return CreateReport(FollowOutcome.Joined, owner);
                case Errno.NotPermitted or Errno.NoLink:
                    return CreateReport(FollowOutcome.Raced, owner);
                case Errno.Invalid or Errno.Range or Errno.NotSupported:
                    NextSlot.Clear(candidate.Next);
                    break;
                case var errno:
                    throw XdpException.FromErrno(errno, $"joining {Bpf.ProgramFactsOf(owner).Name} on {nic.Name}");
            }
        }

        return CreateReport(FollowOutcome.Unfit, owner);
    }

    /// <summary>
    /// Lists the variants to try. Loaded variants come first, because the slot's owner rarely changes. The others are loaded on demand.
    /// </summary>
    private IEnumerable<Candidate> Candidates(string owner)
    {
        foreach (var candidate in _loaded.ToList())
        {
            yield return candidate;
        }

        // Firedancer's program has no name, no frags flag and no attach type.
        ProgramVariant[] order =
            owner.Length == 0
                ? [ProgramVariant.PlainUntyped, ProgramVariant.FragsUntyped, ProgramVariant.Frags, ProgramVariant.Plain]
                : [ProgramVariant.Frags, ProgramVariant.Plain, ProgramVariant.PlainUntyped, ProgramVariant.FragsUntyped];
        foreach (var variant in order.Where(variant => _loaded.TrueForAll(candidate => candidate.Variant != variant)))
        {
            var candidate = new Candidate(variant, filter.LoadBeside(variant));
            _loaded.Add(candidate);
            yield return candidate;
        }
    }

    /// <summary>Records the running variant and unloads the others, so that they hold no reference to the owner's program.</summary>
    private void Settle(Candidate running)
    {
        _running = running;
        foreach (var other in _loaded.Where(candidate => candidate != running).ToList())
        {
            _loaded.Remove(other);
            filter.Unload(other.Programs);
        }

        _pins.DropOthers(running.Next);
    }

    /// <summary>
    /// Drops all references to the program of an owner that is gone, so that the kernel can free the program and its maps.
    /// </summary>
    private void LetGo()
    {
        _running = null;
        _loaded.ForEach(candidate => NextSlot.Clear(candidate.Next));
        _pins.DropOthers(null);
    }

    private static FileDescriptor? OpenJoined(NextProgramPins pins) =>
        Bpf.OpenXdpLink(facts =>
        {
            using var program = Bpf.OpenProgram(facts.ProgramId);
            using var next = program is null ? null : pins.MapOf(program);
            return next is not null;
        });

    /// <summary>
    /// Opens the link that holds the program reported by rtnetlink. The interface index alone could match a link in another network
    /// namespace.
    /// </summary>
    private static FileDescriptor? LinkOf(Nic nic) => Bpf.OpenXdpLink((uint)nic.Index, nic.Program);

    private static FollowReport CreateReport(FollowOutcome outcome, FileDescriptor? owner)
    {
        var facts = owner is null ? null : Bpf.ProgramFactsOf(owner);
        return new FollowReport(outcome, facts?.Name ?? "", facts?.Id ?? 0);
    }

    private sealed record Candidate(ProgramVariant Variant, LoadedFilter Programs)
    {
        public FileDescriptor Program { get; } = Programs.Program(Variant);

        public FileDescriptor Next { get; } = Programs.Maps[ProgramNames.NextMap(Variant)];

        public uint Id { get; } = Bpf.ProgramFactsOf(Programs.Program(Variant)).Id;
    }
}
