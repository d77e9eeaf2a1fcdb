using System.CommandLine;
using Slipway.Cli.Composition;
using Slipway.Cli.Input;
using Slipway.Cli.Output.Views;
using Slipway.Core.Failures;
using Slipway.Core.Versions;
using Slipway.Core.Versions.Effects;
using Slipway.MachineConfig.Diagnostics;
using Slipway.MachineConfig.Versions;

namespace Slipway.Cli.Commands.Clusters;

internal sealed class VersionsCommand : SlipwayCommand
{
    private readonly Option<bool> _known = new("--known") { Description = "list all releases that Slipway knows; does not require a spec" };

    private readonly Option<bool> _offline = new("--offline") { Description = "read only the spec, without contacting the nodes" };

    private readonly NodesOption _nodes = NodesOption.ForFinding();

    private readonly TalosconfigOptions _talosconfig = TalosconfigOptions.ForReading();

    public VersionsCommand()
        : base(
            "versions",
            "Show the running Talos, Kubernetes, Cilium and Agave versions. Also shows the newest known releases and the next upgrade "
                + "step. Exits with code 5 if a version of the spec's cluster, or of a cluster that an option names, could not be read"
        ) => AddOptions([_known, _offline, _nodes, .. _talosconfig.All]);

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
        var hasSpec = LoadedSpec.Exists(context);
        var isOffline = context.Get(_known) || context.Get(_offline);
        if (isOffline)
        {
            _talosconfig.ThrowIfGiven(context, "cannot be combined with --known or --offline, which contact no node", _nodes);
        }

        var namesCluster = _talosconfig.AreGiven(context) || context.Get(_nodes) is [_, ..];
        if (context.Get(_known) || (!hasSpec && !namesCluster))
        {
            var hasTalosconfig = !isOffline && TalosconfigNodes.FindDefaultPath(context) is not null;
            PrintKnown(context, hasTalosconfig ? await TryReadAsync(context, now, cancellationToken) : null, now);
            return ExitCodes.Ok;
        }

        var report = isOffline
            ? VersionReport.Create((await LoadedSpec.LoadAsync(context, cancellationToken)).Spec, RunningVersions.NotAsked, now)
            : await ReadAsync(context, now, cancellationToken);
        context.Output.Write("Versions", report, console => VersionsView.Write(console, report, now));
        return report.Unknown.Count > 0 ? ExitCodes.Unreachable : ExitCodes.Ok;
    }

    /// <summary>
    /// Prints the known releases, with the running versions if available. Without a spec or a cluster option, scripts expect the
    /// KnownVersions document and exit code 0, even if a default talosconfig exists.
    /// </summary>
    private static void PrintKnown(CommandContext context, VersionReport? running, DateTimeOffset now)
    {
        var known = KnownVersions.Create(VersionTable.Known) with { Running = running };
        context.Output.Write("KnownVersions", known, console =>
        {
            if (running is null)
            {
                VersionsView.Write(console, known, now);
            }
            else
            {
                VersionsView.Write(console, running, now);
            }
        });
    }

    private async Task<VersionReport?> TryReadAsync(CommandContext context, DateTimeOffset now, CancellationToken cancellationToken)
    {
        try
        {
            return await ReadAsync(context, now, cancellationToken);
        }
        catch (Exception error) when (error is SlipwayException or BadInputException && !cancellationToken.IsCancellationRequested)
        {
            context.Output.Warn($"the running versions are unknown: {error.Message}");
            return null;
        }
    }

    private async Task<VersionReport> ReadAsync(CommandContext context, DateTimeOffset now, CancellationToken cancellationToken)
    {
        await using var session = await _talosconfig.OpenWholeAsync(context, _nodes, cancellationToken);
        return VersionReport.Create(session.Spec, await VersionFacts.GatherAsync(session.ReadOnlyContext(), cancellationToken), now);
    }
}
