namespace Slipway.Core.Benchmarks;

/// <summary>Decides whether a stored measurement says anything about the network that validators have now.</summary>
internal static class BenchRelevance
{
    /// <summary>Switches and cables change where Slipway cannot see it.</summary>
    private const int MaxDays = 30;

    /// <summary>Chooses the newest run between the right nodes, or else the newest of all.</summary>
    /// <param name="runs">Oldest first.</param>
    public static NetworkBenchReport? Choose(ClusterSpec spec, IReadOnlyList<NetworkBenchReport> runs) =>
        runs.OrderBy(run => FindWrongNodes(spec, run) is null).LastOrDefault();

    /// <summary>Says why a run proves nothing; null when it counts.</summary>
    /// <param name="network">The checksum that its network has now.</param>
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
