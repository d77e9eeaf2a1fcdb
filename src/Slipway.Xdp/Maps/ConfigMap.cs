using System.Numerics;
using Slipway.Xdp.Failures;
using Slipway.Xdp.Interop;
using Slipway.Xdp.Layout;
using Slipway.Xdp.Limits;

namespace Slipway.Xdp.Maps;

/// <summary>The program's configuration in our memory: words that it reads while packets pass. Not for several threads at once.</summary>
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

    /// <summary>In kernel ticks, as <see cref="KernelTicks"/>; 0: an agent's silence changes nothing.</summary>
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

    /// <summary>One drop in this many goes to the ring; a power of two, or 0 for none.</summary>
    public ulong Sample
    {
        get => Volatile.Read(ref Layout->Sample);
        set => Volatile.Write(ref Layout->Sample, value);
    }

    /// <summary>SLW_LAST of the last packet, where the program was loaded to leave it.</summary>
    public ulong Last => Volatile.Read(ref Layout->Last);

    /// <summary>Counts the replacements of the peers, over all agents that used these maps; for people and metrics.</summary>
    public ulong PeersGeneration
    {
        get => Volatile.Read(ref Layout->PeersGeneration);
        set => Volatile.Write(ref Layout->PeersGeneration, value);
    }

    public ulong Generation => ActivePolicy->Generation;

    /// <summary>Whether somebody has set this configuration up: only then is the salt there.</summary>
    public bool IsBegun => Layout->Salt[1] != 0;

    private ConfigLayout* Layout => (ConfigLayout*)_memory.Pointer;

    private PolicyLayout* ActivePolicy => (Volatile.Read(ref Layout->Active) & 1) == 0 ? &Layout->Bank0 : &Layout->Bank1;

    /// <summary>Once, before the first packet: the salt must never change while sources have buckets.</summary>
    public void Begin(ulong salt, ulong factor, uint sourceBuckets)
    {
        Layout->Salt[0] = salt;
        Layout->SourceMask = sourceBuckets - 1;
        Layout->CreditShift = (ulong)CreditShift(PossibleCpus.Count);
        // Odd, so that the multiplication loses nothing; written last, since it says that all is there.
        Volatile.Write(ref Layout->Salt[1], factor | 1);
    }

    /// <summary>Swaps the policy whole.</summary>
    /// <param name="wait">Takes some milliseconds, so that the bank which was left is free for the next.</param>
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

    /// <summary>Changes one pool of the active policy. A limit is a single word, so this needs no second bank.</summary>
    /// <returns>The previous limit.</returns>
    public BucketLimit ReplaceTotal(PoolId pool, BucketLimit total)
    {
        ref var word = ref ActivePolicy->Limits[pool.Index * PolicyLayout.WordsOfGroup + PolicyLayout.WordOfTotal];
        var previous = new BucketLimit(Drain: (uint)word, Burst: (uint)(word >> 32));
        if (previous != total)
        {
            Volatile.Write(ref word, total.Packed);
        }

        return previous;
    }

    public void Dispose() => _memory.Dispose();

    /// <summary>Credits of all CPUs together are an eighth of a burst.</summary>
    internal static int CreditShift(int cpus) => 3 + BitOperations.Log2(BitOperations.RoundUpToPowerOf2((uint)cpus));
}
