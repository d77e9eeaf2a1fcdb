using Slipway.Core.Validators;
using Slipway.Core.Validators.Effects;

namespace Slipway.Core.Operating;

/// <summary>Describes a switch as the action that the operator approves.</summary>
internal sealed class SwitchDescription(PairObservation pair, SwitchRequest request)
{
    private const string Restart = "its pod is deleted, and starts again as a spare";

    private string Target => request.Target;

    public PlannedAction CreateAction(RestartWindowOptions window)
    {
        List<string> terminations = [.. pair.Members.Select(DescribeTermination).OfType<string>()];
        var keepsIdentity = request.IsTargetRestarting || (pair.Voter?.Node == Target && !request.IsTargetStuck);
        return PlannedAction.Execute(ValidatorObjects.TargetOf(pair.Name), Summarize()) with
        {
            TargetKind = TargetKind.KubernetesObject,
            Consequences = keepsIdentity ? [.. terminations, .. DescribePossibleDeletions()] : DescribeMove(terminations, window),
        };
    }

    private string Summarize()
    {
        if (pair.Rival is not null)
        {
            return $"terminate one of the two holders, so that only {Target} has the staked identity";
        }

        if (request.IsTargetRestarting)
        {
            return $"let {Target} finish starting with the staked identity";
        }

        if (pair.Voter is not { } holder)
        {
            var hasJustVoted = pair.On(Target)?.Votes?.SlotsSinceVote <= CatchUp.MaxSlotsMissed;
            return hasJustVoted && request.Silent is [var silent]
                ? $"move the staked identity from {silent.Node}, which does not respond but has just voted, to {Target}"
                : $"give the staked identity to {Target}, because no node appears to hold it";
        }

        if (holder.Node != Target)
        {
            return $"move the staked identity from {holder.Node} to {Target}";
        }

        return request.IsTargetStuck
            ? $"let {Target} catch up without the staked identity, and take it again"
            : $"record {Target} as the holder of the staked identity";
    }

    private List<string> DescribeMove(List<string> terminations, RestartWindowOptions window)
    {
        var isUrgent = pair.Voter is null || request.IsTargetStuck || window.Skip;
        var margin = isUrgent ? LeaderMargin.Least : LeaderMargin.Full;
        List<string> lines = [$"it waits until {Target} has caught up, and the next leader slot is {margin.Before} slots away"];
        if (request.Alternatives.Count > 1)
        {
            lines.Add("if the other node catches up first, that one takes the identity");
        }

        lines.AddRange(terminations);

        var source = Handover.Find(pair).Source;
        var hasHistory = source is not null && terminations.Count == 0 && pair.Members.Count > 1;
        lines.Add(hasHistory ? $"{Target} votes with the vote history of {source!.Node}" : ValidatorPlanner.NoHistory);
        if (source is not null && source.Node != Target && !Handover.ObeysRecord(source))
        {
            lines.Add(
                $"the validator of {source.Node} restarts, since 'validator manifest' made its pod; then take a new snapshot of etcd"
            );
        }

        lines.Add("a validator that does not release or take the identity within seconds is terminated, and restarts as a spare");
        return lines;
    }

    /// <summary>
    /// Describes the pods that the run may also have to delete. When two clients have the identity, they alternately exit on detecting each
    /// other, so the run may find a holder that was not visible during planning.
    /// </summary>
    private IEnumerable<string> DescribePossibleDeletions()
    {
        foreach (var member in pair.Members.Where(member => member.Node != Target && DescribeTermination(member) is null))
        {
            if (Handover.StateOf(pair, member) == MemberState.Silent)
            {
                yield return $"the validator of {member.Node} does not respond; if it turns out to be a second holder, {Restart}";
            }
        }

        if (pair.Rival is not null || pair.Members.Any(member => member.IsUnread))
        {
            yield return $"if a second holder has made the client of {Target} exit, its pod is deleted so that it starts again at once";
        }
    }

    /// <returns>Null if the switch does not expect to terminate this member.</returns>
    private string? DescribeTermination(PairMember member)
    {
        var node = member.Node;
        if (node == Target && request.IsTargetRestarting)
        {
            return $"it waits until {node} has caught up, and restarts that validator only if it hangs or keeps crashing";
        }

        var state = Handover.StateOf(pair, member);
        if (state == MemberState.Silent && request.SwitchedOff.Contains(node))
        {
            return $"{node} must be switched off. It will boot as a spare; take a new etcd snapshot so that your backup records this";
        }

        if (state == MemberState.Silent && request.Silent.Contains(member))
        {
            return member.IsStopped
                ? $"{node} stays stopped, and will start as a spare"
                : $"the validator of {node} does not respond: {Restart}";
        }

        if (node == Target && request.IsTargetHung)
        {
            return $"the validator of {node} hangs: {Restart}";
        }

        return state switch
        {
            MemberState.Releasing when node != Target => $"the validator of {node} has not let go: {Restart}",
            MemberState.Taking when member == pair.Rival => $"{node} is a second holder, of an older term: {Restart}",
            MemberState.Taking => $"the validator of {node} may still take the identity late: {Restart}",
            _ => null,
        };
    }
}
