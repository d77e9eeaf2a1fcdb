using System.CommandLine;
using Slipway.Cli.Composition;
using Slipway.Cli.Input;
using Slipway.Cli.Output.Views;
using Slipway.Core.Troubles.Effects;

namespace Slipway.Cli.Commands.Checks;

internal sealed class DoctorNetworkCommand : SlipwayCommand
{
    private readonly NodesOption _nodes = new("only this node; repeatable (default: all)");

    private readonly Option<bool> _brief = new("--brief") { Description = "show only warnings and failures" };

    public DoctorNetworkCommand()
        : base("network", "Find out why pods cannot talk, Cilium does not start, XDP does not attach, or packets are lost; changes nothing")
    {
        AddOptions(_nodes, _brief);
    }

    public override IReadOnlyList<Example> Examples { get; } =
    [
        new("slipway doctor network --brief", "each problem with its cause and fix; exit code 4 when there is one"),
        new("slipway doctor network --node w1 -o json", "for a script"),
    ];

    public override async Task<int> ExecuteAsync(CommandContext context, CancellationToken cancellationToken)
    {
        await using var session = await ClusterSession.OpenAsync(context, cancellationToken);
        var nodes = ChosenNodes.Select(session.Spec, session.Spec.Nodes, context.Get(_nodes) ?? []);
        using var cluster = session.Clusters.Connect(session.Desired.Kubernetes);
        var report = await new NetworkExaminer(session.Fleet, cluster).ExamineAsync(session.Desired, nodes, cancellationToken);
        context.Output.Write("DoctorReport", report, console => DoctorView.Write(console, report, context.Get(_brief)));
        return DoctorCommand.ExitCode(report);
    }
}
