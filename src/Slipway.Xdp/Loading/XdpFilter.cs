using System.Runtime.InteropServices;
using Slipway.Xdp.Failures;
using Slipway.Xdp.Interop;
using Slipway.Xdp.Limits;
using Slipway.Xdp.Maps;

namespace Slipway.Xdp.Loading;

/// <summary>
/// The loaded filter: its programs and their tables. It sees no packets until it is attached, and passes all packets until
/// <see cref="Mode"/> is set. Disposing it unloads the filter, unless its links and maps are pinned. Not thread-safe, except for
/// <see cref="Counters"/> and <see cref="Samples"/>.
/// </summary>
public sealed class XdpFilter : IDisposable
{
    private readonly FilterObject _object;
    private readonly FilterSizes _sizes;
    private readonly LoadedFilter _loaded;
    private readonly List<LoadedFilter> _later = [];
    private readonly List<LoadedFilter> _beside = [];
    private readonly ConfigMap _config;
    private readonly PortMap _ports;
    private readonly PoolMap _pools;
    private readonly PeerMaps _peers;
    private readonly CounterMap _counters;
    private readonly EventRing _events;
    private readonly SourceMap _sources;
    private IReadOnlyList<int> _quarantineCpus = [];
    private uint _quarantineQueue;
    private FilterPolicy _policy = FilterPolicy.Empty;

    private XdpFilter(FilterObject source, FilterSizes sizes, LoadedFilter loaded)
    {
        _object = source;
        _sizes = sizes;
        _loaded = loaded;
        _config = new ConfigMap(loaded.Maps[MapNames.Config]);
        var sources = loaded.Maps[MapNames.Sources];
        var buckets = Bpf.MapFactsOf(sources).MaxEntries / 2;
        if (!_config.IsBegun)
        {
            // Generate a salt only for new maps. In reused maps, the existing salt determines where peers and buckets are stored.
            var hash = PeerHash.Draw(Randomness.NextWord);
            _config.Begin(hash.Salt, hash.Factor, buckets);
        }

        _ports = new PortMap(loaded.Maps[MapNames.Ports]);
        _pools = new PoolMap(loaded.Maps[MapNames.Totals]);
        _peers = new PeerMaps(_config, loaded.Maps);
        _counters = new CounterMap(loaded.Maps[MapNames.Counters]);
        _events = new EventRing(loaded.Maps[MapNames.Events]);
        _sources = new SourceMap(sources, buckets);
    }

    public FilterMode Mode
    {
        get => _config.Mode;
        set => _config.Mode = value;
    }

    /// <summary>
    /// How long after the last <see cref="Beat"/> the rate limits and content checks are suspended; zero means never. Rounded up to kernel
    /// ticks.
    /// </summary>
    public TimeSpan HeartbeatLimit
    {
        get => TimeSpan.FromSeconds((double)_config.HeartbeatTicks / KernelTicks.PerSecond);
        set => _config.HeartbeatTicks = (ulong)Math.Ceiling(value.TotalSeconds * KernelTicks.PerSecond);
    }

    /// <summary>
    /// The sampling interval: one in this many dropped packets is copied to the ring buffer. A power of two, or 0 to disable sampling.
    /// </summary>
    public ulong SampleEvery
    {
        get => _config.Sample;
        set =>
            _config.Sample =
                value == 0 || ulong.IsPow2(value)
                    ? value
                    : throw new XdpException(XdpFailureReason.BadValue, $"one drop in a power of two can be sampled, not one in {value}");
    }

    /// <summary>Optional features that this kernel refuses; their policy settings have no effect.</summary>
    public OptionalFeatures Unsupported => _later.Concat(_beside).Aggregate(_loaded.Without, (all, loaded) => all | loaded.Without);

    /// <summary>The generation number of the active policy.</summary>
    public ulong Generation => _config.Generation;

    /// <summary>
    /// Whether the filter may be processing packets. If so, each table change waits until no packet reads the old table. An unattached
    /// filter skips that wait.
    /// </summary>
    internal bool IsLive { get; set; } = true;

    /// <summary>The last verdict. Written only by programs that were loaded with tracing.</summary>
    internal ulong Last => _config.Last;

    internal PeerHash Hash => _config.Hash;

    internal IReadOnlyDictionary<string, FileDescriptor> Maps => _loaded.Maps;

    /// <summary>Loads the filter. Each variant takes about 30 ms, nearly all of it in the verifier.</summary>
    /// <exception cref="XdpException">
    /// The kernel rejected the filter, or the object is from another build. The message names the failed check or missing permission.
    /// </exception>
    public static XdpFilter Load(FilterObject filter, IReadOnlyCollection<ProgramVariant> variants, FilterSizes sizes) =>
        Load(filter, new LoadRequest { Variants = variants, Sizes = sizes });

    internal static XdpFilter Load(FilterObject filter, LoadRequest request)
    {
        var loaded = filter.Load(request);
        try
        {
            return new XdpFilter(filter, request.Sizes, loaded);
        }
        catch
        {
            loaded.Dispose();
            throw;
        }
    }

    /// <summary>Atomically replaces the node's addresses, rate limits, identity and marks. Takes a few milliseconds.</summary>
    public void SetPolicy(FilterPolicy policy)
    {
        _quarantineCpus = policy.QuarantineCpus;
        _quarantineQueue = (uint)policy.QuarantineQueue;
        SetQuarantine(_loaded);
        _later.ForEach(SetQuarantine);
        _beside.ForEach(SetQuarantine);
        _config.SetPolicy(policy, IsLive);
        _policy = policy;
    }

    public void SetPorts(PortRoles roles) => _ports.Replace(roles);

    /// <summary>
    /// Exempts these pools from drops even in enforce mode, except for packets from banned senders. A pool is the rate limit that one group
    /// of senders shares on one role's ports.
    /// </summary>
    internal void SparePools(IEnumerable<PoolId> pools) => _config.SetSpared(pools);

    /// <summary>Replaces the rate limits of the flooded pools, and gives all other pools those of the policy.</summary>
    internal void LimitPools(IReadOnlyDictionary<PoolId, RoleLimits> flooded)
    {
        foreach (var ((role, group), usual) in _policy.Limits)
        {
            var pool = new PoolId(role, group);
            var limits = flooded.GetValueOrDefault(pool, usual);
            _config.ReplaceLimits(pool, limits);
            if (limits.Total.Burst < usual.Total.Burst)
            {
                // The debt from the larger burst would close the pool for seconds. Reserves may overdraw a pool to twice its burst.
                _pools.LowerDebt(pool, (uint)Math.Min(2UL * limits.Total.Burst, uint.MaxValue));
            }
        }
    }

    /// <summary>Atomically replaces all peers. Takes a few milliseconds, or tens of milliseconds for 100,000 peers.</summary>
    /// <exception cref="XdpException">The peers do not fit. The active table is unchanged.</exception>
    public PeerTableFill SetPeers(IEnumerable<Peer> peers) => _peers.Replace(peers, IsLive);

    /// <summary>Sends the agent's heartbeat to the filter.</summary>
    public void Beat()
    {
        var errno = Bpf.TryTestRun(_loaded.Programs[ProgramNames.Beat], [], 0, out _, out _);
        if (errno != 0)
        {
            throw XdpException.FromErrno(errno, "giving the filter a sign of life");
        }
    }

    /// <summary>Packet counters since the maps were created.</summary>
    public IReadOnlyList<CounterCell> Counters() => _counters.Read();

    /// <summary>
    /// Returns the fraction, 0 to 1, of unknown senders' token buckets that were used in the second before the last <see cref="Beat"/>. A
    /// value near 1 means that many senders share each bucket, as in a flood from spoofed addresses. Only the group's shared rate limit
    /// then protects the node.
    /// </summary>
    public double BucketPressure() => _sources.Pressure((uint)_config.Heartbeat);

    /// <summary>Returns up to the given number of drop samples. The remaining samples stay queued for the next call.</summary>
    public IReadOnlyList<DropSample> Samples(int most) => _events.Drain(most);

    /// <summary>Returns the number of instructions that the verifier processed, including repeats; 0 before Linux 5.16.</summary>
    public uint VerifiedInstructions(ProgramVariant variant) => Bpf.ProgramFactsOf(Program(variant)).Verified;

    internal FileDescriptor Program(ProgramVariant variant) =>
        _later.Prepend(_loaded).First(loaded => loaded.Programs.ContainsKey(ProgramNames.ForVariant(variant))).Program(variant);

    /// <summary>
    /// Returns a variant's program, and loads it with the same tables on first use. Loading is deferred because verification is by far the
    /// slowest step.
    /// </summary>
    internal FileDescriptor Ensure(ProgramVariant variant)
    {
        if (!_later.Prepend(_loaded).Any(loaded => loaded.Programs.ContainsKey(ProgramNames.ForVariant(variant))))
        {
            _later.Add(LoadAgain(variant, hasNext: false));
        }

        return Program(variant);
    }

    /// <summary>
    /// Loads a program to chain in front of another application's XDP program on one interface. It shares the tables, but has its own
    /// next-program and quarantine maps.
    /// </summary>
    internal LoadedFilter LoadBeside(ProgramVariant variant)
    {
        var another = LoadAgain(variant, hasNext: true);
        _beside.Add(another);
        return another;
    }

    internal void Unload(LoadedFilter beside)
    {
        _beside.Remove(beside);
        beside.Dispose();
    }

    /// <summary>
    /// Runs the filter on one frame with BPF_PROG_TEST_RUN, which updates counters and buckets. Returns XDP_* (or TC_ACT_* for
    /// <see cref="ProgramVariant.Tcx"/>).
    /// </summary>
    internal uint Run(ProgramVariant variant, ReadOnlySpan<byte> frame)
    {
        var errno = Bpf.TryTestRun(Program(variant), frame, 1, out var verdict, out _);
        return errno == 0 ? verdict : throw XdpException.FromErrno(errno, $"judging a frame of {frame.Length} bytes");
    }

    public void Dispose()
    {
        _events.Dispose();
        _peers.Dispose();
        _pools.Dispose();
        _ports.Dispose();
        _config.Dispose();
        _beside.ForEach(loaded => loaded.Dispose());
        _later.ForEach(loaded => loaded.Dispose());
        _loaded.Dispose();
    }

    private LoadedFilter LoadAgain(ProgramVariant variant, bool hasNext)
    {
        var shared = MapNames.Shared.ToDictionary(name => name, name => _loaded.Maps[name]);
        var another = _object.Load(
            new LoadRequest
            {
                Variants = [variant],
                Sizes = _sizes,
                Reuse = shared,
                HasNext = hasNext,
            }
        );
        SetQuarantine(another);
        return another;
    }

    /// <summary>Gives each quarantine CPU a queue. Each entry starts a kernel thread, so other CPUs get none.</summary>
    private void SetQuarantine(LoadedFilter loaded)
    {
        if (loaded.Without.HasFlag(OptionalFeatures.Quarantine))
        {
            return;
        }

        foreach (var variant in ProgramNames.XdpVariants.Where(variant => loaded.Programs.ContainsKey(ProgramNames.ForVariant(variant))))
        {
            var map = loaded.Maps[ProgramNames.QuarantineMap(variant)];
            foreach (var cpu in _quarantineCpus)
            {
                ReadOnlySpan<uint> value = [_quarantineQueue, 0]; // struct bpf_cpumap_val, without a program
                ReadOnlySpan<uint> key = [(uint)cpu];
                var errno = Bpf.TryUpdate(map, MemoryMarshal.AsBytes(key), MemoryMarshal.AsBytes(value));
                if (errno != 0)
                {
                    throw XdpException.FromErrno(errno, $"using CPU {cpu} for quarantine");
                }
            }
        }
    }
}
