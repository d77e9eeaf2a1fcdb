namespace Slipway.Core.Validators;

/// <summary>Finds why the validator of a node does not work.</summary>
internal static class ValidatorFault
{
    public static Advice Find(ValidatorReport report, NodeCondition? node)
    {
        var logs = NextStep.SeeWhy(AdvisedCommand.ValidatorLogs(report.Node));
        var podProblem = report.Pod is { Problem: { } problem } pod ? $"; pod {pod.Name}: {problem}" : "";
        return report switch
        {
            // Blame the node only if Kubernetes cannot reach the client either. An unreachable Talos API alone does not explain the
            // client's fault.
            { Identity: null, Starting: false, StoppedOnPurpose: false }
                when node is { IsAway: true } && (report.Loss is not null || report.State == ValidatorState.Silent) => node.Advice!,
            { MissingIdentity: { } missing } => missing,
            { RecordFault: { } fault, State: ValidatorState.Stopped or ValidatorState.Absent } => fault.Advice,
            { State: ValidatorState.Absent } => new($"no validator is deployed on {report.Node}", NextStep.Run(AdvisedCommand.Up)),
            { QueryAdvice: { } advice } => new($"the validator of {report.Node} {report.Detail}", advice),
            { IsEnding: true } => new($"the pod of {report.Node} is ending", logs),
            { State: ValidatorState.CaughtUp, Delinquent: true } => new($"the validator of {report.Node} is delinquent", logs),
            { State: ValidatorState.CaughtUp } => new($"the validator of {report.Node} does not tell who votes", logs),
            { Loss: { } loss, StoppedOnPurpose: false } => new(loss, NextStep.SeeWhy(AdvisedCommand.Doctor(report.Node))),
            { PendingPod: { } pending, StoppedOnPurpose: false } => pending with
            {
                Cause = $"the validator of {report.Node} does not run: {pending.Cause}{podProblem}",
            },
            _ => new(
                $"the validator of {report.Node} {report.Detail}{podProblem}",
                ValidatorRoles.FindOwnStep(report) ?? FindWait(report) ?? logs
            ),
        };
    }

    /// <returns>A suggestion to wait if the state may resolve by itself; otherwise null.</returns>
    private static NextStep? FindWait(ValidatorReport report)
    {
        var text = report switch
        {
            { GetsNoBlocks: true } => "check again in a minute, when a halt of the Solana cluster would be reported; read its log with",
            { Starting: true } or { State: ValidatorState.Behind, Stuck: false, SlotsWithoutVote: null } =>
                "wait for it to catch up; if it does not, see why with",
            _ => null,
        };
        return text is null ? null : NextStep.Do(new ManualStep.Wait(), text, AdvisedCommand.ValidatorLogs(report.Node));
    }

    /// <summary>Returns all reports that have the same identity as this report, including this report.</summary>
    public static List<ValidatorReport> FindTwins(ValidatorReport report, IReadOnlyList<ValidatorReport> all) =>
        [.. all.Where(other => other.Identity is not null && other.Identity == report.Identity)];

    public static Advice ForTwins(List<ValidatorReport> twins)
    {
        var best = twins.OrderByDescending(twin => twin.Pair is not null).ThenByDescending(twin => twin.State).First();
        var command =
            best.Pair is { } pair && twins.TrueForAll(twin => twin.Pair == pair)
                ? AdvisedCommand.Switch(pair, best.Node)
                : AdvisedCommand.StopValidatorNow(twins.First(twin => twin != best).Node);
        return new(
            $"{string.Join(" and ", twins.Select(twin => twin.Node))} run with the identity {best.Identity}",
            new($"to leave it to {best.Node}, run", command)
        );
    }
}
