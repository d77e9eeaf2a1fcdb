namespace Slipway.Core.Spec;

/// <summary>
/// Calculates how many workload CPUs a validator's pod gets exclusively. The kubelet reserves the housekeeping and network CPUs, so the
/// scheduler counts all requests on the node, including those of Cilium and CoreDNS, against the workload CPUs. A pod that requests all
/// workload CPUs stays Pending.
/// </summary>
internal static class ValidatorCpus
{
    /// <summary>
    /// The assumed number of CPUs per core. The spec does not say whether a core has one CPU or two, but an even count means whole cores in
    /// both cases.
    /// </summary>
    private const int Core = 2;

    /// <summary>
    /// Returns the validator's CPU count, which leaves one core to other pods, or one CPU on a very small machine. Returns 0 if nothing is
    /// left.
    /// </summary>
    /// <param name="wholeCores">True if the kubelet rejects a pod that requests half a core (full-pcpus-only).</param>
    /// <param name="forOtherPods">CPUs to leave in addition to that core.</param>
    public static int Count(CpuSet workload, bool wholeCores, int forOtherPods = 0)
    {
        var rest = workload.Count - forOtherPods;
        var count = Math.Max(0, rest - (rest >= 2 * Core ? Core : 1));
        return wholeCores ? count - (count % Core) : count;
    }

    /// <summary>Returns the minimum number of workload CPUs at which a validator gets exclusive CPUs.</summary>
    public static int LeastWorkload(bool wholeCores) => wholeCores ? 2 * Core : 2;
}
