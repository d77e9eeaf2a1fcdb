using System.CommandLine;
using Slipway.Cli.Completion;
using Slipway.Cli.Composition;
using Slipway.Cli.Input;
using Slipway.Cli.Installers;
using Slipway.Cli.Output.Pages;
using Slipway.Cli.Output.Views;
using Slipway.Core.Cilium;
using Slipway.Core.Evidence;
using Slipway.Core.Evidence.Effects;
using Slipway.Core.Failures;
using Slipway.Core.Files;
using Slipway.Core.Layouts;
using Slipway.Core.Ports;
using Slipway.Core.Probes.Effects;
using Slipway.Core.Spec;
using Spectre.Console;

namespace Slipway.Cli.Commands.Checks;

internal sealed class VerifyCommand : SlipwayCommand
{
    private readonly Option<string?> _html = new("--html")
    {
        Description = "also write the report to this file, as a self-contained HTML page",
        HelpName = "file",
        CompletionSources = { FileCompletions.Source(".html") },
    };

    private readonly Option<bool> _brief = new("--brief") { Description = "show only the eight success criteria, next steps and failures" };

    private readonly Option<bool> _passive = new("--passive")
    {
        Description = "only read the cluster's state; do not start probe pods to test connections and network policies",
    };

    private readonly Option<bool> _suite = new("--connectivity-test")
    {
        Description = "also run 'cilium connectivity test', which takes several minutes and requires the Cilium CLI on the PATH",
    };

    private readonly Option<string?> _provoke = new("--provoke-guard")
    {
        Description =
            "also load-test the XDP filter on this node: a pod sends up to 100,000 packets/s to exceed the rate limits for unknown "
            + "senders. In mode guard, the filter then enforces these rate limits for about 95 s",
        HelpName = "node",
    };

    private readonly NodesOption _nodes = NodesOption.ForFinding();

    private readonly TalosconfigOptions _talosconfig = TalosconfigOptions.ForReading();

    public VerifyCommand()
        : base(
            "verify",
            "Verify that Cilium, network policies and the XDP filter work. With -v, shows the evidence. Exits with code 4 if a "
                + "criterion fails, or 5 if one could not be checked"
        )
    {
        AddOptions([_brief, _html, _passive, _suite, _provoke, _nodes, .. _talosconfig.All]);
    }

    public override IReadOnlyList<Example> Examples { get; } =
    [
        new("slipway verify -f cluster.yaml", "show the success criteria, and whatever needs attention"),
        new("slipway verify -f cluster.yaml -v", "show each criterion with its evidence"),
        new("slipway verify -f cluster.yaml --html report.html", "also write the report as an HTML page"),
        new("slipway verify -f cluster.yaml --passive", "verify without starting probe pods"),
        new("slipway verify --provoke-guard worker1", "compare the packet loss of staked and unstaked senders under load"),
        new("slipway verify -f cluster.yaml -o json", "print JSON for a script"),
    ];

    public override async Task<int> ExecuteAsync(CommandContext context, CancellationToken cancellationToken)
    {
        var file = context.Get(_html);
        if (file is not null && !File.Exists(context.FullPath(file)))
        {
            // The checks may take minutes, so first verify that the path is writable.
            Write(context, file, path =>
                File.OpenHandle(path, FileMode.CreateNew, FileAccess.Write, options: FileOptions.DeleteOnClose).Dispose()
            );
        }

        await using var session = await _talosconfig.OpenWholeAsync(context, _nodes, cancellationToken, ClusterSession.OpenToReadAsync);
        var provoked = SelectProvoked(context, session.Spec);
        var run = session.ReadOnlyContext();
        var suite = context.Get(_suite)
            ? await new SuiteNamespaces(run.Kubernetes, session.Time, context.Output.Warn).RunAsync(
                () =>
                    CiliumCli.TestConnectivityAsync(
                        session.Folder.Kubeconfig,
                        CiliumPlanner.IsAudit(run.Wanted.CiliumValues),
                        context.Environment.Variable,
                        line => context.Output.Note($"{line}"),
                        cancellationToken
                    ),
                cancellationToken
            )
            : null;
        var report = await EvidenceGatherer.GatherAsync(
            run,
            context.Get(_passive) ? null : ReadProbeAsync,
            suite,
            provoked,
            (reason, limit) => context.Output.Note($"Waiting up to {Math.Ceiling(limit.TotalMinutes)} min for newer results: {reason}"),
            cancellationToken
        );
        Action<IAnsiConsole, EvidenceReport> view = context.Get(_brief) ? EvidenceView.WriteBriefly : EvidenceView.Write;
        context.Output.Write("EvidenceReport", report, console => view(console, report));
        if (file is not null)
        {
            Write(context, file, path => UserFiles.Write(path, context.Output.Redactor.Redact(EvidencePage.Render(report))));
            context.Output.Note($"Report written to {file}");
        }

        return report.Failed > 0 ? ExitCodes.Preflight
            : report.Unknown > 0 ? ExitCodes.Unreachable
            : ExitCodes.Ok;
    }

    private static async Task<byte[]> ReadProbeAsync(CancellationToken cancellationToken)
    {
        try
        {
            return await ProbeProgram.ReadAsync(cancellationToken);
        }
        catch (SlipwayException) when (SimulationWatch.IsSimulated)
        {
            // Continue without the probe binary: a plain build does not include it, and simulated pods never run it.
            return [];
        }
    }

    private NodeSpec? SelectProvoked(CommandContext context, ClusterSpec spec)
    {
        if (context.Get(_provoke) is not { } name)
        {
            return null;
        }

        var node = ChosenNodes.SelectOne(spec, [name], _provoke.Name);
        return context.Get(_passive)
                ? throw TextFiles.Bad(_provoke.Name, "needs probe pods, which --passive disables", "only one of the two")
            : !spec.Xdp.Mode.MayDrop() || !AgentConfigJson.IsWanted(spec, node)
                ? throw TextFiles.Bad(
                    _provoke.Name,
                    $"{node.Name} has no XDP filter in mode guard or enforce",
                    "a validator's node, and xdp.mode: guard"
                )
            : node;
    }

    private static void Write(CommandContext context, string file, Action<string> write)
    {
        try
        {
            write(context.FullPath(file));
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            throw TextFiles.Bad("--html", $"cannot write {file}: {error.Message}", null, "check free space and permissions");
        }
    }
}
