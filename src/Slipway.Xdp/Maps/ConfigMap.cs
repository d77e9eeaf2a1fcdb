using System.Numerics;
using Slipway.Xdp.Failures;
using Slipway.Xdp.Interop;
using Slipway.Xdp.Layout;
using Slipway.Xdp.Limits;

namespace Slipway.Xdp.Maps;

/// <summary>The filter's config map, mapped into this process. The program reads it while processing packets. Not thread-safe.</summary>
internal sealed unsafe class ConfigMap : IDisposable
{
    private readonly MappedMemory _memory;

    public ConfigMap(FileDescriptor map)
    {
        _memory = MappedMemory.Map(map, sizeof(ConfigLayout));
        if (Layout->Layout != ConfigLayout.Expected)
        {
            var found = Layout->Layout;
            _memory.Dispose();
            throw new XdpException(
                XdpFailureReason.ObjectDamaged,
                $"the filter's layout is {found:x16}, and this loader knows {ConfigLayout.Expected:x16}: they are of different builds"
            );
        }
    }

    public FilterMode Mode
    {
        get => (FilterMode)Volatile.Read(ref Layout->Mode);
        set =>
            Volatile.Write(
                ref Layout->Mode,
                value != FilterMode.Guard
                    ? (ulong)value
                    : throw new ArgumentOutOfRangeException(nameof(value), "the program has no guard: set Observe and Enforce in turn")
            );
    }

    public PeersWord Peers
    {
        get => PeersWord.Read(Volatile.Read(ref Layout->Peers));
        set => Volatile.Write(ref Layout->Peers, value.Write());
    }

    public PeerHash Hash => new(Layout->Salt[0], Layout->Salt[1]);

    /// <summary>The heartbeat timeout in kernel ticks (see <see cref="KernelTicks"/>); 0 disables the timeout.</summary>
    public ulong HeartbeatTicks
    {
        get => Volatile.Read(ref Layout->HeartbeatTicks);
        set => Volatile.Write(ref Layout->HeartbeatTicks, value);
    }

    /// <summary>The tick of the last heartbeat.</summary>
    public ulong Heartbeat
    {
        get => Volatile.Read(ref Layout->Heartbeat);
        set => Volatile.Write(ref Layout->Heartbeat, value);
    }

    /// <summary>One in this many dropped packets is copied to the ring buffer. A power of two, or 0 to disable sampling.</summary>
    public ulong Sample
    {
        get => Volatile.Read(ref Layout->Sample);
        set => Volatile.Write(ref Layout->Sample, value);
    }

    /// <summary>
    /// The verdict on the last packet, in the encoding of SLW_LAST. Written only by programs that were loaded with tracing.
    /// </summary>
    public ulong Last => Volatile.Read(ref Layout->Last);

    /// <summary>Counts peer table replacements across all agents that used these maps. Used only for status and metrics.</summary>
    public ulong PeersGeneration
    {
        get => Volatile.Read(ref Layout->PeersGeneration);
        set => Volatile.Write(ref Layout->PeersGeneration, value);
    }

    public ulong Generation => ActivePolicy->Generation;

    /// <summary>Whether the config has been initialized with a salt.</summary>
    public bool IsBegun => Layout->Salt[1] != 0;

    private ConfigLayout* Layout => (ConfigLayout*)_memory.Pointer;

    private PolicyLayout* ActivePolicy => (Volatile.Read(ref Layout->Active) & 1) == 0 ? &Layout->Bank0 : &Layout->Bank1;

    /// <summary>
    /// Initializes the config. Call this once, before the first packet, because the salt must not change while senders have buckets.
    /// </summary>
    public void Begin(ulong salt, ulong factor, uint sourceBuckets)
    {
        Layout->Salt[0] = salt;
        Layout->SourceMask = sourceBuckets - 1;
        Layout->CreditShift = (ulong)CreditShift(PossibleCpus.Count);
        // The factor is odd so that the multiplication loses no bits. It is written last because it marks the config as initialized.
        Volatile.Write(ref Layout->Salt[1], factor | 1);
    }

    /// <summary>Replaces the policy atomically.</summary>
    /// <param name="wait">
    /// True to wait a few milliseconds until no packet reads the old copy (bank) of the policy, so that the next call can overwrite it.
    /// </param>
    public void SetPolicy(FilterPolicy policy, bool wait)
    {
        var next = (Volatile.Read(ref Layout->Active) & 1) ^ 1;
        var bank = next == 0 ? &Layout->Bank0 : &Layout->Bank1;
        *bank = PolicyWriter.Write(policy);
        Volatile.Write(ref Layout->Active, next);
        if (wait)
        {
            GracePeriod.Pass();
        }
    }

    public void SetSpared(IEnumerable<PoolId> pools) =>
        Volatile.Write(ref Layout->Spared, pools.Aggregate(0UL, (bits, pool) => bits | 1UL << pool.Index));

    /// <summary>
    /// Changes the rate limits of one pool in the active policy. Each limit is a single word, so its write is atomic without swapping the
    /// policy.
    /// </summary>
    public void ReplaceLimits(PoolId pool, RoleLimits limits) => PolicyWriter.WritePool(ref *ActivePolicy, pool, limits);

    public void Dispose() => _memory.Dispose();

    /// <summary>
    /// Returns the right shift that, applied to a burst size, gives the most tokens that one CPU may take in advance. All CPUs together
    /// then hold at most an eighth of the burst.
    /// </summary>
    internal static int CreditShift(int cpus) => 3 + BitOperations.Log2(BitOperations.RoundUpToPowerOf2((uint)cpus));
}
