namespace Slipway.Core.Ports;

/// <summary>A check that the operator supplies. It must pass before a rollout takes a node down.</summary>
internal interface IRolloutCheck
{
    /// <summary>How long the check may keep failing before the run stops.</summary>
    TimeSpan Timeout { get; }

    /// <summary>Runs the check once.</summary>
    /// <param name="node">The node that goes down next.</param>
    /// <param name="variables">Additional environment variables.</param>
    /// <returns>Why the check failed; null if it passed.</returns>
    Task<string?> RunAsync(NodeSpec node, IReadOnlyDictionary<string, string> variables, CancellationToken cancellationToken);
}
