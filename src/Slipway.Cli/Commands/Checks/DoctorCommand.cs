using System.CommandLine;
using System.CommandLine.Parsing;
using Slipway.Cli.Composition;
using Slipway.Cli.Input;
using Slipway.Cli.Output.Views;
using Slipway.Core.Doctor;
using Slipway.Core.Doctor.Effects;
using Slipway.Core.Troubles.Effects;

namespace Slipway.Cli.Commands.Checks;

internal sealed class DoctorCommand : SlipwayCommand
{
    private readonly NodesOption _nodes = new();

    private readonly TalosconfigOptions _talosconfig = new(
        "use this talosconfig instead of a spec, and check each node against its own machine config"
    );

    private readonly Option<bool> _brief = new("--brief") { Description = "show only warnings and failures, as on a terminal" };

    public DoctorCommand()
        : base(
            "doctor",
            "Diagnose problems on the nodes, and suggest a fix for each. Changes nothing. Exits with code 4 if a "
                + "check fails, or 5 if a check could not run"
        )
    {
        AddOptions([_nodes, .. _talosconfig.All, _brief]);
        Subcommands.Add(new DoctorNetworkCommand());
    }

    public override IReadOnlyList<Example> Examples { get; } =
    [
        new("slipway doctor -f cluster.yaml", "check all nodes and the cluster"),
        new("slipway doctor -f cluster.yaml --node worker1 -v", "show every check of one node"),
        new("slipway doctor -f cluster.yaml -o json", "print JSON for a script"),
        new("slipway doctor --talosconfig ./talosconfig --node 10.0.0.21", "check a node of a cluster that Slipway did not create"),
    ];

    public override bool GivesAdvice => true;

    public override async Task<int> ExecuteAsync(CommandContext context, CancellationToken cancellationToken)
    {
        var names = context.Get(_nodes) ?? [];
        if (_talosconfig.OpenInsteadOfSpec(context, names) is { } strangers)
        {
            await using (strangers)
            {
                context.Output.Note($"no spec: checking nodes against their own config ({strangers.Path}, context {strangers.Context})");
                if (names.Length == 0)
                {
                    context.Output.Note($"only the nodes of that context are checked; 'slipway nodes' lists all nodes");
                }

                return PrintReport(context, await Checkup.RunAsync(strangers.Fleet, null, strangers.Nodes, cancellationToken));
            }
        }

        await using var session = await ClusterSession.OpenToReadAsync(context, cancellationToken);
        var nodes = ChosenNodes.Select(session.Spec, session.Spec.Nodes, names);
        var report = await Checkup.RunAsync(session.Fleet, session.Desired, nodes, cancellationToken);
        var run = session.ReadOnlyContext();
        report =
            names.Length == 0
                ? await ClusterExaminer.CompleteAsync(run, report, cancellationToken)
                : await ClusterExaminer.CompleteAsync(run, report, nodes, cancellationToken);
        return PrintReport(context, report);
    }

    private int PrintReport(CommandContext context, DoctorReport report)
    {
        context.Output.Write("DoctorReport", report, console => DoctorView.Write(console, report, context.Get(_brief)));
        return ExitCode(report);
    }

    internal static int ExitCode(DoctorReport report) =>
        report.Failed > 0 ? ExitCodes.Preflight
        : report.Unknown > 0 ? ExitCodes.Unreachable
        : ExitCodes.Ok;
}

internal sealed class DoctorNetworkCommand : SlipwayCommand
{
    private readonly NodesOption _nodes = new();

    private readonly Option<bool> _brief = new("--brief") { Description = "show only warnings and failures, as on a terminal" };

    private readonly TalosconfigOptions _talosconfig = TalosconfigOptions.ForReading();

    public DoctorNetworkCommand()
        : base(
            "network",
            "Diagnose network problems: pods that cannot connect, a Cilium agent that does not start, an XDP filter that does not attach, "
                + "or packet loss. Changes nothing. Exits with code 4 if a check fails, or 5 if a check could not run"
        )
    {
        AddOptions([_nodes, _brief, .. _talosconfig.All]);
    }

    public override IReadOnlyList<Example> Examples { get; } =
    [
        new("slipway doctor network", "show each problem with its cause and fix"),
        new("slipway doctor network --node worker1 -o json", "print JSON for a script"),
    ];

    public override async Task<int> ExecuteAsync(CommandContext context, CancellationToken cancellationToken)
    {
        // The parser accepts options of 'doctor' before the word 'network', but this command would ignore them, so reject them.
        var doctor = (CommandResult)context.Parsed.CommandResult.Parent!;
        if (doctor.Command.Options.FirstOrDefault(option => doctor.GetResult(option) is { Implicit: false }) is { } misplaced)
        {
            throw TextFiles.Bad(misplaced.Name, "this is an option of 'doctor'", null, "see 'slipway doctor network --help'");
        }

        await using var session = await _talosconfig.OpenSessionAsync(
            context,
            context.Get(_nodes),
            cancellationToken,
            ClusterSession.OpenToReadAsync
        );
        var nodes = _nodes.Select(context, session.Spec);
        using var cluster = session.Clusters.Connect(session.Desired.Kubernetes);
        var report = await new NetworkExaminer(session.Fleet, cluster).ExamineAsync(session.Desired, nodes, cancellationToken);
        context.Output.Write("DoctorReport", report, console => DoctorView.Write(console, report, context.Get(_brief)));
        return DoctorCommand.ExitCode(report);
    }
}
