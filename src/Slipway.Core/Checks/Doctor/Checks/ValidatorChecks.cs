using System.Globalization;
using Slipway.Core.Validators;
using static Slipway.Core.Running.Verdict;

namespace Slipway.Core.Doctor.Checks;

/// <summary>
/// Checks of a node's validator. Only 'doctor' runs them, because a run must be able to repair a cluster whose validator is down.
/// </summary>
internal static class ValidatorChecks
{
    private const double LamportsPerSol = 1e9;

    /// <summary>
    /// The lowest price of an admission ticket, in SOL. A vote account pays 0.8 to 1.6 SOL per epoch for that ticket, depending on the slot
    /// duration (Agave: runtime/src/slot_params.rs).
    /// </summary>
    private const double CheapestTicket = 0.8;

    /// <summary>
    /// The vote account balance, in SOL, below which the check warns: two admission tickets at the highest price, plus the account's rent.
    /// The alert ValidatorVoteBalanceLow uses the same threshold.
    /// </summary>
    private const double TwoTickets = 3.3;

    private const double LowSpace = 0.15;

    private const double NoSpace = 0.05;

    private const string OneHolder =
        "'slipway validator status' shows all identities; stop all but one validator of an identity at once, or start its holder";

    private static readonly (string Id, string Why, Func<ValidatorReport, IEnumerable<Verdict>> Judge)[] s_all =
    [
        ("validator.state", "a validator that is down or behind earns nothing and misses its leader slots", report => [JudgeState(report)]),
        ("validator.pod", "Kubernetes keeps a pod as it was started, and sends nothing to one that is not ready", JudgePod),
        ("validator.identity", "an identity that runs twice casts conflicting votes, and one that runs nowhere casts none", JudgeIdentity),
        ("validator.disk", "Agave ends when a disk is full, and does not start again", JudgeDisks),
        ("validator.balance", "a vote account that cannot pay its admission ticket is left out of the next epoch", JudgeBalance),
    ];

    /// <returns>The check results; empty for a node that has no validator yet.</returns>
    public static IEnumerable<CheckLine> Evaluate(ValidatorReport report) =>
        from check in s_all
        where report.State != ValidatorState.Absent
        from verdict in check.Judge(report)
        select CheckLine.From(check.Id, check.Why, verdict);

    private static Verdict JudgeState(ValidatorReport report)
    {
        const string Expected = "a validator that has caught up";
        var found = $"it {report.Detail}" + (report.Pod is { Problem: { } problem } pod ? $"; pod {pod.Name}: {problem}" : "");
        var fix = report.Pod?.Name.Split('/') is [var ns, var name]
            ? $"see 'kubectl describe pod -n {ns} {name}' and 'kubectl logs -n {ns} {name}'"
            : "see the validator's log";
        return report switch
        {
            { State: ValidatorState.Behind or ValidatorState.Stopped, Advice: { } advice } => Fail(Expected, found, advice),
            { State: ValidatorState.Silent, Starting: false } => Unknown(found, fix: fix),
            { Delinquent: true } => Fail("votes that land", $"it is delinquent, and {report.Detail}", fix),
            { State: ValidatorState.CaughtUp, SlotsBehind: null } => Warn(Expected, found, "give it --full-rpc-api, if it lacks that"),
            _ => PassIf(report.State == ValidatorState.CaughtUp, Expected, found, fix),
        };
    }

    private static IEnumerable<Verdict> JudgePod(ValidatorReport report)
    {
        if (report is { State: ValidatorState.CaughtUp, Pod: { State: not "ready" } pod })
        {
            yield return pod.State == "unknown"
                ? Unknown(pod.Problem)
                : Warn("ready", pod.State, "'kubectl describe pod' has the output of its readiness probe");
        }

        if (report.SecondHolder is { } second)
        {
            yield return Fail("a pod that takes the staked key only as the holder", $"its next pod {second.Cause}", second.Hint);
        }
        else if (report.Pod is { Outdated: true })
        {
            yield return Warn(
                "a pod of the present manifest",
                "one of an earlier manifest",
                $"run: slipway validator restart {report.Node}"
            );
        }
    }

    private static IEnumerable<Verdict> JudgeIdentity(ValidatorReport report)
    {
        if (report.MissingIdentity is { } missing)
        {
            yield return Fail("a Secret with the identity's keypair", missing.Cause, missing.Hint);
            yield break;
        }

        if (report.Identity is not { } identity)
        {
            yield break;
        }

        var pair = report.Pair is null ? "" : $" of {report.Pair}";
        var role = report.Role is null ? "" : $", {report.Role}{pair}";
        yield return report switch
        {
            { Conflict: { } conflict } => Fail(
                "one validator for each identity",
                $"{identity}: it {conflict}",
                report is { Role: ValidatorRoles.Spare, Advice: { } advice } ? advice : OneHolder
            ),
            { Role: null, Pair: not null, VoteAccount: { } account } => Unknown($"{identity} does not tell who votes with {account}"),
            _ => Pass("one validator for each identity", identity + role),
        };
    }

    private static IEnumerable<Verdict> JudgeDisks(ValidatorReport report) =>
        report.Disks?.Select(disk =>
            PassIf(
                disk.FreeShare >= LowSpace,
                $"at least {100 * LowSpace:0}% free",
                $"{disk.FreeText} free",
                $"keep less ledger (--limit-blockstore-size, at least {OptionValueFindings.MinBlockstoreSize}) or fewer snapshots, "
                    + "delete old logs, or give it a larger disk",
                disk.Name,
                disk.FreeShare < NoSpace ? Outcome.Failed : Outcome.Warning
            )
        )
        ?? [Unknown("the node does not tell the free space of its disks")];

    private static IEnumerable<Verdict> JudgeBalance(ValidatorReport report)
    {
        if (report.Role == ValidatorRoles.Holder)
        {
            if (report.VoteAccountLamports / LamportsPerSol is { } sol)
            {
                var severity = sol < CheapestTicket ? Outcome.Failed : Outcome.Warning;
                var expected = $"at least {Sol(TwoTickets)} in the vote account";
                yield return PassIf(sol >= TwoTickets, expected, Sol(sol), $"transfer SOL to {report.VoteAccount}", otherwise: severity);
            }
            else
            {
                yield return Unknown($"the validator does not tell the balance of {report.VoteAccount}");
            }
        }

        static string Sol(double amount) => string.Create(CultureInfo.InvariantCulture, $"{amount:0.###} SOL");
    }
}
