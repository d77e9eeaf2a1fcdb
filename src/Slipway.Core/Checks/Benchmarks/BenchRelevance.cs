namespace Slipway.Core.Benchmarks;

/// <summary>Decides whether a stored measurement still applies to the validators' current network.</summary>
internal static class BenchRelevance
{
    /// <summary>Maximum age of a measurement, because Slipway cannot detect changes to switches and cables.</summary>
    private const int MaxDays = 30;

    /// <summary>
    /// Chooses the newest run between two different nodes of the spec, at least one of them a validator node; or else the newest run.
    /// </summary>
    /// <param name="runs">Oldest first.</param>
    public static NetworkBenchReport? Choose(ClusterSpec spec, IReadOnlyList<NetworkBenchReport> runs) =>
        runs.OrderBy(run => FindWrongNodes(spec, run) is null).LastOrDefault();

    /// <summary>Returns why a run does not apply to the current network; null if it applies.</summary>
    /// <param name="network">The current checksum of the run's network.</param>
    public static string? FindFlaw(ClusterSpec spec, NetworkBenchReport run, string? network, DateTimeOffset now) =>
        FindWrongNodes(spec, run)
        ?? run switch
        {
            _ when (now - run.Time).TotalDays > MaxDays => $"it is more than {MaxDays} days old",
            { Network: null } => "it does not record which network it measured",
            _ when network is null => "the present settings of its nodes could not be read",
            _ when network != run.Network => "Cilium, the policies or one of its nodes has changed since",
            _ => null,
        };

    private static string? FindWrongNodes(ClusterSpec spec, NetworkBenchReport run) =>
        spec.Nodes.Where(node => node.Name == run.From || node.Name == run.To).ToList() switch
        {
            _ when run.From == run.To => "it stayed inside one node, and passed no NIC",
            { Count: < 2 } => "one of its nodes is not in the spec",
            var nodes when !nodes.Exists(ValidatorNodes.Contains) => "neither of its nodes is a validator's",
            _ => null,
        };
}
