using System.Text.RegularExpressions;
using Slipway.Core.Failover;
using Slipway.FaultInjection.Simulation;

namespace Slipway.FaultInjection;

/// <summary>
/// Judges the messages of one daemon by the machines as they really are. A look takes time, so a claim may also tell how they were when
/// the daemon's present step began.
/// </summary>
internal sealed partial class NotificationChecker(Site site, ScenarioLog story)
{
    /// <summary>A look beside a dead node takes 4 seconds, and a vote of 16 slots ago still counts as recent.</summary>
    private const int MostSecondsSinceVote = 8;

    private HashSet<string> _earlier = [];
    private TimeSpan _lateBefore;

    private PairPods Pods => site.Pair!;

    private TimeSpan Late => site.Clock.Elapsed - site.Reply.PromptTime;

    public void BeginStep() => (_earlier, _lateBefore) = ([.. ListTruths()], Late);

    public void Judge(ValidatorNotification news)
    {
        // The rest tells how an attempt has ended, which may be a minute ago.
        var present = Remark().Split(news.Text)[0];
        foreach (var claim in Claim().Matches(present).Select(match => match.Value).Except(ListTruths()).Except(_earlier))
        {
            story.Fault($"a false message: '{claim}' in: {news.Text}");
        }

        var silence = (double?)(Pods.Slot - Pods.Identities.FindLastVote(PairPods.VoteAccount)) / Chain.SlotsPerSecond;
        if (Voting().IsMatch(present) && silence > MostSecondsSinceVote + Math.Abs((Late - _lateBefore).TotalSeconds))
        {
            story.Fault($"a false message, {silence} s after the last vote: {news.Text}");
        }

        if (
            news.Kind is ValidatorNotificationKind.FailingOver or ValidatorNotificationKind.CuttingPower
            && site.Serving!.Data.Leases.GetValueOrDefault("slipway-identity-main")?.Holder is null
        )
        {
            story.Fault($"announced without the lock: {news.Text}");
        }
    }

    private IEnumerable<string> ListTruths()
    {
        Pods.Settle();
        var isIdle = Pods.Voter is null;
        List<(string Claim, bool IsTrue)> claims =
        [
            ("does not vote", isIdle),
            ("does not keep up", isIdle),
            ("with a spare", site.Machines[1..].TrueForAll(machine => Pods.On(machine) is { KeepsUp: true })),
        ];
        foreach (var machine in site.Machines[1..])
        {
            var (node, client) = (machine.Saved!.Hostname, Pods.On(machine));
            claims.AddRange(
                ($"has lost contact with {node}", site.Behind(node) is null || machine.Kubelet == KubeletTrouble.LacksApi),
                ($"cannot reach the kubelet of {node}", site.Behind(node) is null || machine.Kubelet == KubeletTrouble.Deaf),
                ($"has cut the power of {node}", machine.Power == Power.Off),
                ($"{node} does not respond: it hangs", client?.Trouble == Trouble.Frozen),
                ($"{node} is starting", client is { KeepsUp: false }),
                ($"{node} gets no blocks", client is { KeepsUp: false }),
                ($"{node} is stalled", client is { KeepsUp: false })
            );
        }

        return claims.Where(one => one.IsTrue).Select(one => one.Claim);
    }

    [GeneratedRegex(
        @"has voted on another machine|does not (vote|keep up)|with a spare"
            + @"|(has lost contact with|cannot reach the kubelet of|has cut the power of) w\d"
            + @"|w\d (does not respond: it hangs|is starting|gets no blocks|is stalled)"
    )]
    private static partial Regex Claim();

    [GeneratedRegex(@"(^|\. )(main votes|main is voting|main has resumed voting|main has recovered|Failover done)")]
    private static partial Regex Voting();

    [GeneratedRegex("The failover (has failed|was broken off)")]
    private static partial Regex Remark();
}
