using Slipway.Core.Policies.Simulation;

namespace Slipway.Core.Evidence;

/// <summary>Finds a DNS name that the spec's policies deny to Jupiter's pods, for testing those policies.</summary>
internal static class ForbiddenName
{
    /// <summary>Permanently registered names under different top-level domains, because a spec may allow all of <c>*.com</c>.</summary>
    private static readonly string[] s_names = ["example.com", "example.org", "example.net", "www.iana.org"];

    /// <returns>A denied name; null if the policies allow all candidates.</returns>
    public static string? Find(DesiredState desired)
    {
        var policies = new PolicySimulation(desired.Policies);
        var jupiter = NetworkEnd.Pod(desired.Spec.Policies.JupiterNamespace, desired.Spec.Policies.JupiterLabels);
        return s_names.FirstOrDefault(name => policies.Judge(jupiter, NetworkEnd.Outside(name), 443).Outcome == PolicyOutcome.Dropped);
    }
}
