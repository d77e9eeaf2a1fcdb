using System.Globalization;
using System.Runtime.InteropServices;
using Slipway.Xdp.Chaining;
using Slipway.Xdp.Failures;
using Slipway.Xdp.Interop;
using Slipway.Xdp.Network;

namespace Slipway.Xdp.Attaching;

/// <summary>
/// A bpffs folder of pinned objects that outlive the agent: one set of tables, and a folder per interface under <c>nics</c>. The pins
/// survive an agent crash but not a reboot. Only one agent at a time can lock the folder.
/// </summary>
internal sealed class NodePins : IDisposable
{
    private const int MaxRaceRetries = 5;

    private readonly string _nics;
    private readonly FileDescriptor _lock;

    private NodePins(string folder, FileDescriptor held)
    {
        _nics = Path.Combine(folder, "nics");
        _lock = held;
        Tables = new TablePins(folder);
    }

    public TablePins Tables { get; }

    /// <param name="folder">A folder on a mounted BPF file system, such as /sys/fs/bpf/slipway.</param>
    /// <exception cref="XdpException">The folder cannot be created, or another agent has locked it.</exception>
    public static NodePins Open(string folder)
    {
        try
        {
            Directory.CreateDirectory(Path.Combine(folder, "nics"));
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            throw new XdpException(
                XdpFailureReason.PinsUnusable,
                $"{folder} cannot be made: {error.Message}; is bpffs mounted there?",
                0,
                error
            );
        }

        var fd = Libc.Open(folder, Libc.OpenReadOnly | Libc.OpenDirectory | Libc.OpenCloseOnExec, 0);
        if (fd < 0)
        {
            throw XdpException.FromErrno(Marshal.GetLastPInvokeError(), $"opening {folder}");
        }

        var held = new FileDescriptor(fd);
        if (Libc.Flock(fd, Libc.LockExclusive | Libc.LockNonBlocking) == 0)
        {
            return new NodePins(folder, held);
        }

        held.Dispose();
        throw new XdpException(XdpFailureReason.Locked, $"another agent works on this node: it holds {folder}");
    }

    /// <summary>
    /// Finds an interface's pin folder by its attached link, because MACs can change and interface indexes can be reused. If there is none,
    /// returns a folder named after the device.
    /// </summary>
    /// <param name="taken">The folders reserved for other interfaces, which may still be empty.</param>
    public NicPins ForNic(Nic nic, IEnumerable<string> taken)
    {
        if (All().FirstOrDefault(pins => pins.IsOf(nic)) is { } found)
        {
            return found;
        }

        // Bond members may share a MAC. If the driver reports no bus address either, their keys are identical.
        var named = new NicPins(Path.Combine(_nics, nic.Key));
        return named.IsAlive() || taken.Contains(named.Path)
            ? new NicPins(Path.Combine(_nics, nic.Key + "-" + nic.Index.ToString(CultureInfo.InvariantCulture)))
            : named;
    }

    public IEnumerable<NicPins> All() => Directory.GetDirectories(_nics).Select(path => new NicPins(path));

    /// <summary>
    /// Detaches the filter from every present interface whose folder is not in the kept list, and deletes the pins of interfaces that are
    /// gone. An interface that moved to another network namespace keeps the filter.
    /// </summary>
    public void Release(IReadOnlyCollection<string> kept, IReadOnlyList<Nic> present)
    {
        foreach (var pins in All().Where(pins => !kept.Contains(pins.Path) && (present.Any(pins.IsOf) || !pins.IsAlive())))
        {
            LinkChainer.Leave(pins.Next);
            pins.Clear();
        }
    }

    /// <summary>
    /// Detaches the filter from all interfaces. Links are detached by descriptor, so this works in every network namespace. Returns true if
    /// anything was attached.
    /// </summary>
    /// <exception cref="XdpException">
    /// The filter is chained into another application's link, and that link changed during every attempt to remove the filter.
    /// </exception>
    public bool ReleaseAll()
    {
        var released = false;
        foreach (var pins in All())
        {
            released |= pins.IsAlive();
            for (var attempt = 0; !LinkChainer.Leave(pins.Next); attempt++)
            {
                if (attempt == MaxRaceRetries)
                {
                    throw new XdpException(
                        XdpFailureReason.ChangedMeanwhile,
                        $"could not remove the filter of {pins.Path} from another owner's link, which kept changing; try again"
                    );
                }
            }

            pins.Clear();
        }

        return released;
    }

    public void Dispose()
    {
        // Unlock explicitly, because a forked child shares the descriptor until it calls exec.
        _ = Libc.Flock(_lock.Fd, Libc.LockRelease);
        _lock.Dispose();
    }
}
