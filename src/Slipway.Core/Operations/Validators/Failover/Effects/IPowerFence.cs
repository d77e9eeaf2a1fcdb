namespace Slipway.Core.Failover.Effects;

/// <summary>
/// A fence cuts the power of a machine that does not answer. The operator gives it to the daemon; a spec never names one.
/// </summary>
internal interface IPowerFence
{
    /// <summary>This call has a deadline of its own, and an answer after it is a failure.</summary>
    /// <returns>Null when the machine is off for certain; else why it may still run.</returns>
    Task<string?> CutPowerAsync(NodeSpec node, CancellationToken cancellationToken);
}
