namespace Slipway.Core.Ports;

/// <summary>A Talos Image Factory, which builds installer images from registered schematics.</summary>
/// <remarks>A cancelled call should throw <see cref="OperationCanceledException"/>, and not report an interruption itself.</remarks>
public interface IImageFactory
{
    /// <summary>Registers a schematic with the factory. Safe to repeat.</summary>
    /// <param name="host">The factory's host, with an optional port and without a scheme.</param>
    /// <returns>The ID that the factory assigns to the schematic.</returns>
    /// <exception cref="Core.Failures.SlipwayException">Unreachable or TimedOut; Rejected with the factory's message.</exception>
    Task<string> RegisterAsync(string host, string schematic, CancellationToken cancellationToken);
}
