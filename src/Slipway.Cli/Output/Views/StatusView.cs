using Slipway.Core.Daemon;
using Slipway.Core.Filter;
using Slipway.Core.Observing.Effects;
using Slipway.Core.Policies.Simulation;
using Slipway.MachineConfig.Diagnostics;
using Spectre.Console;

namespace Slipway.Cli.Output.Views;

/// <summary>Prints the state of a cluster on one screen.</summary>
internal static class StatusView
{
    public static void Write(IAnsiConsole console, ClusterStatus status)
    {
        var verdict = status.Judge();
        var matchesSpec = status.Converged || verdict.Findings.Count == 0;
        FindingsView.WriteSpecNotice(console, status.Pending);
        console.Line($"[bold]{status.Cluster}[/]");
        foreach (var part in ClusterPart.List(status, verdict))
        {
            Row(part.Name.ToLowerInvariant(), part.Text, part.IsPresent == true);
        }

        if (status.Bootstrapped)
        {
            // Show the per-node policy modes only if the cluster's policies could be read or the spec gives a node a host policy. Otherwise
            // the policies row already says that they are unknown.
            if (status.Gaps.Policies is null || status.Protection.Any(node => node.Policies is not null))
            {
                WritePolicyModes();
            }

            if (status.SuspendedPolicies.Count > 0)
            {
                Row("", $"audit mode suspends {ShortList.Names(status.SuspendedPolicies, 5)}", isGood: false);
            }

            if (status.Reachable.Count > 0)
            {
                Row(
                    "open ports",
                    ReachGroup.Describe(status.Reachable),
                    status.Reachable.All(group => group is { Internal: [], Unexpected: [] })
                );
            }

            WriteFilters();
        }

        foreach (var (index, validator) in verdict.Validators.Index())
        {
            Row(index == 0 ? "validators" : "", $"{validator.Name}: {validator.StateText}", validator.Fault is null);
        }

        if (status.Daemon is { } daemon)
        {
            WriteDaemon(console, daemon);
        }

        console.WriteLine();

        console.Table(
            status.Nodes,
            new("NODE", node => node.Name),
            new("ADDRESS", node => node.Address),
            new("ROLE", node => node.Role),
            new("TALOS", node => node.Talos),
            new("STATE", node => node.State.ReplaceLineEndings(" "), node => node.Ready ? Color.Green : Color.Yellow),
            new("KUBERNETES", Kubernetes)
        );
        console.WriteLine();
        if (status.Validators.Count > 0)
        {
            ValidatorsView.Write(console, status.Validators, verdict.Explains);
            console.WriteLine();
        }

        var told = status.Pending.ConditionWarnings.Where(verdict.Explains).Select(warning => warning.Text);
        FindingsView.WriteWarnings(console, status.Pending, except: told);
        if (matchesSpec)
        {
            console.WriteLine(verdict.Findings.Count == 0 ? "The cluster matches the spec." : "The cluster matches the spec, but:");
        }

        VerdictView.Write(console, verdict.Findings);

        void WritePolicyModes()
        {
            var groups = status
                .Protection.Where(node => node.Policies is not null)
                .GroupBy(node => node.Policies!, node => node.Node)
                .ToList();
            var text = string.Join("; ", groups.Select(nodes => $"{Describe(nodes.Key)} on {ShortList.Names([.. nodes], 5)}"));
            Row("", groups.Count > 0 ? text : "no node has a host policy", groups.Count > 0 && groups.All(nodes => nodes.Key == "enforce"));
        }

        void WriteFilters()
        {
            var groups = status
                .ValidatorProtection.GroupBy(
                    node =>
                        (
                            Mode: node.IsFilterMissing ? node.FilterProtection!.Label : node.Filter,
                            node.RunningFilter,
                            Protection: node.FilterProtection!
                        ),
                    node => node.Node
                )
                .ToList();
            if (groups.Count == 0)
            {
                Row("filter", "off", isGood: false);
            }

            foreach (var (index, nodes) in groups.Index())
            {
                var (mode, running, protection) = nodes.Key;
                var names = ShortList.Names([.. nodes], 5);
                var isActive = protection.DropsFloods || protection.State == FilterState.Observing;
                var off = groups.Count == 1 ? "off" : $"off on {names}";
                var unwanted = isActive ? $"{running} on {names}, but off in the spec" : off;
                Row(index == 0 ? "filter" : "", mode is null ? unwanted : $"{mode} on {names}", mode is not null && protection.DropsFloods);
                // Skip a filter whose state is unknown, or that is enabled but missing. The findings at the end of the output explain these
                // cases and suggest a fix.
                if (protection.State != FilterState.Unknown && !(protection.State == FilterState.Missing && mode is not null))
                {
                    // Suggest the filter's fix only if the cluster matches the spec. Otherwise it may fail, for example while a node is
                    // down.
                    var fix = matchesSpec ? protection.Fix : null;
                    Row("", fix is null ? $"{protection}" : $"{protection}; {fix}", protection.DropsFloods);
                }
            }
        }

        void Row(string label, string text, bool isGood) => console.Paragraph($"  {label, -11} ", text, isGood ? "green" : "yellow");
    }

    public static void WriteDaemon(IAnsiConsole console, DaemonStatus daemon)
    {
        string[] lines =
        [
            .. daemon.Unknown is { } unknown ? [$"unknown: {unknown}"] : (string[])[],
            .. daemon.Pause is { } pause ? [$"paused: {pause}"] : (string[])[],
            .. daemon.Approvals.Select(command => $"a reinstall needs approval: {CommandPrinter.Line(console, command)}"),
            .. daemon.Holds.Select(hold => $"held: {hold}"),
            .. daemon.Stopped.Select(failure => $"stopped: {failure.Target}: {failure.Summary}: {failure.Message}"),
        ];
        foreach (var (index, line) in lines.DefaultIfEmpty("nothing is blocking repairs").Index())
        {
            console.DataLine($"  {(index == 0 ? "repairs" : ""), -11} [{(lines.Length == 0 ? "default" : "yellow")}]{line}[/]");
        }
    }

    private static string Describe(string mode) => mode == "audit" ? $"{mode} (policies only log)" : mode;

    private static string? Kubernetes(NodeStatus node)
    {
        if (node.KubernetesReady is not { } ready)
        {
            return null;
        }

        var readiness = ready ? "Ready" : "NotReady";
        var cordon = node.IsCordoned ? ", cordoned" : "";
        return $"{readiness}{cordon}, {node.Kubelet}";
    }
}
