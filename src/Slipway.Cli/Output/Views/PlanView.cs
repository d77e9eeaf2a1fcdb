using System.Globalization;
using Slipway.Core.Configs;
using Slipway.Core.Leaving;
using Slipway.Core.Operating;
using Slipway.Core.Planning;
using Slipway.MachineConfig;
using Slipway.MachineConfig.Diagnostics;
using Spectre.Console;

namespace Slipway.Cli.Output.Views;

/// <summary>Prints a plan grouped by phase and target, with the cost of each change, then a summary, warnings and losses.</summary>
internal static class PlanView
{
    private const string Indent = "        ";

    /// <param name="details">True to list also the settings that only move to another document of the machine config.</param>
    /// <param name="unchanged">Message for an empty plan that covers only part of the cluster; null when it covers all.</param>
    public static void Write(IAnsiConsole console, Plan plan, bool details, string? unchanged = null)
    {
        WriteChanges(console, plan, details);
        WriteEnd(console, plan, unchanged);
    }

    /// <summary>Prints the actions and the summary. An empty plan has neither.</summary>
    public static void WriteChanges(IAnsiConsole console, Plan plan, bool details)
    {
        FindingsView.WriteSpecNotice(console, plan);
        if (plan.IsEmpty)
        {
            return;
        }

        var actions = console.IsBrief() ? plan.Actions.Select(FirewallDescription.DescribeByRules) : plan.Actions;

        // Keep the order of the run, even if a phase then appears twice: the operator approves this order.
        foreach (var phase in Runs(actions.Select(NameInstallDiskOnce), action => action.Phase))
        {
            console.Line($"[bold]{phase[0].Phase}[/]");
            Dictionary<string, string> shown = [];
            var targets = Runs(phase.Select(action => details ? action : WithoutMoves(action)), action =>
                $"{action.TargetKind} {action.Target}"
            );
            // Consecutive nodes with the same changes are shown together.
            foreach (var alike in Runs(targets, Outline))
            {
                console.Markup("  ");
                console.EndLine(2, string.Join(", ", alike.Select(target => target[0].Target)));
                if (
                    alike[0].Exists(action => action is { Node: not null, Changes.Count: > 0 })
                    && alike.Select(Fingerprint).Distinct().ToList() is [var same]
                    && !shown.TryAdd(same, alike[0][0].Target)
                )
                {
                    console.Line($"    the same as {shown[same]}");
                    continue;
                }

                for (var index = 0; index < alike[0].Count; index++)
                {
                    Write(console, [.. alike.Select(target => target[index])], details);
                }
            }

            console.WriteLine();
        }

        console.Markup("[bold]Plan:[/] ");
        console.EndLine("Plan: ".Length, string.Join("; ", [Totals(plan), .. Versions(plan)]));
        if (!plan.ChangesCluster)
        {
            console.WriteLine($"These changes are only files on this machine. Cluster: {FindingsView.Verdict(plan)}");
        }
    }

    /// <summary>
    /// Prints the part of the plan that must stay visible at the approval prompt: warnings, other findings and data losses.
    /// </summary>
    public static void WriteEnd(IAnsiConsole console, Plan plan, string? unchanged)
    {
        FindingsView.Write(console, plan);
        if (plan.IsEmpty)
        {
            console.WriteLine(unchanged is null || plan.SawNoNode ? FindingsView.Verdict(plan) : unchanged);
            return;
        }

        WriteLosses(console, plan);
    }

    /// <summary>
    /// Removes duplicate mentions of the install disk. An overwritten disk appears only under the data losses, and a disk that already has
    /// Talos only under the consequences.
    /// </summary>
    private static PlannedAction NameInstallDiskOnce(PlannedAction action)
    {
        if (action.DiskText is not { } text)
        {
            return action;
        }

        var hasInstallLoss = action.Loss is not null || action.Disks?.Any(disk => disk is { GetsTalos: true, Lost: not null }) == true;
        var isAmongLosses = text.IsOverwritten && hasInstallLoss;
        return action with
        {
            Summary = action.Summary.Replace(text.InSummary, "", StringComparison.Ordinal),
            Consequences = [.. action.Consequences.Where(consequence => !isAmongLosses || consequence != text.Consequence)],
            Disks = action.Disks?.Where(IsNotNamedElsewhere).ToList(),
        };

        // A disk that loses data is already listed under the data losses, and the install disk under the consequences.
        static bool IsNotNamedElsewhere(PlannedDisk disk) => disk.Lost is null && (!disk.GetsTalos || disk.Volume is not null);
    }

    /// <summary>Prints the data that the plan destroys. This comes last, so that it is on the screen at the approval prompt.</summary>
    private static void WriteLosses(IAnsiConsole console, Plan plan)
    {
        var targets = plan.Actions.Where(action => action.DestroysData).GroupBy(action => action.Target).ToList();
        if (targets.Count == 0)
        {
            return;
        }

        console.WriteLine();
        console.Line($"[bold red]This plan destroys data, which cannot be undone:[/]");
        var width = targets.Max(target => target.Key.Length);
        foreach (var action in targets.SelectMany(target => target))
        {
            var start = $"  {action.Target.PadRight(width)}  ";
            foreach (var disk in (action.Disks ?? []).Where(disk => disk.Lost is not null))
            {
                WriteFate(console, start, "wiped", "red", $"{Describe(disk)}: {disk.Lost}");
            }

            if (action.Loss is { } loss)
            {
                WriteFate(console, start, "lost", "red", loss);
            }
        }
    }

    private static void WriteFate(IAnsiConsole console, string start, string fate, string color, string text)
    {
        var label = $"{fate, -7}";
        console.MarkupInterpolated($"{start}[{color}]{label}[/]");
        console.EndLine(start.Length + label.Length, text, color);
    }

    private static string Describe(PlannedDisk disk) =>
        string.Create(CultureInfo.InvariantCulture, $"{disk.Device}, {disk.Size / 1e9:0} GB, {Identify(disk)}");

    private static string Identify(PlannedDisk disk) =>
        disk is { Serial: null, Wwid: { Length: > 0 } wwid } ? $"WWID {wwid}" : $"serial {disk.Serial ?? "unknown"}";

    /// <summary>For example <c>2 machines will be installed (their disks overwritten), 6 objects created</c>.</summary>
    public static string Totals(Plan plan)
    {
        var live = plan.Actions.Where(action => action.Cost == ActionCost.Live && !IsOnNode(action)).ToLookup(action => action.Kind);
        var builds = plan.Actions.Count(action => action.Phase == PhaseIds.Installers);
        var restarted = plan.Actions.Where(action => action.Cost != ActionCost.Live).Select(action => action.Target);
        var installs = Machines(ActionCost.Install);
        var downgraded = plan
            .Actions.Where(action => action is { Cost: ActionCost.Upgrade, Downgrade: not null })
            .DistinctBy(action => action.Target)
            .Count();
        // An install does not always overwrite a disk, because no installer runs on a machine that already has Talos.
        var overwrites = plan.Actions.Any(action =>
            action.Cost == ActionCost.Install && (action.Disks is null or [] || action.Disks.Any(disk => disk.Lost is not null))
        );
        var wiped = plan
            .Actions.Where(action => action is { Cost: ActionCost.Reboot, Kind: not ActionKind.Update, Disks: not null })
            .Select(action => action.Target)
            .ToList();
        (int Number, string Noun, string Done)[] parts =
        [
            (wiped.Count, "machine", $"wiped ({ShortList.Names(wiped, 5)})"),
            (installs, "machine", overwrites ? $"installed ({(installs == 1 ? "its disk" : "their disks")} overwritten)" : "installed"),
            (Machines(ActionCost.Upgrade) - downgraded, "node", "upgraded"),
            (downgraded, "node", "downgraded"),
            (Machines(ActionCost.Reboot) - wiped.Count, "node", "rebooted"),
            (
                plan.Actions.Where(IsOnNode).Select(action => action.Target).Except(restarted).Count(),
                "node",
                "reconfigured without a reboot"
            ),
            (builds, "installer", "built"),
            (live[ActionKind.Create].Count() - builds, "object", "created"),
            (live[ActionKind.Update].Count(), "object", "updated"),
            (live[ActionKind.Delete].Count(), "object", "deleted"),
            (plan.Actions.Count(action => action.Phase == PhaseIds.Bootstrap), "etcd cluster", "bootstrapped"),
            (plan.Actions.Count(action => action.Phase == ValidatorRestart.Phase), "validator", "restarted"),
            (plan.Actions.Count(action => action.Phase == PhaseIds.ValidatorStop), "validator", "stopped"),
            (plan.Actions.Count(action => action is { Phase: PhaseIds.ValidatorStart, Node: not null }), "validator", "started"),
            (plan.Actions.Count(action => action is { Phase: PhaseIds.ValidatorStart, Node: null }), "validator", "checked for a holder"),
            (plan.Actions.Count(action => action.Phase == PhaseIds.ValidatorEmpty), "validator", "emptied"),
            (plan.Actions.Count(action => action.Phase == PhaseIds.ValidatorRun), "program", "run"),
            (live[ActionKind.Execute].Count(action => action.Phase == PhaseIds.Identities), "validator", "given a holder"),
            (
                live[ActionKind.Execute].Count(action => action.Phase != PhaseIds.Bootstrap && !PhaseIds.IsOfValidators(action.Phase)),
                "other action",
                "performed"
            ),
        ];
        return string.Join(
            ", ",
            parts
                .Where(part => part.Number > 0)
                .Select(
                    (part, index) => $"{part.Number} {part.Noun}{(part.Number == 1 ? "" : "s")} {(index == 0 ? "will be " : "")}{part.Done}"
                )
        );

        int Machines(ActionCost cost) => plan.Actions.Where(action => action.Cost == cost).DistinctBy(action => action.Target).Count();
    }

    private static bool IsOnNode(PlannedAction action) =>
        PhaseIds.IsOfAddresses(action.Phase)
        || action.Phase is PhaseIds.Kubernetes or PhaseIds.FirewallRules or PhaseIds.ControlPlanes or PhaseIds.Workers;

    /// <summary>For example <c>Kubernetes v1.34.1 -> v1.35.0</c>.</summary>
    private static IEnumerable<string> Versions(Plan plan) =>
        plan
            .Actions.SelectMany(action =>
                action
                    .Changes.Where(change => change is { Document: "image", Before: not null, After: not null })
                    .Where(change => action.Phase == PhaseIds.Kubernetes || change.Path == "talos")
                    .Select(change =>
                        (Name: change.Path == "talos" ? "Talos" : "Kubernetes", Before: Tag(change.Before!), After: Tag(change.After!))
                    )
            )
            .Where(change => change.Before != change.After)
            .GroupBy(change => (change.Name, change.After), change => change.Before)
            .Select(upgrade =>
                $"{upgrade.Key.Name} {string.Join(", ", upgrade.Distinct().Order(StringComparer.Ordinal))} -> {upgrade.Key.After}"
            );

    private static string Tag(string image) => image.Split('@')[0].Split(':')[^1];

    /// <summary>Returns a key that is equal for targets whose actions differ only in the values of settings.</summary>
    private static string Outline(List<PlannedAction> target) =>
        string.Join(
            '\n',
            target.SelectMany(action =>
                action
                    .Changes.Select(change => $"{change.Kind} {change.Document} {change.Path} {change.IsMoved} {change.Note}")
                    .Concat(action.Consequences)
                    // Include the disks, so that nodes with different disks are not grouped.
                    .Concat((action.Disks ?? []).Select(disk => $"{disk} {disk.Wwid}"))
                    .Prepend($"{action.Kind} {action.Cost} {action.Summary}")
            )
        );

    /// <summary>Returns a key that is equal for targets with identical actions.</summary>
    private static string Fingerprint(List<PlannedAction> target) =>
        string.Join('\n', target.SelectMany(action => action.Changes).Select(Values).Prepend(Outline(target)));

    private static string Values(ConfigChange change) => change.IsMoved ? "" : $"{change.Before} -> {change.After}";

    /// <summary>
    /// Splits each change into the settings whose values change and those that only move to another document of the machine config. Two
    /// kinds are not split: network changes, because a mistake there makes the node unreachable, and changes with a note.
    /// </summary>
    private static PlannedAction WithoutMoves(PlannedAction action) =>
        action with
        {
            Changes =
            [
                .. action.Changes.SelectMany(change =>
                    change.Unmoved is not { } unmoved || (!change.IsMoved && (change.Note is not null || NetworkChanges.Touches(change)))
                        ? [change]
                        : unmoved.Append(change with { IsMoved = true })
                ),
            ],
        };

    /// <param name="alike">The same action on one node or on several.</param>
    private static void Write(IAnsiConsole console, IReadOnlyList<PlannedAction> alike, bool details)
    {
        var action = alike[0];
        var (sign, color) = Symbols.ForChange(action.Kind);
        console.Write(new Text($"    {sign} ", Style.Parse(color)));
        var (tag, tint) = action is { Cost: ActionCost.Live, DestroysData: true }
            ? ("destroys data", "red")
            : (Choice.Format(action.Cost), Symbols.Color(action.Cost));
        var cost = $"  ({tag})";
        var summary = TextWrapping.Wrap(action.Summary, "    + ".Length + cost.Length, console.GetWidth());
        console.Write(new Text(string.Join("\n      ", summary)));
        console.Write(new Text(cost, Style.Parse(tint)));
        console.WriteLine();
        foreach (var consequence in action.Consequences)
        {
            console.Markup(Indent);
            console.EndLine(Indent.Length, consequence, "red");
        }

        foreach (var disk in (action.Disks ?? []).Where(disk => disk.Lost is null))
        {
            WriteFate(console, Indent, "kept", "green", Describe(disk) + (disk.Volume is { } name ? $": volume {name}" : ""));
        }

        var changes = action
            .Changes.SelectMany((_, index) => Merge([.. alike.Select(same => (same.Target, same.Changes[index]))]))
            .ToLookup(change => change.IsMoved && !details);
        ChangesView.Write(console, changes[false].Select(Shorten), indent: Indent);
        if (changes[true].Any())
        {
            console.Markup(Indent);
            console.EndLine(Indent.Length, "other settings only move to another document of the machine config (-v shows them)");
        }
    }

    /// <summary>Returns one change if it is the same on all nodes; otherwise one change per value, labeled with its nodes.</summary>
    private static IEnumerable<ConfigChange> Merge(IReadOnlyList<(string Node, ConfigChange Change)> changes) =>
        changes.GroupBy(pair => Values(pair.Change)).ToList() is { Count: > 1 } values
            ? values.Select(same =>
                same.First().Change with
                {
                    Document = $"{string.Join(", ", same.Select(pair => pair.Node))}: {changes[0].Change.Document}",
                }
            )
            : [changes[0].Change];

    private static ConfigChange Shorten(ConfigChange change) =>
        change switch
        {
            // Omit a firewall rule's value, which lists every node. The consequences summarize which sources the rules allow.
            { Path: "", DocumentKind: "NetworkRuleConfig", DocumentName: not null } => change with { Before = null, After = null },
            // Only the digest of a previous archive is recorded, so show a description instead.
            { Document: "image", Path: "installer", Before: { } digest } when digest.StartsWith("sha256:", StringComparison.Ordinal) =>
                change with
                {
                    Before = "the archive that was sent last",
                },
            _ => change,
        };

    private static IEnumerable<List<T>> Runs<T>(IEnumerable<T> items, Func<T, string> key)
    {
        List<T> run = [];
        foreach (var item in items)
        {
            if (run.Count > 0 && key(run[0]) != key(item))
            {
                yield return run;
                run = [];
            }

            run.Add(item);
        }

        if (run.Count > 0)
        {
            yield return run;
        }
    }
}
