namespace Slipway.Rehearsal.Kubernetes.Containers;

/// <summary>The failure modes of a real validator client that can be simulated.</summary>
[Flags]
internal enum ClientFaults
{
    None = 0,

    /// <summary>The client is replaying its ledger: its RPC responds, but it casts no votes and rejects set-identity.</summary>
    Starting = 1,

    /// <summary>The client neither responds nor votes.</summary>
    Frozen = 2,

    /// <summary>Each set-identity hangs.</summary>
    SlowAdmin = 4,

    /// <summary>A set-identity with the staked key hangs.</summary>
    LateTake = 8,

    /// <summary>The client casts no votes.</summary>
    Mute = 16,

    /// <summary>
    /// The client lacks a block that the staked identity produced on another node. Its replay stalls until it switches to an unstaked
    /// identity, but it keeps voting.
    /// </summary>
    LacksOwnBlock = 32,

    WrongKey = 64,

    DiskFull = 128,

    /// <summary>set-identity reports success but changes nothing.</summary>
    IgnoresCalls = 256,

    /// <summary>The vote history keeps changing after the client has given up the staked identity.</summary>
    KeepsVoting = 512,

    /// <summary>The client has no unstaked key and cannot generate one.</summary>
    NoKeygen = 1024,

    /// <summary>An earlier step of an identity switch hangs while holding the lock on the ledger folder.</summary>
    Locked = 2048,
}
