using Slipway.Core.Failover.Effects;
using Slipway.Core.Spec;

namespace Slipway.Cli.Serving;

/// <summary>Powers off a machine with the operator's fencing script.</summary>
/// <param name="program">A full path, so that no directory is searched.</param>
internal sealed class FenceCommand(string program, TimeSpan timeout, TimeProvider time) : IPowerFence
{
    private readonly NodeProgram _program = new(program, "the fence command", timeout, time);

    public Task<string?> CutPowerAsync(NodeSpec node, CancellationToken cancellationToken) =>
        _program.RunAsync(node, new Dictionary<string, string>(), cancellationToken);
}
