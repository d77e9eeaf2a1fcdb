using Slipway.Agent.Configuration;
using Slipway.Xdp;
using Slipway.Xdp.Attaching;
using Slipway.Xdp.Limits;
using Slipway.Xdp.Loading;
using Slipway.Xdp.Maps;
using Slipway.Xdp.Network;
using Slipway.Xdp.Status;

namespace Slipway.Agent.Filtering;

/// <summary>
/// The dataplane backed by the real kernel. A new process reuses its predecessor's pinned tables, updates them, and then replaces the
/// attached program, so every packet is filtered by either the old or the new program.
/// </summary>
internal sealed class KernelDataplane(string objectPath, string pins) : IDataplane
{
    // The XdpSlotPoller thread polls the interfaces with SlotPolicy.Follow concurrently with the agent's loop.
    private readonly Lock _gate = new();
    private readonly Nics _nics = new();
    private readonly Dictionary<uint, string> _names = [];
    private NodeFilter? _node;
    private NicKeeper? _keeper;
    private XdpSlotPoller? _pacer;
    private PeerTableFill? _fill;
    private FilterPlan? _inForce;
    private IReadOnlyDictionary<PoolId, LimitStatus?> _floods = new Dictionary<PoolId, LimitStatus?>();
    private bool _isOff;

    public TableStatus? Tables =>
        _fill is null
            ? null
            : new TableStatus
            {
                Peers = _fill.Peers,
                Overflow = _fill.Overflow,
                Prefixes = _fill.Prefixes,
                Capacity = _fill.Capacity,
                Generation = (long)_fill.Generation,
                BucketPressure = _node?.Filter.BucketPressure(),
            };

    public IReadOnlyList<string> Unsupported => _node is null ? [] : UnsupportedFeatures.Keys(_node.Filter.Unsupported);

    public void Configure(FilterPlan plan, AgentConfig config)
    {
        _isOff = plan.Mode == FilterMode.Off;
        if (_isOff)
        {
            Detach();
            return;
        }

        lock (_gate)
        {
            if (_node is null)
            {
                _node = NodeFilter.Open(pins, FilterObject.FromFile(objectPath), FilterSizes.Default, VariantsOf(config.Interfaces));
                _keeper = new NicKeeper(_node);
            }

            var filter = _node.Filter;
            filter.HeartbeatLimit = config.HeartbeatLimit;
            filter.SampleEvery = (ulong)config.SampleOneIn;
            filter.Beat();
            filter.SetPolicy(PlannedPolicy.Create(plan, config));
            filter.SetPorts(PortRoles.Create(plan.Ports));
            if (_inForce is null || !_inForce.Peers.IsSameAs(plan.Peers))
            {
                _fill = filter.SetPeers(plan.Peers.ForTable());
            }

            // Set the mode last, so that a new filter passes all packets until its tables are complete.
            _inForce = plan;
            SetFloods(_floods);
        }
    }

    public IReadOnlyList<InterfaceStatus> Attach(IReadOnlyList<InterfaceConfig> interfaces, Action<string> problem)
    {
        if (_isOff)
        {
            return [];
        }

        lock (_gate)
        {
            var all = _nics.List();
            foreach (var nic in all)
            {
                _names[(uint)nic.Index] = nic.Name;
            }

            var wanted = InterfaceChoice.Choose(interfaces, all, problem);
            if (_keeper is null)
            {
                return [.. wanted.Select(entry => NicKeeper.CreateStatus(entry.Nic, entry.Slot, null, "no program is loaded"))];
            }

            var statuses = _keeper.Keep(wanted, all, problem);
            if (_pacer is null && _keeper.Follows)
            {
                _pacer = new XdpSlotPoller(PollFollowed);
            }

            return statuses;
        }
    }

    public void Beat() => _node?.Filter.Beat();

    public void SetFloods(IReadOnlyDictionary<PoolId, LimitStatus?> floods)
    {
        _floods = floods;
        if (_node is not { Filter: var filter } || _inForce is not { Mode: var mode })
        {
            return;
        }

        filter.LimitPools(
            floods.Values.OfType<LimitStatus>().ToDictionary(limit => new PoolId(limit.Role, limit.Group), PlannedPolicy.Convert)
        );
        // Keep the order of the two steps in each branch. Otherwise the program would briefly enforce the rate limits of all pools.
        if (mode == FilterMode.Guard)
        {
            filter.SparePools(PoolId.All.Where(pool => !floods.ContainsKey(pool)));
            filter.Mode = FilterMode.Enforce;
        }
        else
        {
            filter.Mode = mode;
            filter.SparePools([]);
        }
    }

    public ulong? MissedPackets(int index) => _nics.ReadRingLoss(index);

    public IReadOnlyList<CounterStatus> Counters() => _node is null ? [] : ReadCounters(_node.Filter);

    private static IReadOnlyList<CounterStatus> ReadCounters(XdpFilter filter) =>
        [
            .. filter
                .Counters()
                .Select(cell => new CounterStatus
                {
                    Role = cell.Role,
                    Group = cell.Group,
                    Verdict = cell.Verdict,
                    Reason = cell.Reason,
                    Packets = cell.Packets,
                    Bytes = cell.Bytes,
                }),
        ];

    public IReadOnlyList<(string Nic, DropSample Sample)> Samples(int most) =>
        _node is null
            ? []
            :
            [
                .. _node
                    .Filter.Samples(most)
                    .Select(sample => (_names.GetValueOrDefault(sample.Interface, $"#{sample.Interface}"), sample)),
            ];

    public void Detach()
    {
        // Stop polling first, or the poller would reattach the filter right after it is detached.
        _pacer?.Dispose();
        _pacer = null;
        _node?.Dispose();
        _node = null;
        _keeper = null;
        _fill = null;
        _inForce = null;
        // Detach through the bpffs pins. This also removes an earlier agent's filter, and cannot fail in the verifier, because it loads no
        // program.
        NodeFilter.DetachAll(pins);
    }

    public void Dispose()
    {
        _pacer?.Dispose();
        _node?.Dispose();
        _nics.Dispose();
    }

    private void PollFollowed(Nics nics)
    {
        lock (_gate)
        {
            _keeper?.PollFollowed(nics);
        }
    }

    /// <summary>
    /// Returns the program variants needed at startup. Verification dominates the startup time, so the others are loaded later.
    /// </summary>
    private static List<ProgramVariant> VariantsOf(IReadOnlyList<InterfaceConfig> interfaces)
    {
        var variants = new List<ProgramVariant>();
        if (interfaces.Count == 0 || interfaces.Any(nic => nic.Slot == SlotPolicy.Own))
        {
            variants.Add(ProgramVariant.Frags);
        }

        if (interfaces.Any(nic => nic.Slot == SlotPolicy.Tcx))
        {
            variants.Add(ProgramVariant.Tcx);
        }

        return variants;
    }
}
