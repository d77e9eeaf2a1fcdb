using System.Globalization;
using Slipway.Core.Evidence.Answers;

namespace Slipway.Core.Evidence.Criteria;

/// <summary>
/// Checks that network policies apply to the host endpoint. This can take up to 15 seconds after the agent is ready and the policy is
/// reported as valid. Until then the previous rules apply, or none after a reboot.
/// </summary>
internal static class HostPolicyJudge
{
    private const string Wait = "wait a minute and repeat; if it stays, 'kubectl -n kube-system logs ds/cilium -c cilium-agent' shows why";

    private const string Unselected =
        "run 'slipway up'; if it stays, no policy selects the node: check its labels with 'kubectl get nodes --show-labels'";

    /// <param name="audit">True if audit mode is expected.</param>
    /// <param name="wanted">The names of the policies that the agent must have loaded.</param>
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
        if (!host.IsSettled)
        {
            return Verdict.Fail(value, Wait);
        }

        if (!host.JudgesIngress)
        {
            return Verdict.Fail(value, Unselected);
        }

        // An empty list means that the agent does not report policy names.
        var missing = host.Policies.Count > 0 ? wanted.Except(host.Policies).ToList() : [];
        if (missing.Count > 0)
        {
            return Verdict.Fail($"{value}; without {string.Join(", ", missing)}", "run 'slipway up'");
        }

        if (host.IsAudit && !audit)
        {
            return Verdict.Fail(
                $"{value}: violations are counted, not dropped; audit mode lasts until 'slipway policy enforce'",
                "run 'slipway policy enforce'"
            );
        }

        if (!host.IsAudit && audit)
        {
            return Verdict.Fail($"{value}: violations are dropped, the spec asks for audit mode", "run 'slipway up'");
        }

        return Verdict.Pass(audit ? $"{value}: violations are counted, not dropped" : value) with
        {
            Details = [.. host.Policies.Order(StringComparer.Ordinal).Select(name => $"policy {name}")],
        };
    }
}
