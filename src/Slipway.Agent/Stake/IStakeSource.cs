namespace Slipway.Agent.Stake;

internal interface IStakeSource
{
    /// <exception cref="StakeException">The stake could not be read. The message explains why.</exception>
    Task<StakeTable> ReadAsync(CancellationToken cancellationToken);
}

/// <summary>The stake could not be read. The last valid table stays in use.</summary>
internal sealed class StakeException(string message) : Exception(message)
{
    /// <summary>
    /// True if the local validator is not running. This is not a fault, but the validator may restart with different ports.
    /// </summary>
    public bool ValidatorIsDown { get; init; }

    /// <summary>True if the RPC answered with an error, as it does for a method that it does not offer.</summary>
    public bool IsRefusal { get; init; }
}
