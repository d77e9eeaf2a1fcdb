using Slipway.Core.Etcd;
using Slipway.Core.Filter;
using Slipway.Core.Leaving;
using Slipway.Core.Planning;
using Slipway.Core.Running;
using Slipway.MachineConfig.Diagnostics;
using Spectre.Console;

namespace Slipway.Cli.Output.Views;

/// <summary>Prints the result of a run and the next steps.</summary>
public static class ReportView
{
    public static void Write(IAnsiConsole console, RunReport report) => Write(console, report, keepsFiles: true);

    /// <param name="keepsFiles">False if the state directory is about to be deleted, so its paths should not be printed.</param>
    internal static void Write(IAnsiConsole console, RunReport report, bool keepsFiles)
    {
        // No run was needed, and the plan has already reported that.
        if (report is { Phases: [], Done: [] })
        {
            return;
        }

        // A validator operation queries only Kubernetes, so it has no node data to show.
        var restartsValidators = report.Phases is [var only] && PhaseIds.IsOfValidators(only.Phase);
        var showsNodes = !console.IsBrief() || report.Done.Any(ChangesNodeTable);
        if (report.Nodes.Count > 0 && !restartsValidators && showsNodes)
        {
            console.Table(
                report.Nodes,
                new("NODE", node => node.Name),
                new("ADDRESS", node => node.Address),
                new("ROLE", node => node.Role),
                new("TALOS", node => node.Talos),
                new("STATE", node => node.State)
            );
            console.WriteLine();
        }

        foreach (var warning in report.Warnings)
        {
            console.Markup("[yellow]warning:[/] ");
            console.EndLine("warning: ".Length, ConsoleLines.Flatten(warning));
        }

        var effects = report.Done.Count switch
        {
            0 => "no changes needed",
            1 => "1 change",
            var many => $"{many} changes",
        };
        // Only some runs verify the whole cluster at the end.
        var isVerified = report.Phases.Any(phase => phase.Phase == PhaseIds.Verify);
        var result = isVerified ? $"{report.Cluster} is up" : "done";
        console.Line($"[green]{result}:[/] {effects} in {Durations.Format(report.Elapsed)}");
        if (!keepsFiles)
        {
            return;
        }

        if (!console.IsBrief())
        {
            console.WriteLine($"  journal      {report.JournalFolder}");
        }

        if (restartsValidators)
        {
            console.WriteLine($"  next         {CommandPrinter.Line(console, "slipway validator status")}");
            return;
        }

        // On a terminal, mention the client configs only when they are new.
        var showsConfigs = !console.IsBrief() || report.Done.Any(action => action.Phase == PhaseIds.Access);
        if (showsConfigs)
        {
            WriteClientConfigs(console, report);
        }

        WriteNextSteps(console, report, isVerified, suggestsKubectl: showsConfigs);
    }

    /// <summary>Checks whether the action may have changed a node's row in the table. A live config change does not.</summary>
    private static bool ChangesNodeTable(PlannedAction action) =>
        action.Node is not null && action is not { Kind: ActionKind.Update, Cost: ActionCost.Live };

    /// <summary>Prints the paths of the client configs. A fresh clone has none, and not every run writes them.</summary>
    private static void WriteClientConfigs(IAnsiConsole console, RunReport report)
    {
        if (File.Exists(report.Talosconfig))
        {
            console.WriteLine($"  talosconfig  {report.Talosconfig}");
        }

        if (File.Exists(report.Kubeconfig))
        {
            console.WriteLine($"  kubeconfig   {report.Kubeconfig}");
        }
    }

    private static void WriteNextSteps(IAnsiConsole console, RunReport report, bool isVerified, bool suggestsKubectl)
    {
        // After these runs, nodes may still be missing, including the one at the endpoint that kubectl needs.
        var mayLackNodes = !isVerified && report.Phases.Any(phase => phase.Phase is RestorePlanner.Phase or DeparturePlanner.ResetId);
        if (mayLackNodes || !File.Exists(report.Kubeconfig))
        {
            console.WriteLine($"  next         {CommandPrinter.Line(console, "slipway status")}");
            return;
        }

        var verify = $"{CommandPrinter.Line(console, "slipway verify")}    (tests connections and network policies)";
        if (suggestsKubectl)
        {
            console.WriteLine($"  next         kubectl --kubeconfig {ShellText.Quote(report.Kubeconfig)} get nodes");
            console.WriteLine($"               {verify}");
        }
        else
        {
            console.WriteLine($"  next         {verify}");
        }

        if (isVerified)
        {
            WriteFilterSteps(console, report);
        }
    }

    private static void WriteFilterSteps(IAnsiConsole console, RunReport report)
    {
        var unprotected = report.Filters.Where(filter => filter.Value is { Step: not null, State: not FilterState.Unknown });
        foreach (var nodes in unprotected.GroupBy(filter => filter.Value.Fix, filter => filter.Key))
        {
            console.Paragraph("               ", $"the XDP filter on {ShortList.Names([.. nodes], 3)} drops no flood yet: {nodes.Key}");
        }
    }
}
