namespace Slipway.FaultInjection.Simulation;

/// <summary>Calls of the Talos API that a cut connection leaves in doubt.</summary>
internal enum TalosCall
{
    Upgrade,
    Reboot,
    Rollback,
    Trial,
    Config,
}

/// <summary>The connection breaks around the next call of a kind.</summary>
/// <param name="Arrives">True when only the answer is lost.</param>
internal sealed record Cut(TalosCall Call, bool Arrives)
{
    public override string ToString() => $"the next {Call} call is cut {(Arrives ? "after" : "before")} it arrives";
}
