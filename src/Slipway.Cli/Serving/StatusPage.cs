using System.Globalization;
using Slipway.Cli.Filter;
using Slipway.Cli.Output;
using Slipway.Cli.Output.Pages;
using Slipway.Cli.Output.Views;
using Slipway.Core.Daemon;
using Slipway.Core.Failures;
using Slipway.Core.Identity;
using Slipway.Core.Observing.Effects;
using Slipway.Core.Planning;
using Slipway.Core.Spec;
using Slipway.Core.Validators;
using Slipway.Core.Verdicts;

namespace Slipway.Cli.Serving;

/// <summary>The data that the status page shows.</summary>
/// <param name="View">Null before the first check with a result.</param>
/// <param name="Problem">Why the view is missing or outdated.</param>
internal sealed record StatusContent(ClusterView? View, string? Problem, RepairState Repairs)
{
    /// <summary>The reports of the packet filters; null if they could not be queried.</summary>
    public IReadOnlyList<NodeFilterReport>? Filters { get; init; }

    public IReadOnlyList<FailoverStatus> Pairs { get; init; } = [];

    /// <summary>The name of the leader; null unless another daemon is the leader.</summary>
    public string? OtherLeader { get; init; }
}

/// <summary>Renders the daemon's status page. Items that need an operator come first, as cards that fit a phone screen.</summary>
internal sealed class StatusPage(StatusContent status, Redactor redactor, DateTimeOffset now)
{
    private const int MaxCards = 100;
    private const int MaxLines = 12;

    public CommandPrinter Commands { get; init; } = new();

    private RepairState Repairs => status.Repairs;

    /// <summary>False after a failed check, which leaves only an outdated view.</summary>
    private bool IsCurrent => status.View is { IsCurrent: true };

    private ClusterVerdict Verdict => field ??= status.View?.Judge(Repairs, status.Filters) ?? ClusterVerdict.Decide(new(""));

    private IReadOnlyList<Drift> Drifts => field ??= [.. status.View?.Drifts.Where(drift => !IsExplained(drift)) ?? []];

    private IReadOnlyList<ValidatorReport> Validators =>
        [.. status.View?.Status.Validators.Where(report => report.State != ValidatorState.Absent) ?? []];

    public string Render()
    {
        var (tone, headline) = Headline();
        var name = status.View is { } view ? $"Cluster {view.Status.Cluster}" : "Slipway";
        var isOld = !IsCurrent;
        var findings = IsCurrent ? Verdict.Findings : [];
        var nodes = status.View?.Status.Nodes ?? [];
        var parts = status.View is null ? [] : ClusterPart.List(status.View.Status, Verdict);
        return HtmlPage.Begin(redactor.Redact($"{name}: {headline}"), StatusPageAssets.Style, status.View?.Simulated == true)
            + $"""
                <h1>{Text(name)}</h1>
                <p id="headline" class="{tone}">{Text(headline)}</p>
                {Lines([findings.Count == 0 ? status.Problem : null, .. DaemonLines()])}
                <p class="soft">{Text(DescribeLastCheck())}</p>
                {Section("verdict", "What is wrong, worst first", findings.Select(Card))}
                {Section("approvals", "Waiting for approval", Repairs.Approvals.Select(Card))}
                {Section("stopped", "Failed repairs", Repairs.Failures.Select(Card))}
                {Section("running", "Run in progress", new[] { Repairs.Running }.OfType<RepairRun>().Select(Card))}
                {Section("validators", "Validators", Validators.Select(Card), small: true, isOld)}
                {Section("switches", "Holders and last switches", status.Pairs.Select(Card))}
                {Section("drift", "Differences from the spec", Drifts.OrderBy(drift => drift.Since).Select(Card), isOld: isOld)}
                {Section("held", "Repairs on hold", Repairs.Held.Where(held => !AwaitsApproval(held)).Select(Card))}
                {Section("parts", "Cluster", parts.Select(Card), small: true, isOld)}
                {Section("filters", "XDP filter", status.Filters?.Select(Card) ?? [], small: true)}
                {Section("nodes", "Nodes", nodes.OrderBy(IsHealthy).Select(Card), small: true, isOld)}
                {Section("runs", "Last runs of this daemon", Repairs.LastRuns.Select(Card))}
                </main>
                <p id="lost" role="alert">Slipway does not respond. This page is out of date.</p>
                <noscript><meta http-equiv="refresh" content="10"></noscript>
                <script>{StatusPageAssets.Script}</script>
                </body>
                </html>

                """;
    }

    /// <summary>True if the node is ready in Talos and in Kubernetes. While the Kubernetes API is unreachable, only Talos counts.</summary>
    private bool IsHealthy(NodeStatus node) => node.Ready && (node.KubernetesReady == true || !status.View!.Status.ApiReady);

    private static string Tone(ClusterFinding finding) =>
        finding.Urgency switch
        {
            Urgency.High => "bad",
            Urgency.Low => "warn",
            _ => "info",
        };

    private static string Count(int count, string one, string many) => count == 1 ? $"1 {one}" : $"{count} {many}";

    private static string Number<T>(T? number)
        where T : struct, IFormattable => number?.ToString("N0", CultureInfo.InvariantCulture) ?? "";

    private (string Tone, string Text) Headline() =>
        Verdict.Findings switch
        {
            _ when !IsCurrent => ("warn", "State unknown"),
            [{ Urgency: Urgency.High } worst, ..] => (Tone(worst), FormatTitle(worst)),
            _ when Repairs.Running is not null => ("info", "Repairing"),
            [var worst, ..] => (Tone(worst), FormatTitle(worst)),
            _ when status.View!.Status.NotChecked is not null => ("good", "The checked parts match the spec"),
            _ => ("good", "The cluster matches its spec"),
        };

    /// <summary>
    /// Prefixes a validator's title with "Validator", because its name alone means nothing to a reader who does not know the spec.
    /// </summary>
    private static string FormatTitle(ClusterFinding finding) => finding.IsAboutValidator ? $"Validator {finding.Title}" : finding.Title;

    private bool IsExplained(Drift drift) =>
        Verdict.ExplainsNode(drift.Target) || (drift.Kind == Drift.Unknown && Verdict.LacksControlPlanes);

    private IEnumerable<string> DaemonLines()
    {
        if (Repairs.Pause is { } pause)
        {
            yield return $"Paused: {pause}. Run 'slipway resume' to continue.";
        }
        else if (Repairs.Blocked is { } blocked)
        {
            yield return $"No repairs now: {blocked}";
        }

        if (status.OtherLeader is { } leader)
        {
            yield return $"On standby. The leader, {leader}, makes the repairs and shows their progress.";
        }

        if (status.View?.Status.NotChecked is { } parts)
        {
            yield return $"This daemon does not have the cluster's keys, so it does not check {parts}.";
        }
    }

    private string DescribeLastCheck() =>
        $"Repair policy {Repairs.Policy.ToString().ToLowerInvariant()}{DescribePolicy()}. "
        + (status.View is { } view ? $"Last check: {Time(view.Time)}. " : "")
        + "'slipway status' also checks the nodes' kernels, links and disks.";

    private string DescribePolicy() =>
        Repairs.Policy switch
        {
            DaemonPolicy.Observe when status.Pairs.Any(pair => pair.Validator.Failover == FailoverMode.On) => ": repairs nothing",
            DaemonPolicy.Observe => ": changes nothing",
            _ => "",
        };

    private bool AwaitsApproval(HeldRepair held) => Repairs.Approvals.Any(request => request.Node == held.Target);

    private string Card(ClusterFinding finding) => Card(Tone(finding), finding.Subject, "", Lines([finding.Problem]) + Fix(finding.Step));

    /// <summary>Renders a step with each command on its own line.</summary>
    private string Fix(NextStep? step)
    {
        if (step is null)
        {
            return "";
        }

        // A step with alternatives or remarks has further commands in its text.
        var parts = CommandPrinter.Split($"Fix: {step.Text}").Select(part => part.IsCommand ? Command(part.Text) : Lines([part.Text]));
        var html = string.Concat(parts);
        return step.Command is { } command ? html + Command($"{command}") : html;
    }

    /// <summary>
    /// Renders a reinstall request. Omits the fingerprint that the daemon saw, because an operator must read it from the machine's console.
    /// </summary>
    private string Card(ReinstallRequest request) =>
        Card(
            "bad",
            request.Node,
            $"since {Time(request.Since)}",
            Lines([$"The machine in maintenance mode at {request.Address} needs an approval, because {request.Reason}."])
                + Lines(request.Plan, "soft")
                + Command(request.ToCommand())
        );

    private string Card(RepairFailure failure)
    {
        var history = $"{Count(failure.Count, "failure", "failures")}, the last at {Time(failure.Last)}: {failure.Message}";
        var body = Lines([failure.Summary]) + Lines([history], "soft");
        return failure.NextTry is { } next
            ? Card("warn", failure.Target, $"next try {Time(next)}", body)
            : Card("bad", failure.Target, "stopped", body + Command($"{AdvisedCommand.Resume}"));
    }

    private string Card(RepairRun run) =>
        Card(
            run.Result switch
            {
                RepairResult.Running => "info",
                RepairResult.Succeeded => "good",
                RepairResult.Failed => "bad",
                _ => "none",
            },
            run.Name ?? "starting",
            run.Ended is { } ended ? $"{run.Result.ToString().ToLowerInvariant()} {Time(ended)}" : $"since {Time(run.Started)}",
            Lines([run.Step, run.Message]) + Lines(run.Actions, "soft")
        );

    private string Card(HeldRepair held) => Card("none", held.Target, "", Lines([held.Summary]) + Lines([held.Reason], "soft"));

    private string Card(Drift drift) =>
        Card(drift.Kind == Drift.Problem ? "bad" : "warn", drift.Target, $"{drift.Kind} since {Time(drift.Since)}", Lines([drift.Text]));

    /// <summary>
    /// Renders a component's card. It includes differences from the spec, because a component can be present but unhealthy.
    /// </summary>
    private string Card(ClusterPart part)
    {
        var drifts = Drifts.Where(drift => drift.Phase == part.Phase).ToList();
        var (tone, state) = part switch
        {
            _ when drifts.Exists(drift => drift.Kind == Drift.Problem) => ("bad", "has a problem"),
            { IsPresent: null } => ("none", "unknown"),
            _ when part.IsPresent == false || drifts.Count > 0 => ("warn", "differs from the spec"),
            { Phase: PhaseIds.Policies } => DescribeEnforcement(),
            _ => ("good", "ok"),
        };
        var differences = drifts.Select(drift => $"{drift.Target}: {drift.Text}");
        return Card(tone, part.LongName, state, Lines([part.Text]) + Lines(differences, "soft"));
    }

    private (string Tone, string State) DescribeEnforcement() =>
        status.View!.Status switch
        {
            { PoliciesWanted: 0 } => ("none", "off"),
            { AuditsPolicies: null } => ("none", "mode not checked"),
            { AuditsPolicies: true } => ("warn", "audit (policies only log)"),
            _ => ("good", "enforced"),
        };

    private string Card(ValidatorReport report)
    {
        var state = ValidatorsView.Health(report) + (report.Delinquent == true ? ", delinquent" : "");

        // Hide the spare's slot if its lag is known. A validator's two nodes are queried at different times, so their slots side by side
        // would suggest a lag that does not exist.
        var slot = report is { Role: ValidatorRoles.Spare, SlotsBehind: not null } ? null : report.Slot;
        var nextLeaderSlot = report.SecondsToLeaderSlot is { } seconds
            ? Time(status.View!.ValidatorsTime.AddSeconds(seconds))
            : ValidatorsView.Leader(report);
        var values = Values(
            ("slot", Number(slot)),
            ("behind", Number(report.SlotsBehind)),
            ("pod", report.Pod?.State),
            ("role", ValidatorsView.Role(report)),
            ("client", ValidatorsView.Client(report)),
            ("identity", report.Identity),
            ("next leader slot", nextLeaderSlot)
        );
        var notes = IsCurrent && Verdict.Explains(report) ? ValidatorsView.ListUpkeep(report) : ValidatorsView.Notes(report);
        return Card(Tone(report), report.Node, state, values + Lines(notes, "soft"));
    }

    private static string Tone(ValidatorReport report) =>
        report switch
        {
            { StoppedOnPurpose: true } => "none",
            // A spare is healthy even while it sees no votes.
            { State: ValidatorState.CaughtUp, Role: ValidatorRoles.Spare } => "good",
            { State: ValidatorState.CaughtUp, IsFailing: false } => "good",
            _ => "bad",
        };

    private string Card(FailoverStatus pair)
    {
        var name = pair.Validator.Name;
        var mode = pair.Validator.Failover;
        var holders = Validators.Where(report => report.Pair == name && report.Role == ValidatorRoles.Holder).Select(report => report.Node);

        // The switch history is updated immediately, so it can be newer than the validators' reports.
        var holder = pair.Switches is [var last, ..] && last.Time > status.View?.ValidatorsTime ? last.Holder : string.Join(", ", holders);
        var state = IsCurrent ? Verdict.Validators.FirstOrDefault(validator => validator.Name == name)?.StateText : null;
        var obstacle = mode != FailoverMode.Off && pair.Obstacle is { } reason ? $"No failover now: {reason}." : null;
        return Card(
            obstacle is null ? "info" : "warn",
            name,
            $"failover: {mode.ToString().ToLowerInvariant()}",
            Values(
                ("state", state),
                ("holder", holder is { Length: > 0 } ? holder : "not seen"),
                ("vote account", pair.Validator.VoteAccount)
            )
                + Lines([obstacle])
                + Lines(pair.Switches?.Select(Describe) ?? ["Its switches could not be read."], "soft")
        );
    }

    private string Describe(SwitchEntry entry)
    {
        var kind = entry.IsFailover ? "failover" : "switch";
        var source = entry.From is null ? "" : $" from {entry.From}";
        var result = entry.Result == SwitchResult.VotedElsewhere ? "voted elsewhere" : entry.Result.ToString().ToLowerInvariant();
        return $"{Time(entry.Time)}: {kind}{source} to {entry.To} by {entry.By}, {result}. Reason: {entry.Reason}.";
    }

    private string Card(NodeFilterReport report)
    {
        if (
            status.View?.Status.Nodes.FirstOrDefault(node => node.Name == report.Node) is { } machine
            && (machine.IsBlank || Verdict.ExplainsNode(machine.Name))
        )
        {
            return Card("warn", report.Node, machine.State, "");
        }

        var values = "";
        if (report.Status is { } agent)
        {
            var traffic = Traffic.Read(agent);
            values = Values(
                ("mode", Choice.Format(agent.Mode)),
                ("packets", Number<ulong>(traffic.Packets)),
                ("dropped", Number<ulong>(traffic.Dropped)),
                ("would drop", Number<ulong>(traffic.WouldDrop)),
                ("quarantined", Number<ulong>(traffic.Quarantined))
            );
        }

        var protection = report.Protection;
        return Card(
            report.Healthy && protection.DropsFloods ? "good" : "warn",
            report.Node,
            protection.Label,
            values + Lines(report.Problems.Prepend(protection.Cause).Concat(report.ListNotes()).Distinct(), "soft") + Fix(protection.Step)
        );
    }

    private string Card(NodeStatus node) =>
        Card(
            node switch
            {
                _ when !IsHealthy(node) => "bad",
                { KubernetesReady: true } => "good",
                _ => "none",
            },
            node.Name,
            (node.Ready && !IsHealthy(node) ? "not ready in Kubernetes" : node.State) + (node.IsCordoned ? ", cordoned" : ""),
            Values(("role", node.Role), ("address", node.Address), ("Talos", node.Talos), ("kubelet", node.Kubelet))
        );

    private string Card(string tone, string title, string state, string body) =>
        $"<article class=\"{tone}\"><header><h3>{Text(title)}</h3><b>{Text(state)}</b></header>{body}</article>\n";

    /// <param name="isOld">True to remove the colors, for cards that show an earlier check.</param>
    private static string Section(string id, string title, IEnumerable<string> cards, bool small = false, bool isOld = false)
    {
        var all = cards.ToList();
        if (all.Count == 0)
        {
            return "";
        }

        var count = all.Count > MaxCards ? $"the first {MaxCards} of {all.Count}" : $"{all.Count}";
        var note = isOld ? $"{count}, as last seen" : count;
        var sectionAttributes = isOld ? " class=\"old\"" : "";
        var cardsClass = small ? "cards small" : "cards";
        return $"<section id=\"{id}\"{sectionAttributes}><h2>{title} <small>{note}</small></h2>\n"
            + $"<div class=\"{cardsClass}\">\n{string.Concat(all.Take(MaxCards))}</div></section>";
    }

    private string Lines(IEnumerable<string?> lines, string kind = "")
    {
        var all = lines.OfType<string>().ToList();
        var shown = all.Count > MaxLines ? [.. all.Take(MaxLines - 1), $"and {all.Count - MaxLines + 1} more"] : all;
        return string.Concat(shown.Select(line => $"<p class=\"{kind}\">{Text(line)}</p>"));
    }

    /// <summary>Renders a definition list, without the empty values.</summary>
    private string Values(params IEnumerable<(string Name, string? Value)> values) =>
        "<dl>"
        + string.Concat(
            values.Where(one => one.Value is { Length: > 0 }).Select(one => $"<div><dt>{one.Name}</dt><dd>{Text(one.Value!)}</dd></div>")
        )
        + "</dl>";

    private string Command(string command) => $"<code>{Text(Commands.CompleteLine(command))}</code>";

    private string Time(DateTimeOffset time)
    {
        var distance = Durations.Format(TimeSpan.FromSeconds(Math.Round((now - time).Duration().TotalSeconds)));
        var clock = time.UtcDateTime.ToString(
            time.UtcDateTime.Date == now.UtcDateTime.Date ? "HH:mm" : "d MMM HH:mm",
            CultureInfo.InvariantCulture
        );
        return $"{clock} UTC ({(time > now ? $"in {distance}" : $"{distance} ago")})";
    }

    /// <summary>Redacts and escapes text. Redaction comes first, because it would not recognize an escaped secret.</summary>
    private string Text(string text) => HtmlPage.Text(BlankMachineCheck.HideFingerprints(Commands.Complete(redactor.Redact(text))));
}
