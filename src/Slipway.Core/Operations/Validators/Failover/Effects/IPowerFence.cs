namespace Slipway.Core.Failover.Effects;

/// <summary>Powers off an unresponsive machine. The operator configures the fence command on the daemon; a spec can never set it.</summary>
internal interface IPowerFence
{
    /// <summary>Powers the machine off. The call has its own timeout, and a later response counts as a failure.</summary>
    /// <returns>Null if the machine is certainly off; otherwise why it may still be running.</returns>
    Task<string?> CutPowerAsync(NodeSpec node, CancellationToken cancellationToken);
}
