using Slipway.Rehearsal.Kubernetes.Containers;

namespace Slipway.FaultInjection.Simulation;

/// <summary>These troubles befall one process of a validator, and end with it.</summary>
internal enum Trouble
{
    None,

    /// <summary>The replay of its ledger does not end.</summary>
    LongStart,

    /// <summary>It answers nothing, casts no votes, and does not end when it is asked to.</summary>
    Frozen,

    /// <summary>It gets no more shreds, so its own ledger looks caught up.</summary>
    Stalled,

    /// <summary>Its replay stands until it lets go of the identity, and it goes on voting to skip.</summary>
    Stands,

    /// <summary>It takes the identity, and casts no votes.</summary>
    Mute,

    /// <summary>Its next set-identity is carried out long after the caller has given up.</summary>
    LateTake,
}

/// <summary>One process of a pair's validator goes through the stages of a real client's start, and then follows the cluster.</summary>
/// <param name="uid">That of its pod.</param>
internal sealed class PairClient(Machine machine, SteppedClock clock, VotingContainer container, string uid)
{
    /// <summary>Its RPC answers after so many seconds; it then replays its ledger.</summary>
    private const int Listens = 10;

    /// <summary>It accepts set-identity after so many seconds. At first it gets only old shreds, and so looks caught up.</summary>
    private const int Runs = 20;

    private const int SeesTheCluster = 28;

    private const int CatchesUp = 40;

    private readonly long _snapshot = Chain.SlotAt(clock.Elapsed) - 100;

    /// <summary>The client changes by itself at these seconds after its start.</summary>
    public static IReadOnlyList<int> Stages { get; } = [Runs, CatchesUp];

    public Machine Machine => machine;

    public string Node => container.Node;

    public string Uid => uid;

    public TimeSpan Started { get; } = clock.Elapsed;

    public Trouble Trouble { get; set; }

    public long Replayed { get; private set; }

    public long Received { get; private set; }

    public VotingContainer Container => container;

    public ClientFaults Faults =>
        Trouble switch
        {
            Trouble.Frozen => ClientFaults.Frozen,
            _ when IsStarting => ClientFaults.Starting,
            Trouble.Stalled or Trouble.Mute => ClientFaults.Mute,
            Trouble.LateTake => ClientFaults.LateTake,
            _ => ClientFaults.None,
        };

    public bool Answers => Age >= Listens && Trouble != Trouble.Frozen;

    public bool IsStarting => Age < Runs || Trouble == Trouble.LongStart;

    public bool KeepsUp => Trouble != Trouble.Frozen && Replayed == Chain.SlotAt(clock.Elapsed);

    /// <summary>Tells whether it votes while it has the identity. One that is behind does: it votes to skip the newest slots.</summary>
    public bool CastsVotes => Faults is ClientFaults.None or ClientFaults.LateTake;

    private double Age => (clock.Elapsed - Started).TotalSeconds;

    /// <param name="missing">The slot of a block that it cannot get; null for none.</param>
    public void Replay(long? missing)
    {
        var now = Chain.SlotAt(clock.Elapsed);
        (Replayed, Received) = Age switch
        {
            _ when Trouble is Trouble.Frozen or Trouble.Stalled => (Replayed, Received),
            _ when Trouble == Trouble.Stands => (Replayed, now),
            _ when IsStarting => (_snapshot, 0),
            < SeesTheCluster => (_snapshot + Math.Min(16, (long)((Age - Runs) * Chain.SlotsPerSecond)), _snapshot + 16),
            < CatchesUp => (now - 100, now),
            _ => (now, now),
        };
        Replayed = Math.Min(Replayed, missing - 1 ?? now);
    }
}
