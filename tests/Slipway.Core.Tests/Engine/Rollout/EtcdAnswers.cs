using Slipway.Core.Etcd;
using Slipway.Core.Failures;
using Slipway.Core.Observing;

namespace Slipway.Core.Tests.Engine.Rollout;

/// <summary>Builds the answers of the control planes cp1, cp2 and so on from one word for each.</summary>
internal static class EtcdAnswers
{
    public static List<EtcdNode> Parse(string states) => [.. states.Split(' ').Select((state, index) => Create($"cp{index + 1}", state))];

    public static List<EtcdMember> ListMembers(IEnumerable<EtcdNode> nodes) =>
        [.. nodes.Select(node => new EtcdMember(node.Node, node.Node, [], node.Status?.IsLearner == true))];

    private static EtcdNode Create(string name, string state)
    {
        var status = new EtcdStatus
        {
            MemberId = name,
            LeaderId = "cp1",
            DatabaseBytes = 0,
            DatabaseBytesInUse = 0,
            RaftIndex = 10_000,
            RaftAppliedIndex = 10_000,
            IsLearner = false,
        };
        var up = new EtcdNode(name, status, Problem: null);
        var down = new EtcdNode(name, Status: null, Problem: state);
        return state switch
        {
            "up" => up,
            "stale" => up with { IsStale = true },
            "failing" => up with { Problem = state },
            "learner" => up with { Status = status with { IsLearner = true } },
            "leaderless" => up with { Status = status with { LeaderId = null } },
            "other-leader" => up with { Status = status with { LeaderId = "other" } },
            "behind" => up with { Status = status with { RaftIndex = 4999 } },
            "full" => up with { Status = status with { Errors = ["NOSPACE"] } },
            "off" => down with { Cause = FailureReason.Unreachable },
            "late" => down with { Cause = FailureReason.TimedOut },
            "unresponsive" => down with { Cause = FailureReason.TimedOut, HasData = true },
            "starting" => down with { Cause = FailureReason.NotYet },
            "stopped" => down with { Cause = FailureReason.NotYet, HasStopped = true, HasData = true },
            "left" => down with { Cause = FailureReason.NotYet, HasStopped = true, HasLeft = true },
            _ => throw new ArgumentOutOfRangeException(nameof(state)),
        };
    }
}
