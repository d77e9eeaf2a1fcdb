using System.ComponentModel;
using System.Net.Sockets;
using System.Text.Json;
using System.Text.Json.Nodes;

namespace Slipway.Core.Policies.Simulation;

/// <summary>
/// Predicts reachability under any set of Cilium policies before they are applied. It evaluates new connections by address, labels and
/// port, as Cilium does with the host firewall enabled. HTTP rules are ignored.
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
    /// Complete policy objects, as applied or as returned by the API, and the CIDR groups that they refer to. Other kinds are ignored.
    /// </param>
    /// <param name="audit">Whether Cilium only reports what it would drop.</param>
    /// <param name="mode">Null for Cilium's default mode.</param>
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

    /// <summary>Talos' firewall on the nodes; null when Cilium's policies are evaluated alone.</summary>
    internal FirewallSimulation? Firewalls { get; init; }

    /// <summary>The ports that are forwarded to pods; null if the simulation ignores forwarding.</summary>
    internal ForwardedPorts? Forwarded { get; init; }

    /// <summary>The address family that the host firewall drops before any policy; null when policies are evaluated alone.</summary>
    internal AddressFamily? DroppedFamily { get; init; }

    /// <summary>The state of the running Cilium agents; null if all policies are evaluated in one mode.</summary>
    internal LiveAgents? Agents { get; init; }

    /// <summary>The XDP filters on the nodes; null if the simulation ignores them.</summary>
    internal IPacketFilters? Filters { get; init; }

    public PolicyVerdict Judge(NetworkEnd source, NetworkEnd destination, int port, Transport transport = Transport.Tcp)
    {
        if (
            DroppedFamily is { } family
            && (IsHostTrafficOfFamily(source, destination, family) || IsHostTrafficOfFamily(destination, source, family))
        )
        {
            return new PolicyVerdict(PolicyOutcome.Dropped, "the host firewall drops a family that the pods lack, in audit mode too");
        }

        var verdict = JudgeSocket(source, destination, port, transport);
        verdict = Forwarded?.Correct(verdict, destination, port, transport) ?? verdict;
        return Filters?.Correct(verdict, source, destination, port, transport) ?? verdict;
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

    /// <summary>Returns a key that is equal for endpoints that the same policies select, in the same mode.</summary>
    internal string SelectionOf(NetworkEnd end) =>
        string.Join(',', _policies.Index().Where(policy => Selects(policy.Item.Id, policy.Item.Spec, end)).Select(policy => policy.Index))
        + (Audits(end) ? " audit" : "")
        + (Identify(end) is null ? " unmanaged" : "");

    private bool Audits(NetworkEnd end) => _audit || Agents?.Audits(end) == true;

    private NetworkEnd? Identify(NetworkEnd end) => Agents is null ? end : Agents.Identify(end);

    private bool IsHostTrafficOfFamily(NetworkEnd node, NetworkEnd peer, AddressFamily family) =>
        node.Kind == EndKind.Node
        && node.On != peer.On
        && Identify(node) is not null
        && (peer.Address ?? node.UnlistedAddress)?.AddressFamily == family;

    private PolicyVerdict JudgeSocket(NetworkEnd source, NetworkEnd destination, int port, Transport transport)
    {
        if (source.Kind == EndKind.Node && destination.Kind == EndKind.Node && source.On == destination.On)
        {
            return new PolicyVerdict(PolicyOutcome.Allowed, "stays inside the node");
        }

        var sides = new[]
        {
            JudgeSide(new(source, destination, IsIngress: false, port, transport)),
            JudgeSide(new(destination, source, IsIngress: true, port, transport)),
        };
        var verdict = sides.FirstOrDefault(side => side.Outcome == PolicyOutcome.Dropped)
            ?? sides.FirstOrDefault(side => side.Outcome == PolicyOutcome.Unknown)
            ?? sides.FirstOrDefault(side => side.Outcome == PolicyOutcome.Audited)
            ?? sides.LastOrDefault(side => side.Policy is not null)
            ?? sides[1];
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

    /// <summary>Evaluates one end of a connection in the mode of that end's Cilium agent.</summary>
    private PolicyVerdict JudgeSide(Side side)
    {
        if (Agents?.Gap is { } gap && side.Subject.Kind != EndKind.Outside)
        {
            return new PolicyVerdict(PolicyOutcome.Unknown, $"the network policies are unknown: {gap}");
        }

        if (Identify(side.Subject) is null)
        {
            return new PolicyVerdict(PolicyOutcome.Allowed, "Cilium's host firewall does not run on the node");
        }

        var verdict = EvaluateSide(side);
        // An agent in audit mode forwards the packet, whichever way an uncertain rule decides.
        var isRefused = verdict.Outcome == PolicyOutcome.Dropped || (verdict.Outcome == PolicyOutcome.Unknown && Agents is not null);
        return isRefused && Audits(side.Subject) ? verdict with { Outcome = PolicyOutcome.Audited } : verdict;
    }

    /// <summary>Evaluates the policies that select one end of a connection: deny rules, then allow rules, then default deny.</summary>
    private PolicyVerdict EvaluateSide(Side side)
    {
        if (_mode.ClosesNothing)
        {
            return new PolicyVerdict(PolicyOutcome.Allowed, "policyEnforcementMode is never: no policy is enforced");
        }

        side = side with { Peer = _mode.See(side.Peer, side.Subject) };
        var selecting = _policies.FindAll(policy => Selects(policy.Id, policy.Spec, side.Subject));
        if (FindMatch(selecting, side.DenySection, side) is { } denied)
        {
            return denied.IsCertain
                ? new PolicyVerdict(PolicyOutcome.Dropped, $"{side.Direction} denied by {denied.Policy}", denied.Policy)
                : new PolicyVerdict(PolicyOutcome.Unknown, $"{side.Direction} may be denied by {denied.Policy}", denied.Policy);
        }

        var allowed = FindMatch(selecting, side.Direction, side);
        if (allowed is { IsCertain: true })
        {
            return new PolicyVerdict(PolicyOutcome.Allowed, $"{side.Direction} allowed by {allowed.Policy}", allowed.Policy);
        }

        if (FindDefaultDeny(selecting, side) is not { } defaultDeny)
        {
            return new PolicyVerdict(PolicyOutcome.Allowed, $"no policy restricts {side.Direction}");
        }

        if (allowed is not null)
        {
            return new PolicyVerdict(PolicyOutcome.Unknown, $"{side.Direction} may be allowed by {allowed.Policy}", allowed.Policy);
        }

        return defaultDeny;
    }

    /// <summary>Returns the default-deny verdict for a connection that no rule matches; null if the connection is allowed.</summary>
    private PolicyVerdict? FindDefaultDeny(List<(ManifestId Id, JsonObject Spec)> selecting, Side side)
    {
        // Kubelet must reach the pods of its node: Cilium allows that without a rule.
        if (side.IsIngress && side.Peer.Kind == EndKind.Node && side.Peer.On == side.Subject.On)
        {
            return null;
        }

        var names = selecting.Where(policy => EnablesDefaultDeny(policy.Spec, side)).Select(policy => policy.Id.Name).Distinct().ToList();
        if (names.Count > 0)
        {
            var reason = $"{side.Direction} not allowed by {string.Join(", ", names.Take(3))}";
            return new PolicyVerdict(PolicyOutcome.Dropped, reason, names.Count == 1 ? names[0] : null);
        }

        if (_mode.ClosesAll && side.Subject.Kind != EndKind.Outside)
        {
            return new PolicyVerdict(PolicyOutcome.Dropped, $"{side.Direction} allowed by no policy, and policyEnforcementMode is always");
        }

        return null;
    }

    /// <summary>Finds the first policy with a rule that matches the connection, or else the first with a rule that might.</summary>
    private static RuleMatch? FindMatch(List<(ManifestId Id, JsonObject Spec)> selecting, string section, Side side)
    {
        var areNamesKnown = !side.IsIngress || side.Subject.Kind != EndKind.Node;
        RuleMatch? possible = null;
        foreach (var (id, spec) in selecting)
        {
            foreach (var (rule, _) in PolicyRules.Items(spec[section]))
            {
                var peers = PeerMatch.Matches(rule, id.Namespace, side.IsIngress, side.Subject, side.Peer);
                var ports = PortMatch.Matches(rule, side.Port, side.Transport, areNamesKnown);
                if (peers == true && ports == true)
                {
                    return new RuleMatch(id.Name, IsCertain: true);
                }

                if (peers != false && ports != false)
                {
                    possible ??= new RuleMatch(id.Name, IsCertain: false);
                }
            }
        }

        return possible;
    }

    private bool Selects(ManifestId id, JsonObject spec, NetworkEnd end) =>
        end.Kind switch
        {
            EndKind.Outside => false,
            EndKind.Node => spec["nodeSelector"] is JsonObject nodes
                && Identify(end) is { } host
                && LabelMatch.SelectsSubject(nodes, "", host),
            _ => spec["endpointSelector"] is JsonObject pods && LabelMatch.SelectsSubject(pods, id.Namespace, end),
        };

    /// <summary>True if the policy enables default deny for the direction: it has rules for that direction and does not opt out.</summary>
    private static bool EnablesDefaultDeny(JsonObject spec, Side side) =>
        (spec[side.Direction] is JsonArray { Count: > 0 } || spec[side.DenySection] is JsonArray { Count: > 0 })
        && (spec["enableDefaultDeny"] as JsonObject)?[side.Direction]?.GetValueKind() != JsonValueKind.False;

    /// <summary>A connection as seen from <paramref name="Subject"/>: the source's egress, or the destination's ingress.</summary>
    private readonly record struct Side(NetworkEnd Subject, NetworkEnd Peer, bool IsIngress, int Port, Transport Transport)
    {
        /// <summary>The direction's name, which is also the name of the policy section with the allow rules.</summary>
        public string Direction => IsIngress ? "ingress" : "egress";

        public string DenySection => IsIngress ? "ingressDeny" : "egressDeny";
    }

    private sealed record RuleMatch(string Policy, bool IsCertain);
}
