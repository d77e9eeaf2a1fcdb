using System.CommandLine;
using Slipway.Cli.Composition;
using Slipway.Cli.Input;
using Slipway.Cli.Output.Views;
using Slipway.Core.Versions;
using Slipway.Core.Versions.Effects;
using Slipway.MachineConfig.Versions;

namespace Slipway.Cli.Commands.Clusters;

internal sealed class VersionsCommand : SlipwayCommand
{
    private readonly Option<bool> _known = new("--known") { Description = "list all releases that Slipway knows; does not require a spec" };

    private readonly Option<bool> _offline = new("--offline") { Description = "read only the spec, without contacting the nodes" };

    public VersionsCommand()
        : base(
            "versions",
            "Show the running Talos, Kubernetes, Cilium and Agave versions. Also shows the newest known releases and the next upgrade "
                + "step. Exits with code 5 if a version could not be read"
        ) => AddOptions(_known, _offline);

    public override IReadOnlyList<Example> Examples { get; } =
    [
        new("slipway versions -f cluster.yaml", "check the versions before an upgrade"),
        new(
            "slipway versions --known",
            "list the releases, their compatibility and end-of-life dates, and combinations that are known to fail"
        ),
    ];

    public override async Task<int> ExecuteAsync(CommandContext context, CancellationToken cancellationToken)
    {
        var now = context.Environment.Time.GetUtcNow();
        if (context.Get(_known) || !LoadedSpec.Exists(context))
        {
            var known = KnownVersions.Create(VersionTable.Known);
            context.Output.Write("KnownVersions", known, console => VersionsView.Write(console, known, now));
            return ExitCodes.Ok;
        }

        VersionReport report;
        if (context.Get(_offline))
        {
            report = VersionReport.Create((await LoadedSpec.LoadAsync(context, cancellationToken)).Spec, RunningVersions.NotAsked, now);
        }
        else
        {
            await using var session = await ClusterSession.OpenAsync(context, cancellationToken);
            report = VersionReport.Create(session.Spec, await VersionFacts.GatherAsync(session.ReadOnlyContext(), cancellationToken), now);
        }

        context.Output.Write("Versions", report, console => VersionsView.Write(console, report, now));
        return report.Unknown.Count > 0 ? ExitCodes.Unreachable : ExitCodes.Ok;
    }
}
