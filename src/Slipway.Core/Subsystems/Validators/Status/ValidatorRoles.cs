namespace Slipway.Core.Validators;

/// <summary>Determines which node holds a staked identity, based on the validators' RPC responses.</summary>
internal static class ValidatorRoles
{
    /// <summary>The node runs with its vote account's identity, or with the previous identity during an identity change.</summary>
    public const string Holder = "holder";

    /// <summary>The node has a vote account but runs with another identity, so it follows the cluster without voting.</summary>
    public const string Spare = "spare";

    /// <returns>The role; null if the validator is not in a pair and its vote account does not exist in the cluster.</returns>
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

    /// <param name="others">The reports of the other nodes. Only their identity, pair, role and state are used.</param>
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

    /// <returns>The next step for a problem that does not involve the pair's other node; null if there is no such problem.</returns>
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

    /// <summary>
    /// True if the node may be the holder. That includes an unreachable node, whose own report already shows its state as unknown.
    /// </summary>
    private static bool MayHold(ValidatorReport report, string? staked) =>
        report switch
        {
            { Identity: null } => report.State == ValidatorState.Silent || report is { Loss: not null, StoppedOnPurpose: false },
            { Role: { } role } => role == Holder,
            _ => staked is null || report.Identity == staked,
        };
}
