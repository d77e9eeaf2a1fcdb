using System.Globalization;
using Slipway.Core.Evidence.Answers;

namespace Slipway.Core.Evidence.Criteria;

/// <summary>
/// Whether the policies hold for the node itself. A ready agent, and a policy that its operator calls valid, come up to 15 seconds
/// earlier: until then the old rules hold, and after a reboot none.
/// </summary>
internal static class HostPolicyJudge
{
    private const string Wait = "wait a minute and repeat; if it stays, 'kubectl -n kube-system logs ds/cilium -c cilium-agent' shows why";

    private const string Unselected =
        "wait a minute and repeat; if it stays, no policy selects the node: check its labels with 'kubectl get nodes --show-labels'";

    /// <param name="audit">True when violations shall only be counted.</param>
    /// <param name="wanted">Names of policies that the agent's rules have to come from.</param>
    public static Verdict Judge(IReadOnlyList<EndpointPolicy> endpoints, bool audit, IReadOnlyList<string> wanted)
    {
        if (endpoints.FirstOrDefault(endpoint => endpoint.IsHost) is not { } host)
        {
            return Verdict.Fail("the agent knows no endpoint of the node itself", "set hostFirewall.enabled to true in cilium.values");
        }

        var newest = host.Revision > host.WantedRevision ? host.Revision : host.WantedRevision;
        var value = string.Create(
            CultureInfo.InvariantCulture,
            $"policy-enabled: {host.Enabled ?? "not reported"}, revision {host.Revision} of {newest}, {host.State}"
        );
        var missing = host.Policies.Count > 0 ? wanted.Except(host.Policies).ToList() : [];
        return !host.IsSettled ? Verdict.Fail(value, Wait)
            : !host.JudgesIngress ? Verdict.Fail(value, Unselected)
            : missing.Count > 0 ? Verdict.Fail($"{value}; without {string.Join(", ", missing)}", "run 'slipway up'")
            : host.IsAudit && !audit
                ? Verdict.Fail(
                    $"{value}: violations are counted, not dropped; audit mode lasts until 'slipway policy enforce'",
                    "run 'slipway policy enforce'"
                )
            : !host.IsAudit && audit ? Verdict.Fail($"{value}: violations are dropped, the spec asks for audit mode", "run 'slipway up'")
            : Verdict.Pass(audit ? $"{value}: violations are counted, not dropped" : value) with
            {
                Details = [.. host.Policies.Order(StringComparer.Ordinal).Select(name => $"policy {name}")],
            };
    }
}
