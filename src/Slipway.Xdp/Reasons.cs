namespace Slipway.Xdp;

/// <summary>Properties of each <see cref="Reason"/>.</summary>
public static class Reasons
{
    /// <summary>The first reason that drops a packet; lower reasons pass it (SLW_REASON_DROPS).</summary>
    private const int Drops = 10;

    /// <summary>The first reason that depends on data from the agent (SLW_REASON_LEARNT).</summary>
    private const int Learnt = 22;

    /// <summary>The first reason that quarantines a packet (SLW_REASON_QUARANTINES).</summary>
    private const int Quarantines = 38;

    /// <summary>Whether the program drops a packet for this reason in enforce mode.</summary>
    public static bool IsDrop(this Reason reason) => (int)reason is >= Drops and < Quarantines;

    /// <summary>Whether the packet goes to another CPU.</summary>
    public static bool IsQuarantine(this Reason reason) => (int)reason >= Quarantines;

    /// <summary>Whether drops for this reason are suspended when the agent's heartbeat expires.</summary>
    public static bool IsLearnt(this Reason reason) => (int)reason is >= Learnt and < Quarantines;
}
