namespace Slipway.Core.Spec;

/// <summary>A validator's CPU requirements (docs.anza.xyz/operations/requirements).</summary>
internal static class ValidatorHardware
{
    public const int MinThreads = 24;

    /// <summary>The flags as /proc/cpuinfo names them.</summary>
    public static IReadOnlyList<string> CpuFlags { get; } = ["sha_ni", "avx2"];

    public static string SuggestMoreThreads(NodeSpec node) =>
        node.Layout?.Cpus switch
        {
            { ForOtherPods: > 0 } => "lower cpus.forOtherPods of the profile, or add CPUs to cpus.workload",
            { NumaNode: not null } => "add CPUs to cpus.workload of the profile; for CPUs of several NUMA nodes, also remove cpus.numaNode",
            _ => "add CPUs to cpus.workload of the profile",
        };
}
