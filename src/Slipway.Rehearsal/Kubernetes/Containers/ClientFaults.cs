namespace Slipway.Rehearsal.Kubernetes.Containers;

/// <summary>A real client fails in these ways.</summary>
[Flags]
internal enum ClientFaults
{
    None = 0,

    /// <summary>It replays its ledger: its RPC answers, but it casts no votes and refuses set-identity.</summary>
    Starting = 1,

    /// <summary>It neither answers nor votes.</summary>
    Frozen = 2,

    /// <summary>Each set-identity hangs.</summary>
    SlowAdmin = 4,

    /// <summary>A set-identity with the staked key hangs.</summary>
    LateTake = 8,

    /// <summary>It casts no votes.</summary>
    Mute = 16,

    /// <summary>Its replay stands until it lets go of the identity. It goes on voting.</summary>
    LacksOwnBlock = 32,

    WrongKey = 64,

    DiskFull = 128,

    /// <summary>Its set-identity reports success, and changes nothing.</summary>
    IgnoresCalls = 256,

    /// <summary>Its vote history still changes after it has let go.</summary>
    KeepsVoting = 512,

    /// <summary>It has no unstaked key, and cannot make one.</summary>
    NoKeygen = 1024,

    /// <summary>An earlier step hangs with the lock of the ledger's folder.</summary>
    Locked = 2048,
}
