using Slipway.Core.Policies.Simulation;

namespace Slipway.Core.Evidence;

/// <summary>A DNS name that the spec's policies refuse to Jupiter's pods, to try whether they do.</summary>
internal static class ForbiddenName
{
    /// <summary>Names that exist as long as DNS does, with different ends: somebody may allow all of <c>*.com</c>.</summary>
    private static readonly string[] s_names = ["example.com", "example.org", "example.net", "www.iana.org"];

    /// <returns>Null when the policies allow all of them.</returns>
    public static string? Find(DesiredState desired)
    {
        var policies = new PolicySimulation(desired.Policies);
        var jupiter = NetworkEnd.Pod(desired.Spec.Policies.JupiterNamespace, desired.Spec.Policies.JupiterLabels);
        return s_names.FirstOrDefault(name => policies.Judge(jupiter, NetworkEnd.Outside(name), 443).Outcome == PolicyOutcome.Dropped);
    }
}
