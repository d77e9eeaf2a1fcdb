using Slipway.Core.Cilium;
using Slipway.Core.Identity;
using Slipway.Core.Observing;
using Slipway.Core.Observing.Effects;
using Slipway.Core.Planning;
using Slipway.MachineConfig.Diagnostics;

namespace Slipway.Cli.Serving;

/// <summary>One difference between a cluster and its spec.</summary>
/// <param name="Kind"><c>pending</c>: 'slipway up' would change it. <c>problem</c>: unhealthy, but nothing to change. <c>unknown</c>:
/// could not be checked. <c>leftover</c>: no longer in the spec. <c>edited</c>: changed outside helm.</param>
/// <param name="Target">A node, an object or the whole cluster.</param>
/// <param name="Phase">The phase that plans or checks it, if any.</param>
/// <param name="Condition">The unmet condition of a problem.</param>
internal sealed record Drift(string Kind, string Target, string Text, string Phase = "", string? Condition = null)
{
    public const string Pending = "pending";
    public const string Problem = "problem";
    public const string Unknown = "unknown";
    public const string Leftover = "leftover";
    public const string Edited = "edited";

    /// <summary>An identifier that stays the same until the difference is resolved, even if its text changes.</summary>
    public (string Kind, string Phase, string Subject) Id => (Kind, Phase, Condition ?? TargetKey);

    /// <summary>When this process first saw the difference.</summary>
    public DateTimeOffset Since { get; init; }

    /// <summary>
    /// True for an 'unknown' difference whose node is in maintenance mode. This is logged even if the node's state was already unknown.
    /// </summary>
    public bool IsBlankNode { get; private init; }

    /// <summary>True when the target is a node of the spec.</summary>
    private bool IsNode { get; init; }

    private string TargetKey => IsNode ? $"node/{Target}" : Target;

    /// <summary>True for an 'unknown' difference in a component that can be checked only while the Kubernetes API responds.</summary>
    private bool NeedsKubernetes { get; init; }

    /// <summary>Lists all differences. The local talosconfig and kubeconfig count only when their certificates need renewal.</summary>
    public static IReadOnlyList<Drift> Find(ClusterStatus seen)
    {
        var plan = seen.Pending;
        var actions = plan.Actions.Where(action => action.Phase != PhaseIds.Access).Concat(seen.FileRenewals);
        var editedPaths = plan.Edits.GroupBy(edit => edit.Document, edit => edit.Path);
        return
        [
            .. actions.Select(FromAction),
            .. plan.Problems.Select(problem => FromProblem(problem, seen.Cluster)),
            .. plan.Unknown.Select(part => FromUnknown(part, seen)),
            .. plan.Leftovers.Select(leftover => new Drift(Leftover, plan.LeftoverNames[leftover], leftover)),
            .. editedPaths.Select(paths => new Drift(Edited, paths.Key, ShortList.Names([.. paths], 3))),
        ];
    }

    /// <summary>True if the check could not have observed this difference, so its absence does not mean that it is resolved.</summary>
    /// <param name="isBlind">True if the check could not reach the Kubernetes API, or reached no node.</param>
    public bool IsHiddenIn(ClusterStatus seen, bool isBlind)
    {
        if (Kind == Unknown)
        {
            return isBlind && NeedsKubernetes;
        }

        var isTargetUnknown = seen.Pending.Unknown.Any(part => part.Target == Target && IsNode == (part.Node is not null));
        if (isBlind || isTargetUnknown)
        {
            return true;
        }

        return Kind switch
        {
            Problem => !seen.Checked.Contains(Condition!) && (!seen.ApiReady || seen.Pending.SkipsConditionsOf(Phase)),
            Leftover => seen.Gaps.Etcd is not null,
            Edited => seen.IsReleaseUnfinished || seen.Pending.Unknown.Any(IsCilium),
            _ => IsPendingChangeHiddenIn(seen),
        };
    }

    private bool IsPendingChangeHiddenIn(ClusterStatus seen) =>
        Phase switch
        {
            PhaseIds.Cilium => false,
            PhaseIds.Policies => seen.Gaps.Policies is not null,
            // A cluster-wide difference may depend on any component, so any unobserved component can hide it.
            _ => seen.Pending.Unknown.Count > 0 && !IsNode,
        };

    private static bool IsCilium(UnknownPart part) => part.IsCiliumObjects || part.Target == CiliumPlanner.Target;

    private static Drift FromAction(PlannedAction action) =>
        new(Pending, action.Target, Describe(action), action.Phase) { IsNode = action.Node is not null };

    private static Drift FromProblem(UnmetVerification problem, string cluster)
    {
        var text = BlankMachineCheck.HideFingerprints($"{problem}");
        return new(Problem, problem.Node ?? cluster, text, problem.Phase, problem.Expected) { IsNode = problem.Node is not null };
    }

    private static Drift FromUnknown(UnknownPart part, ClusterStatus seen)
    {
        // For a machine in maintenance mode, omit the original reason, which contains the certificate fingerprint. An operator must read
        // the fingerprint from the machine's console to approve the machine.
        var isBlank = seen.Nodes.Any(node => node.Name == part.Node && node.IsBlank);
        return new(Unknown, part.Target, isBlank ? "in maintenance mode" : part.Reason)
        {
            IsNode = part.Node is not null,
            IsBlankNode = isBlank,
            NeedsKubernetes = IsCilium(part) || part.Target == UnknownParts.Policies,
        };
    }

    /// <summary>
    /// Describes an action with the names of its first three changed settings, because a log line is read without the plan.
    /// </summary>
    private static string Describe(PlannedAction action)
    {
        if (action.Changes.Count == 0)
        {
            return action.Summary;
        }

        var settings = action.Changes.Take(3).Select(change => $"{change.Document} {change.Path}".Trim());
        var more = action.Changes.Count > 3 ? ", …" : "";
        return $"{action.Summary} ({string.Join(", ", settings)}{more})";
    }
}
