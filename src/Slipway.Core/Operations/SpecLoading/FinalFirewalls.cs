using Slipway.Core.Cilium;
using Slipway.Core.Configs.Rendering;
using Slipway.Core.Policies.Simulation;

namespace Slipway.Core.Preparing;

/// <summary>Computes each node's firewall as it will be once policies are enforced, with all patches applied. Needs no secrets.</summary>
internal static class FinalFirewalls
{
    /// <param name="spec">A spec with the nodes' final networks.</param>
    /// <param name="findings">Receives an error for each closed port that the cluster needs, and warnings about the firewalls.</param>
    public static FirewallSimulation Read(ClusterSpec spec, SpecFolder folder, List<Diagnostic> findings)
    {
        spec = spec with { Policies = spec.Policies with { Audit = false } };
        var ofFiles = new List<Diagnostic>();
        var requests = new DesiredStateBuilder(spec, folder).Requests(folder.ReadBaseConfigs(spec, ofFiles), ofFiles);
        var lacksFile = ofFiles.Exists(finding => finding.Severity == Severity.Error);
        var networks = new FinalNetworks();
        var values = CiliumValues.For(spec);
        return new FirewallSimulation(
            spec,
            requests.ToDictionary(
                request => request.Node.Name,
                request => lacksFile ? null : networks.ReadFirewall(request with { CiliumValues = values }, findings)
            )
        );
    }
}
