using Slipway.Core.Configs.Effects;
using Slipway.Core.Etcd;
using Slipway.Core.Leaving;
using Slipway.Core.Leaving.Effects;
using Slipway.Core.Refusals;

namespace Slipway.Core.Operating;

/// <summary>Turns the departures of a node operation into a plan that can be approved, or into its refusal.</summary>
internal static class LeavingProposals
{
    /// <param name="before">The cluster as its spec is now.</param>
    /// <param name="wanted">The cluster afterwards.</param>
    public static async Task<Proposal> ProposeAsync(
        RunContext before,
        DesiredState wanted,
        LeavingRun leaving,
        bool switchedOff,
        CancellationToken cancellationToken
    )
    {
        var skipsDrain = before.Options.Drain.Skip;
        leaving = leaving with { Departures = [.. leaving.Departures.Select(departure => departure with { SkipsDrain = skipsDrain })] };
        var after = before.For(wanted);
        leaving = await leaving.FindValidatorsAsync(after, cancellationToken);
        var plan = await leaving.PlanAsync(after, before.Desired, cancellationToken);
        if (leaving.Departures.All(departure => departure.IsRemoved) && HasNeverRun(after))
        {
            return leaving.ProposeEditAlone();
        }

        var unconfirmed = plan.MustBeOff.Count > 0 && !switchedOff ? NotSwitchedOff(plan.MustBeOff) : null;
        if (leaving.Edit is not null && FindMissingCluster(before.Desired.Spec, after, leaving.Departures[0]) is { } failure)
        {
            return leaving.ProposeEditThenFail(failure) with { Desired = wanted, Unconfirmed = unconfirmed };
        }

        var shown = leaving.Complete(plan.Plan);
        var wiped = leaving
            .Departures.Select(departure => departure.Node)
            .Where(node => shown.Actions.Any(action => action.Phase == DeparturePlanner.ResetId && action.Target == node.Name));
        // A machine that is wiped has another fingerprint afterwards.
        var resets = new ResetFile(before.Folder);
        var stale = wiped.ToDictionary(node => node.Name, node => new ResetRecord(node.MaintenanceFingerprint, null));
        wanted = wanted with { Spec = ResetRecord.WithoutStale(wanted.Spec, stale) };
        var refusal = DepartingMachines.FindRefusal(after, before.Desired.Spec, leaving.Departures, plan.Refusal)
            ?? ConfigDryRun.FindUntested(shown.Actions, before.Options);
        var limited = leaving.Limit(wanted, shown);
        return new Proposal(shown, leaving.CreatePhases(wanted.Spec, before.Desired.Spec))
        {
            Desired = limited,
            Preview =
                leaving.Departures is [{ Returns: true } returning] && !shown.IsEmpty
                    ? token => new ReinstallCheck(after.WithFacts(limited)).PreviewAsync(returning.Node, shown, token)
                    : null,
            Unchanged = refusal is null ? "Nothing is left to do." : "Nothing can be done yet.",
            Refusal = refusal,
            Unconfirmed = unconfirmed,
            Begin = () => resets.Begin(wiped),
        };
    }

    /// <summary>Finds a replacement that has no etcd to join, and whose machine must be in the spec before etcd can start.</summary>
    private static SlipwayException? FindMissingCluster(ClusterSpec before, RunContext after, Departure departure)
    {
        var node = departure.Node;
        var observed = after.Facts.Snapshot();
        var isReplacement = departure.Returns && observed.Nodes[node.Name].IsBlank;
        if (!isReplacement || observed.Cluster.Etcd is { Count: > 0 })
        {
            return null;
        }

        var hasSurvivor = before.ControlPlanes.Any(other => observed.Nodes.GetValueOrDefault(other.Name)?.Mode == NodeMode.Configured);
        var occupiesAddress = before.NodesWith(node.Address).Count > 0;
        var isControlPlane = node.Role == NodeRole.ControlPlane;
        // A restore skips blank workers, but the first run of a cluster stops at any machine that differs from the spec.
        var blocksRestore = isControlPlane && (!hasSurvivor || occupiesAddress);
        var blocksFirstRun = occupiesAddress && !hasSurvivor && observed is { Local.Bootstrap: null, Cluster.ApiReady: false };
        if (!blocksRestore && !blocksFirstRun)
        {
            return null;
        }

        return new(FailureReason.Unsafe, $"{node.Name} is replaced only in the spec, because there is no etcd that its machine could join")
        {
            Node = node.Name,
            Expected = "etcd with a quorum",
            Found = observed.Cluster.Gaps.Etcd ?? "no members",
            Step = isControlPlane
                ? new NodeFixes(after.Desired.Spec, node, observed).RestoreEtcd
                : new("see the next step with", AdvisedCommand.Status),
        };
    }

    /// <summary>No run has begun, and all control planes that were asked are blank.</summary>
    private static bool HasNeverRun(RunContext asked) =>
        asked.Facts.Local.Bootstrap is null && EtcdBootstrap.HasHappened(asked.Desired.Spec, asked.Facts.Snapshot()) == false;

    /// <summary>Before the bootstrap there is no cluster to leave: the spec gets the other machine, and day 0 goes on as by 'up'.</summary>
    /// <returns>Null for a cluster that has been bootstrapped, or may have been.</returns>
    public static async Task<Proposal?> ProposeDayZeroAsync(
        RunContext after,
        LeavingRun leaving,
        bool switchedOff,
        CancellationToken cancellationToken
    )
    {
        LocalFacts.For(after).Observe();
        var up = after.Facts.Local is { IsDayZero: true } or { Bootstrap: null }
            ? await UpOperation.Create()(after, cancellationToken)
            : null;
        if (up is null || !(EtcdBootstrap.IsYetToCome(after.Desired.Spec, after.Facts.Snapshot()) || HasNeverRun(after)))
        {
            return null;
        }

        var node = leaving.Departures[0].Node;
        var warning =
            $"keep the old machine of {node.Name} switched off until its disk is wiped: it has the config, and would join by that name";
        return leaving.AddEditTo(up with { Plan = up.Plan with { Warnings = [warning, .. up.Plan.Warnings] } }) with
        {
            Desired = after.Desired,
            RunRefusesItself = false,
            Unconfirmed = node.Client.Votes() && !switchedOff ? NotSwitchedOff([node.Name]) : null,
        };
    }

    private static SlipwayException NotSwitchedOff(IReadOnlyList<string> validators) =>
        LeavingRun.Refuse(
            new ChangeRefusal(
                validators,
                "nobody has confirmed that the old machine is switched off: its validator may still run",
                "a machine that is switched off",
                "no answer from it, which proves nothing",
                NextStep.Do(new ManualStep.Retry("--switched-off"), "switch it off, then add --switched-off")
            )
        );
}
