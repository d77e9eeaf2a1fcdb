using Slipway.Xdp.Interop;
using Slipway.Xdp.Network;

namespace Slipway.Xdp.Attaching;

/// <summary>A bpf_link that keeps a filter program attached while this object or a pin references it.</summary>
internal sealed class FilterLink(FileDescriptor link) : IDisposable
{
    private const uint GenericMode = 2; // XDP_FLAGS_SKB_MODE
    private const uint DriverMode = 4; // XDP_FLAGS_DRV_MODE

    public FileDescriptor Handle { get; } = link;

    /// <summary>Makes one attach attempt. Returns null and the errno if the kernel rejects it.</summary>
    public static FilterLink? TryAttach(AttachAttempt attempt, FileDescriptor program, Nic nic, out int errno)
    {
        errno =
            attempt.Place == AttachPlace.Tcx
                ? Bpf.TryLinkTcx(program, (uint)nic.Index, out var link)
                : Bpf.TryLinkXdp(program, (uint)nic.Index, attempt.Place == AttachPlace.Generic ? GenericMode : DriverMode, out link);
        return link is null ? null : new FilterLink(link);
    }

    /// <summary>Opens the pinned link of an earlier agent. Returns null if there is none or its interface is gone.</summary>
    public static FilterLink? Open(string pin)
    {
        var link = Bpf.OpenPin(pin);
        if (link is null)
        {
            return null;
        }

        if (Bpf.LinkFactsOf(link).Interface != 0)
        {
            return new FilterLink(link);
        }

        // The link is defunct: its device was deleted, and the interface index may have been reused.
        link.Dispose();
        File.Delete(pin);
        return null;
    }

    /// <summary>
    /// Returns true if the link is attached to this interface. The index alone could match an interface in another network namespace.
    /// </summary>
    /// <param name="nic">The interface's current state.</param>
    public bool IsOn(Nic nic)
    {
        var facts = Bpf.LinkFactsOf(Handle);
        return facts.Interface == nic.Index
            && (
                facts.Type == Bpf.XdpLinkType
                    ? facts.ProgramId == nic.Program
                    : Bpf.QueryTcx((uint)nic.Index).Any(entry => entry.Link == facts.Id)
            );
    }

    /// <summary>Replaces the link's program atomically. Returns 0, or the errno if the old program remains.</summary>
    public int TryReplace(FileDescriptor program)
    {
        using var current = Bpf.OpenProgram(Bpf.LinkFactsOf(Handle).ProgramId);
        return current is null ? Errno.NoLink
            : Bpf.ProgramFactsOf(current).Id == Bpf.ProgramFactsOf(program).Id ? 0
            : Bpf.TryLinkReplace(Handle, program, current);
    }

    public void Detach() => _ = Bpf.TryLinkDetach(Handle);

    public void Dispose() => Handle.Dispose();
}
