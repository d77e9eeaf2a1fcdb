namespace Slipway.Core.Ports;

/// <summary>Makes installer images of schematics that it was told.</summary>
/// <remarks>A cancelled call should throw <see cref="OperationCanceledException"/>, and not report an interruption itself.</remarks>
public interface IImageFactory
{
    /// <summary>Tells it a schematic; may be repeated.</summary>
    /// <param name="host">With a port or not; without a scheme.</param>
    /// <returns>The id that it gives the schematic.</returns>
    /// <exception cref="Core.Failures.SlipwayException">Unreachable or TimedOut; Rejected with the factory's message.</exception>
    Task<string> RegisterAsync(string host, string schematic, CancellationToken cancellationToken);
}
