using Slipway.Xdp.Failures;

namespace Slipway.Xdp.Interop;

internal static unsafe partial class Bpf
{
    public const uint XdpLinkType = 6;

    /// <summary>BPF_F_REPLACE: the kernel swaps the program only if the expected one is attached.</summary>
    private const uint Replace = 4;

    /// <summary>BPF_F_BEFORE: without a relative program, attaches before all others (mprog).</summary>
    private const uint Before = 8;

    /// <summary>
    /// Attaches an XDP program through a bpf_link, which stays attached until its last descriptor or pin is gone. <paramref name="mode"/>
    /// holds XDP_FLAGS_*.
    /// </summary>
    public static int TryLinkXdp(FileDescriptor program, uint nic, uint mode, out FileDescriptor? link) =>
        TryLink(program, nic, BpfAttachType.Xdp, mode, out link);

    /// <summary>Attaches at the head of the tcx ingress chain.</summary>
    public static int TryLinkTcx(FileDescriptor program, uint nic, out FileDescriptor? link) =>
        TryLink(program, nic, BpfAttachType.TcxIngress, Before, out link);

    /// <summary>
    /// Replaces a link's program if it is still <paramref name="expected"/>. Returns EPERM (EINVAL for tcx) if it is not, ENOLINK if the
    /// interface is gone, and EINVAL if the two programs are incompatible.
    /// </summary>
    public static int TryLinkReplace(FileDescriptor link, FileDescriptor program, FileDescriptor expected)
    {
        var attributes = new BpfAttributes.LinkUpdate
        {
            LinkFd = (uint)link.Fd,
            NewProgramFd = (uint)program.Fd,
            Flags = Replace,
            OldProgramFd = (uint)expected.Fd,
        };
        return TryCall(BpfCommand.LinkUpdate, &attributes, sizeof(BpfAttributes.LinkUpdate), out _);
    }

    public static int TryLinkDetach(FileDescriptor link)
    {
        var fd = (uint)link.Fd;
        return TryCall(BpfCommand.LinkDetach, &fd, sizeof(uint), out _);
    }

    /// <summary>
    /// Opens the link with this id, or returns null if it is gone. Close another application's link promptly, because an open descriptor
    /// keeps it attached after that application exits.
    /// </summary>
    public static FileDescriptor? OpenLink(uint id) => OpenById(BpfCommand.LinkFdById, id, "link");

    public static LinkFacts LinkFactsOf(FileDescriptor link)
    {
        BpfAttributes.LinkInfo info = default;
        ReadInfo(link, &info, sizeof(BpfAttributes.LinkInfo), "a link");
        return new LinkFacts(info.Id, info.Type, info.ProgramId, info.Interface);
    }

    /// <summary>
    /// Opens the interface's XDP link that holds this program. The program id is needed because interface indexes repeat across network
    /// namespaces.
    /// </summary>
    public static FileDescriptor? OpenXdpLink(uint nic, uint program) =>
        OpenXdpLink(facts => facts.Interface == nic && facts.ProgramId == program);

    /// <summary>Opens the first XDP link in any network namespace that matches the predicate, or returns null.</summary>
    public static FileDescriptor? OpenXdpLink(Func<LinkFacts, bool> wanted)
    {
        for (uint id = 0; NextLinkId(id) is { } next; id = next)
        {
            var link = OpenLink(next);
            if (link is not null && LinkFactsOf(link) is { Type: XdpLinkType } facts && wanted(facts))
            {
                return link;
            }

            link?.Dispose();
        }

        return null;
    }

    private static uint? NextLinkId(uint id)
    {
        var attributes = new BpfAttributes.ById { StartOrId = id };
        return TryCall(BpfCommand.LinkNextId, &attributes, sizeof(BpfAttributes.ById), out _) switch
        {
            0 => attributes.NextId,
            Errno.NoEntry => null,
            var errno => throw XdpException.FromErrno(errno, "walking through the links"),
        };
    }

    private static int TryLink(FileDescriptor program, uint nic, BpfAttachType type, uint flags, out FileDescriptor? link)
    {
        var attributes = new BpfAttributes.LinkCreate
        {
            ProgramFd = (uint)program.Fd,
            TargetInterface = nic,
            AttachType = (uint)type,
            Flags = flags,
        };
        var errno = TryCall(BpfCommand.LinkCreate, &attributes, sizeof(BpfAttributes.LinkCreate), out var fd);
        link = errno == 0 ? new FileDescriptor(fd) : null;
        return errno;
    }
}

/// <summary>A bpf_link's id, type, program and interface index. The index is 0 if the interface is gone.</summary>
internal sealed record LinkFacts(uint Id, uint Type, uint ProgramId, uint Interface);
