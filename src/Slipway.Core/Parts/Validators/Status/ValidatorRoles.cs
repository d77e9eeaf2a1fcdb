namespace Slipway.Core.Validators;

/// <summary>Who has a staked identity, as the validators themselves tell.</summary>
internal static class ValidatorRoles
{
    /// <summary>Runs with the identity of its vote account, or with the former one during a change of identity.</summary>
    public const string Holder = "holder";

    /// <summary>Has a vote account and runs with another identity: it follows the cluster, and never votes.</summary>
    public const string Spare = "spare";

    /// <returns>Null for a validator outside any pair whose vote account the cluster lacks.</returns>
    public static string? Find(string identity, VoteAccount account, bool isInPair) =>
        account.Identity == identity ? Holder
        : account.Identity is not null || isInPair ? Spare
        : null;

    /// <summary>Adds to each report its conflict, its next step and the state of its pair.</summary>
    public static List<ValidatorReport> JudgeAll(IReadOnlyList<ValidatorSpec> specs, List<ValidatorReport> reports)
    {
        var judged = reports.ConvertAll(one => Judge(one, reports.FindAll(other => other.Node != one.Node)));
        var conditions = ValidatorCondition.DecideAll(specs, judged, []);
        return
        [
            .. from report in judged
            let condition = conditions.FirstOrDefault(one => one.Members.Contains(report.Node))
            select report with
            {
                Condition = condition,
                Step = report.Step ?? (condition is { NeedsSwitch: true } ? condition.Fault!.Step : null),
            },
        ];
    }

    /// <param name="others">Of these, only identity, pair, role and state count.</param>
    private static ValidatorReport Judge(ValidatorReport report, List<ValidatorReport> others)
    {
        var conflict = SharesIdentity(report, others) ?? IsOneOfTwoHolders(report);
        string? missingVotes = null;
        if (conflict is null && report is { Role: Spare, Pair: not null })
        {
            var holders = others.FindAll(other => other.Pair == report.Pair && MayHold(other, report.AccountIdentity));
            conflict = holders.Count == 0 ? DescribeMissingHolder(report) : null;
            missingVotes = holders.Count > 0 ? SpareSeesNoVotes(report, holders) : null;
        }

        return report with
        {
            Conflict = conflict ?? missingVotes,
            MissesVotesOfHolder = missingVotes is not null,
            Step = FindOwnStep(report),
        };
    }

    private static string? SharesIdentity(ValidatorReport report, List<ValidatorReport> others)
    {
        var twins = others.Where(other => report.Identity is not null && other.Identity == report.Identity).Select(other => other.Node);
        var nodes = string.Join(" and ", twins);
        return nodes.Length > 0 ? $"has the same identity as that of {nodes}" : null;
    }

    private static string? IsOneOfTwoHolders(ValidatorReport report) =>
        report.RecordFault is { Kind: RecordFaultKind.TwoHolders } ? "is one of two holders" : null;

    private static string DescribeMissingHolder(ValidatorReport spare)
    {
        var reason = spare.AccountIdentity is { } staked
            ? $"no pod runs with the identity {staked}"
            : "no identity that runs has its vote account";
        return $"is a spare, and {spare.Pair} has no holder: {reason}";
    }

    private static string? SpareSeesNoVotes(ValidatorReport spare, List<ValidatorReport> holders)
    {
        // A running holder reports its own missing votes. The spare reports them only while the holder is unreachable or starting.
        var isNoHolderRunning = holders.TrueForAll(holder => holder.Identity is null || holder.Starting);
        if (isNoHolderRunning && spare.SlotsWithoutVote is { } slots)
        {
            return $"is a spare, and sees that {spare.Pair} has cast no vote for {slots} slots";
        }

        return null;
    }

    /// <returns>The next step for a trouble that the other node of its pair has no part in; null when there is none.</returns>
    public static NextStep? FindOwnStep(ValidatorReport report) =>
        report switch
        {
            _ when (report.MissingIdentity ?? report.RecordFault?.Advice) is { } advice => advice.Step.After(advice.Cause),
            { StoppedOnPurpose: true } => new("to start it, run", AdvisedCommand.StartValidator(report.Node)),
            { ClusterHalted: true, Starting: false } => NextStep.Do(
                new ManualStep.Wait(),
                "if a restart of the Solana cluster is announced, follow docs/how-to/join-a-cluster-restart.md"
            ),
            { LacksOwnBlock: true, Pair: null } => new("if that lasts, give it an identity without stake until it has caught up"),
            { Role: Holder, AccountIdentity: { } next } when next != report.Identity => new(
                $"its vote account names the new identity {next}; to finish the change, see "
                    + "docs/how-to/switch-and-fail-over.md#change-the-identity"
            ),
            _ => null,
        };

    /// <summary>One that does not answer is reported as unknown by itself.</summary>
    private static bool MayHold(ValidatorReport report, string? staked) =>
        report switch
        {
            { Identity: null } => report.State == ValidatorState.Silent || report is { Loss: not null, StoppedOnPurpose: false },
            { Role: { } role } => role == Holder,
            _ => staked is null || report.Identity == staked,
        };
}
