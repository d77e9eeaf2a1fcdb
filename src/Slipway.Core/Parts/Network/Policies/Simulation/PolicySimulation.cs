using System.ComponentModel;
using System.Net.Sockets;
using System.Text.Json;
using System.Text.Json.Nodes;

namespace Slipway.Core.Policies.Simulation;

/// <summary>
/// Answers who can reach what under a set of Cilium policies, Slipway's and anybody's, before they are applied. It judges new connections
/// by their addresses, labels and ports, as Cilium does with the host firewall on. Rules on HTTP are not looked into.
/// </summary>
/// <remarks>
/// Sources: pkg/policy (rule.go, distillery.go) and pkg/k8s/apis/cilium.io/utils of Cilium, and traffic measured on real agents.
/// </remarks>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class PolicySimulation
{
    private readonly List<(ManifestId Id, JsonObject Spec)> _policies;
    private readonly bool _audit;
    private readonly PolicyMode _mode;

    /// <param name="policies">
    /// Whole objects, as they are applied or as the API returns them, with the groups of address ranges that they refer to; other kinds are
    /// left out.
    /// </param>
    /// <param name="audit">Whether Cilium only reports what it would drop.</param>
    /// <param name="mode">Null for what Cilium does without values of the user's own.</param>
    public PolicySimulation(IEnumerable<Manifest> policies, bool audit = false, PolicyMode? mode = null)
    {
        _audit = audit;
        _mode = mode ?? new PolicyMode();
        var objects = policies.ToList();
        var groups = objects.Where(group => group.Id.Kind == CidrGroups.Kind).ToLookup(group => group.Id.Name);
        _policies =
        [
            .. objects
                .Where(policy => PolicySet.IsPolicy(policy.Id))
                .SelectMany(policy => PolicyRules.Specs(policy.Content).Select(spec => (policy.Id, CidrGroups.Resolve(spec.Spec, groups)))),
        ];
    }

    /// <summary>Talos' firewall on the nodes; null when Cilium's policies are judged alone.</summary>
    internal FirewallSimulation? Firewalls { get; init; }

    /// <summary>Null when only connections to an end's own sockets are judged.</summary>
    internal ForwardedPorts? Forwarded { get; init; }

    /// <summary>The address family that the host firewall drops before any policy; null when policies are judged alone.</summary>
    internal AddressFamily? DroppedFamily { get; init; }

    public PolicyVerdict Judge(NetworkEnd source, NetworkEnd destination, int port, Transport transport = Transport.Tcp)
    {
        if (DroppedFamily is { } family && (IsCut(source, destination, family) || IsCut(destination, source, family)))
        {
            return new PolicyVerdict(PolicyOutcome.Dropped, "the host firewall drops a family that the pods lack, in audit mode too");
        }

        var verdict = JudgeSocket(source, destination, port, transport);
        return Forwarded?.Correct(verdict, destination, port, transport) ?? verdict;
    }

    /// <summary>Whether Cilium's DNS proxy lets a pod look up a name. It refuses names in audit mode, too.</summary>
    public bool AllowsLookup(NetworkEnd pod, string name)
    {
        var rules = _policies
            .Where(policy => Selects(policy.Id, policy.Spec, pod))
            .SelectMany(policy => PolicyRules.Names(policy.Spec))
            .ToList();
        return rules.Count == 0 || rules.Exists(names => names.Any(rule => PeerMatch.MatchesName(rule as JsonObject, name) == true));
    }

    /// <summary>The same text for ends that the same policies select.</summary>
    internal string SelectionOf(NetworkEnd end) =>
        string.Join(',', _policies.Index().Where(policy => Selects(policy.Item.Id, policy.Item.Spec, end)).Select(policy => policy.Index));

    private static bool IsCut(NetworkEnd node, NetworkEnd peer, AddressFamily family) =>
        node.Kind == EndKind.Node && node.On != peer.On && (peer.Address ?? node.UnlistedAddress)?.AddressFamily == family;

    private PolicyVerdict JudgeSocket(NetworkEnd source, NetworkEnd destination, int port, Transport transport)
    {
        if (source.Kind == EndKind.Node && destination.Kind == EndKind.Node && source.On == destination.On)
        {
            return new PolicyVerdict(PolicyOutcome.Allowed, "stays inside the node");
        }

        var sides = new[]
        {
            Judge(source, destination, ingress: false, port, transport),
            Judge(destination, source, ingress: true, port, transport),
        };
        var verdict = sides.FirstOrDefault(side => side.Outcome == PolicyOutcome.Dropped)
            ?? sides.FirstOrDefault(side => side.Outcome == PolicyOutcome.Unknown)
            ?? sides.LastOrDefault(side => side.Policy is not null)
            ?? sides[1];
        if (_audit && verdict.Outcome == PolicyOutcome.Dropped)
        {
            verdict = verdict with { Outcome = PolicyOutcome.Audited };
        }

        return (verdict.Outcome, Firewalls?.FindObstacle(source, destination, port, transport)) switch
        {
            (PolicyOutcome.Dropped, { Outcome: PolicyOutcome.Dropped }) => verdict with
            {
                Reason = $"{verdict.Reason}; Talos' firewall drops it too",
            },
            (not PolicyOutcome.Dropped, { } obstacle) => obstacle,
            _ => verdict,
        };
    }

    /// <summary>One direction: what the policies that select <paramref name="subject"/> say about the other end.</summary>
    private PolicyVerdict Judge(NetworkEnd subject, NetworkEnd peer, bool ingress, int port, Transport transport)
    {
        var (allow, deny) = ingress ? ("ingress", "ingressDeny") : ("egress", "egressDeny");
        if (_mode.ClosesNothing)
        {
            return new PolicyVerdict(PolicyOutcome.Allowed, "policyEnforcementMode is never: no policy is enforced");
        }

        peer = _mode.See(peer, subject);
        var selecting = _policies.Where(policy => Selects(policy.Id, policy.Spec, subject)).ToList();
        if (Decide(deny) is { } denied)
        {
            return denied.Certain
                ? new PolicyVerdict(PolicyOutcome.Dropped, $"{allow} denied by {denied.Name}", denied.Name)
                : new PolicyVerdict(PolicyOutcome.Unknown, $"{allow} may be denied by {denied.Name}", denied.Name);
        }

        var allowed = Decide(allow);
        if (allowed is (var name, true))
        {
            return new PolicyVerdict(PolicyOutcome.Allowed, $"{allow} allowed by {name}", name);
        }

        // Kubelet must reach the pods of its node: Cilium allows that without a rule.
        var isOwnNode = ingress && peer.Kind == EndKind.Node && peer.On == subject.On;
        var closing = selecting.Where(policy => ClosesByDefault(policy.Spec, allow, deny)).Select(policy => policy.Id.Name).ToList();
        var closesAll = _mode.ClosesAll && subject.Kind != EndKind.Outside;
        return isOwnNode || (closing.Count == 0 && !closesAll) ? new PolicyVerdict(PolicyOutcome.Allowed, $"no policy restricts {allow}")
            : allowed is { } perhaps ? new PolicyVerdict(PolicyOutcome.Unknown, $"{allow} may be allowed by {perhaps.Name}", perhaps.Name)
            : closing.Count == 0
                ? new PolicyVerdict(PolicyOutcome.Dropped, $"{allow} allowed by no policy, and policyEnforcementMode is always")
            : new PolicyVerdict(
                PolicyOutcome.Dropped,
                $"{allow} not allowed by {string.Join(", ", closing.Distinct().Take(3))}",
                closing.Distinct().Count() == 1 ? closing[0] : null
            );

        // The first policy with a rule that means this connection, else the first with one that may.
        (string Name, bool Certain)? Decide(string section)
        {
            (string, bool)? perhaps = null;
            foreach (var (id, spec) in selecting)
            {
                foreach (var (rule, _) in PolicyRules.Items(spec[section]))
                {
                    var peers = PeerMatch.Matches(rule, id.Namespace, ingress, subject, peer);
                    var ports = PortMatch.Matches(rule, port, transport, areNamesKnown: !ingress || subject.Kind != EndKind.Node);
                    if (peers == true && ports == true)
                    {
                        return (id.Name, true);
                    }

                    perhaps ??= peers != false && ports != false ? (id.Name, false) : null;
                }
            }

            return perhaps;
        }
    }

    private static bool Selects(ManifestId id, JsonObject spec, NetworkEnd end) =>
        end.Kind switch
        {
            EndKind.Outside => false,
            EndKind.Node => spec["nodeSelector"] is JsonObject nodes && LabelMatch.SelectsSubject(nodes, "", end),
            _ => spec["endpointSelector"] is JsonObject pods && LabelMatch.SelectsSubject(pods, id.Namespace, end),
        };

    /// <summary>A policy with rules for a direction closes it for all that the rules do not name, unless it says otherwise.</summary>
    private static bool ClosesByDefault(JsonObject spec, string allow, string deny) =>
        (spec[allow] is JsonArray { Count: > 0 } || spec[deny] is JsonArray { Count: > 0 })
        && (spec["enableDefaultDeny"] as JsonObject)?[allow]?.GetValueKind() != JsonValueKind.False;
}
