namespace Slipway.Core.Validators;

/// <summary>Builds the validator gate's error messages, and the hint for each of its waits.</summary>
internal static class ValidatorGateMessages
{
    public const string Trial =
        "the previous holder restarts after the new one has made a block or voted (30 s by default); otherwise the identity moves back";

    private const string SkipWindow = "--skip-restart-window";

    private const string SkipCatchUp = "--skip-catch-up";

    public static NextStep WindowHint { get; } =
        RetryWith(
            SkipWindow,
            "a smaller --min-idle-time finds a gap sooner; with --skip-restart-window the validator stops at once, and may miss blocks"
        );

    public static NextStep UnwellHint { get; } =
        RetryWith(
            SkipWindow,
            "'slipway validator status' shows its state; if it needs this restart, add --skip-restart-window, which may cost blocks"
        );

    public static NextStep CatchUpHint { get; } =
        NextStep.Do(
            new ManualStep.Wait(),
            "'slipway validator status' shows its state; if a change broke it, correct the spec and run 'slipway up', or 'slipway rollback'"
        );

    private static NextStep UndoHint { get; } =
        new NextStep("go back with", AdvisedCommand.Rollback).Append(", or correct the spec and run 'slipway up'");

    /// <param name="pair">The validator that both nodes belong to; null if they are not a pair.</param>
    public static NextStep HintForOther(NodeSpec node, string other, ValidatorSpec? pair, bool isHolder) =>
        pair switch
        {
            null => RetryWith(
                SkipCatchUp,
                $"'slipway validator status {other}' shows its state; to go on while it is down, give 'up' a larger --at-once, "
                    + "or add --skip-catch-up, which waits for no validator"
            ),
            _ when isHolder => RetryWith(
                SkipCatchUp,
                $"fix the spare {other} first; with --skip-catch-up the holder stops anyway, and no node votes meanwhile"
            ),
            _ => new NextStep($"if {other} does not recover,", AdvisedCommand.Switch(pair.Name, node.Name))
                .Append($" makes {node.Name} vote")
                .Or(RetryWith(SkipCatchUp, "if neither node works, --skip-catch-up goes on")),
        };

    public static Advice Stands(ValidatorSpec? validator) =>
        new(
            "it lacks a block that its own identity made",
            validator is null
                ? "let it catch up with an unstaked identity"
                : NextStep.Run(AdvisedCommand.Switch(validator.Name, target: null))
        );

    public static SlipwayException HeldByOthers(NodeSpec node, string found, NextStep hint) =>
        NotCaughtUp(node, "was not taken down: another validator is down or behind", found, hint);

    public static SlipwayException HeldForGood(NodeSpec node, string other, Advice trouble, NextStep hint) =>
        NotCaughtUp(node, $"was not taken down: the validator of {other} will not recover by itself", trouble.Cause, trouble.Step.Or(hint));

    public static SlipwayException StaysDown(NodeSpec node, Advice trouble) =>
        NotCaughtUp(node, "is back, but its validator will not recover by itself", trouble.Cause, trouble.Step.Or(CatchUpHint));

    public static SlipwayException StaysBehind(NodeSpec node, TimeSpan timeout, string found) =>
        NotCaughtUp(node, $"is back, but its validator did not catch up within {DurationText.Format(timeout)}", found, CatchUpHint);

    public static SlipwayException HaltedMeanwhile(NodeSpec node, string reason) =>
        NotCaughtUp(node, "is back, but its validator sees no new slots since its restart", $"it {reason}", CatchUpHint);

    /// <param name="isBack">True if the identity has moved back to the spare.</param>
    public static SlipwayException FailedTrial(string validator, string holder, string spare, string fault, bool isBack) =>
        new(
            FailureReason.Unfit,
            $"{validator} failed on {holder} with its new settings; {spare} {(isBack ? "votes again with" : "keeps")} the old ones"
        )
        {
            Node = holder,
            Expected = "a holder that keeps voting and makes its blocks",
            Found = fault,
            Step = isBack ? UndoHint : SwitchHint.Create(validator, spare, null).Append($"; {UndoHint}"),
        };

    public static SlipwayException Unproven(NodeSpec spare, string holder, string found) =>
        new(FailureReason.TimedOut, $"{spare.Name} ({spare.Address}) was not taken down: {holder} has not proven the new settings")
        {
            Node = holder,
            Expected = "a holder that keeps voting and makes its blocks",
            Found = found,
            Step = NextStep
                .Retry("'slipway validator status' shows its state; the same command tries again")
                .Or(RetryWith(SkipCatchUp, "and --skip-catch-up goes on without a proof"), ", "),
        };

    public static SlipwayException Silent(NodeSpec node, string found) =>
        NoWindow(node, FailureReason.Unsafe, "its validator does not say when it is leader", found, UnwellHint);

    public static SlipwayException CannotBeQueried(NodeSpec node, string reason, string advice) =>
        NoWindow(
            node,
            FailureReason.Unsafe,
            "Slipway cannot see the leader schedule of its validator",
            $"it {reason}",
            RetryWith(SkipWindow, $"choose a time without leader slots yourself, and then add {SkipWindow}. Otherwise, {advice}")
        );

    public static SlipwayException LacksMethods(NodeSpec node, ClientBuild build, IEnumerable<string> methods) =>
        NoWindow(
            node,
            FailureReason.Unsafe,
            $"Slipway cannot find a restart window for {build.Title}",
            $"its RPC lacks {string.Join(" and ", methods)}",
            RetryWith(SkipWindow, $"choose a time without leader slots yourself, and then add {SkipWindow}")
        );

    public static SlipwayException NeedsNoRestart(NodeSpec node, Advice trouble) =>
        NoWindow(node, FailureReason.Unsafe, "its validator is stalled, and a restart would not fix that", trouble.Cause, trouble.Step);

    public static SlipwayException NeverIdle(NodeSpec node, RestartWindowOptions options, string found, NextStep hint) =>
        NoWindow(node, FailureReason.TimedOut, $"its validator was not idle for {Describe(options)}", found, hint);

    public static SlipwayException NoGap(NodeSpec node, RestartWindowOptions options, TimeSpan longest)
    {
        // Leave a margin, because the gate spends 20 seconds of the gap measuring the slot time.
        var minutes = (int)((longest * 0.9) - TimeSpan.FromSeconds(30)).TotalMinutes;
        var option = minutes > 0 ? $"--min-idle-time {minutes}m" : SkipWindow;
        return NoWindow(
            node,
            FailureReason.TimedOut,
            $"its leader schedule has no gap of {Describe(options)}",
            $"the longest gap is {(long)longest.TotalSeconds} s",
            RetryWith(option, $"add {option}; a restart that outlasts the gap misses blocks, unless the validator has a spare")
        );
    }

    private static NextStep RetryWith(string option, string text) => NextStep.Do(new ManualStep.Retry(option), text);

    private static string Describe(RestartWindowOptions options) =>
        $"{DurationText.Format(options.MinIdleTime)} within {DurationText.Format(options.Timeout)}";

    private static SlipwayException NotCaughtUp(NodeSpec node, string what, string found, NextStep hint) =>
        new(FailureReason.TimedOut, $"{node.Name} ({node.Address}) {what}")
        {
            Node = node.Name,
            Expected = "a validator has caught up before the next one stops",
            Found = found,
            Step = hint,
        };

    private static SlipwayException NoWindow(NodeSpec node, FailureReason reason, string what, string found, NextStep hint) =>
        new(reason, $"{node.Name} ({node.Address}) was not taken down: {what}")
        {
            Node = node.Name,
            Expected = "a validator that can restart without missing its leader slots",
            Found = found,
            Step = hint,
        };
}
