using Slipway.Xdp.Failures;
using Slipway.Xdp.Interop;
using Slipway.Xdp.Layout;
using Slipway.Xdp.Loading;
using Slipway.Xdp.Network;

namespace Slipway.Xdp.Attaching;

/// <summary>
/// The node's filter: one set of tables shared by all interfaces, because rate limits and counters apply to the whole node. Tables and
/// links are pinned, so the filter outlives the agent. The next agent reuses the tables if their layout and sizes match. Not thread-safe.
/// </summary>
public sealed class NodeFilter : IDisposable
{
    private readonly NodePins _pins;
    private readonly List<AttachedInterface> _nics = [];
    private bool _kept;

    private NodeFilter(NodePins pins, XdpFilter filter, bool continued)
    {
        _pins = pins;
        Filter = filter;
        Continued = continued;
        _kept = continued;
    }

    /// <summary>The loaded filter and its tables. Configure them before attaching, because a new filter passes all packets.</summary>
    public XdpFilter Filter { get; }

    /// <summary>True if the tables, including counters and token buckets, were taken over from an earlier agent.</summary>
    public bool Continued { get; }

    /// <summary>Loads the filter; nothing is attached or swapped yet.</summary>
    /// <param name="folder">On bpffs, such as /sys/fs/bpf/slipway.</param>
    /// <param name="variants">Variants to load now; the rest are loaded on demand.</param>
    /// <exception cref="XdpException">Another agent holds the lock, bpffs is not mounted, or the kernel rejects the filter.</exception>
    public static NodeFilter Open(
        string folder,
        FilterObject filter,
        FilterSizes sizes,
        params IReadOnlyCollection<ProgramVariant> variants
    )
    {
        ArgumentNullException.ThrowIfNull(filter);
        var pins = NodePins.Open(folder);
        try
        {
            var kept = pins.Tables.Open();
            var usable = kept.Count > 0 && Fits(kept, sizes);
            var loaded = XdpFilter.Load(
                filter,
                new LoadRequest
                {
                    Variants = variants,
                    Sizes = sizes,
                    Reuse = usable ? kept : new Dictionary<string, FileDescriptor>(),
                }
            );
            loaded.IsLive = usable;
            foreach (var map in kept.Values)
            {
                map.Dispose();
            }

            return new NodeFilter(pins, loaded, usable);
        }
        catch
        {
            pins.Dispose();
            throw;
        }
    }

    /// <summary>
    /// Detaches every filter that is pinned in this folder, in any network namespace, and deletes its tables. Returns true if anything was
    /// attached.
    /// </summary>
    /// <exception cref="XdpException">An agent is running and would attach the filter again.</exception>
    public static bool DetachAll(string folder)
    {
        if (!Directory.Exists(folder))
        {
            return false;
        }

        using var pins = NodePins.Open(folder);
        var detached = pins.ReleaseAll();
        pins.Tables.Clear();
        return detached;
    }

    /// <summary>Starts managing an interface, without attaching the filter yet. Dispose the result when the interface is gone.</summary>
    /// <param name="nic">The interface's current state.</param>
    public AttachedInterface Guard(Nic nic)
    {
        ArgumentNullException.ThrowIfNull(nic);
        var guarded = new AttachedInterface(
            this,
            nic,
            _pins.ForNic(nic, _nics.Where(other => other.Nic.Index != nic.Index).Select(other => other.PinPath))
        );
        _nics.Add(guarded);
        return guarded;
    }

    /// <summary>Detaches the filter from interfaces that are no longer managed, and deletes the pins of interfaces that are gone.</summary>
    /// <param name="present">The current state of all interfaces.</param>
    public void ReleaseOthers(IReadOnlyList<Nic> present) => _pins.Release([.. _nics.Select(nic => nic.PinPath)], present);

    /// <summary>Detaches the filter from all interfaces and deletes its tables.</summary>
    /// <exception cref="XdpException">
    /// The filter is chained into another application's link, and that link changed during every attempt to remove the filter.
    /// </exception>
    public void Detach()
    {
        _pins.ReleaseAll();
        _pins.Tables.Clear();
        _kept = false;
    }

    /// <summary>Closes all handles. The programs stay attached.</summary>
    public void Dispose()
    {
        _nics.ToList().ForEach(nic => nic.Dispose());
        Filter.Dispose();
        _pins.Dispose();
    }

    /// <summary>Marks the filter as live and pins its tables, so that they outlive the agent.</summary>
    internal void Begin()
    {
        Filter.IsLive = true;
        if (!_kept)
        {
            _pins.Tables.Keep(Filter.Maps);
            _kept = true;
        }
    }

    internal void Forget(AttachedInterface nic) => _nics.Remove(nic);

    private static bool Fits(IReadOnlyDictionary<string, FileDescriptor> maps, FilterSizes sizes)
    {
        var wanted = sizes.MaxEntries(PossibleCpus.Count);
        using var config = MappedMemory.Map(maps[MapNames.Config], sizeof(ulong));
        return ReadLayout(config) == ConfigLayout.Expected
            && maps.All(map => !wanted.TryGetValue(map.Key, out var entries) || Bpf.MapFactsOf(map.Value).MaxEntries == entries);
    }

    private static unsafe ulong ReadLayout(MappedMemory config) => *(ulong*)config.Pointer;
}
