using Slipway.Cli;
using Slipway.Cli.Commands;
using Slipway.Cli.Composition;
using Slipway.Cli.Failures;
using Slipway.Cli.Input;
using Slipway.Cli.Output;
using Slipway.Cli.Output.Views;
using Slipway.Core.Evidence;
using Slipway.Core.Failures;
using Slipway.Core.Files;
using Slipway.Core.Fit;
using Slipway.Core.Layouts;
using Slipway.Core.Observing.Effects;
using Slipway.Core.Operating;
using Slipway.Core.Preparing;
using Slipway.Core.Running;
using Slipway.Core.Spec;
using Slipway.MachineConfig;
using Slipway.MachineConfig.Diagnostics;
using Spectre.Console;

namespace Slipway.Rehearsal.Commands;

internal sealed class RehearseCommand : SlipwayCommand
{
    private readonly RehearseOptions _options = new();

    public RehearseCommand()
        : base("rehearse", RehearsalCommand.Summary)
    {
        AddOptions(_options.All);
    }

    public override IReadOnlyList<Example> Examples { get; } =
    [
        new("slipway rehearse", "install 3 control planes and 2 workers, from maintenance mode to network policies"),
        new("slipway rehearse --blank --dir lab", "start machines in maintenance mode, then run 'slipway init' in another terminal"),
        new("slipway rehearse -f cluster.yaml", "use your own spec, patches and base configs"),
        new("slipway rehearse -f cluster.yaml --verify", "also start its validators, and check the result"),
        new("slipway rehearse --control-planes 1 --workers 20 --talos-version v1.12.11", "choose the cluster size and Talos version"),
        new(
            "slipway rehearse --talos-version v1.13.9,cp1=v1.12.11,w1=v1.14.0 --kubernetes-version v1.33.5",
            "simulate a cluster in the middle of an upgrade"
        ),
        new("slipway rehearse --chart ./cilium-1.16.19.tgz", "use Cilium's real chart"),
        new("slipway secrets generate && slipway rehearse --secrets secrets.yaml", "use the same secrets in each rehearsal"),
        new("slipway rehearse --fault never-back:w1", "simulate a machine that does not come back after a reboot"),
        new(
            "slipway rehearse --keep --dir ./lab",
            "keep it running, then in another terminal: kubectl --kubeconfig " + "./lab/.slipway/rehearsal/kubeconfig get nodes"
        ),
    ];

    public override async Task<int> ExecuteAsync(CommandContext context, CancellationToken cancellationToken)
    {
        if (!OperatingSystem.IsLinux())
        {
            throw new SlipwayException(FailureReason.NotSupported, "'slipway rehearse' needs Linux, where all of 127.0.0.0/8 is local")
            {
                Hint = "run it in a container or a virtual machine with Linux",
            };
        }

        if (context.Get(_options.PowerOn) is { } machine)
        {
            await PowerSwitch.PressAsync(context.FullPath(context.Get(_options.Folder) ?? "."), machine, cancellationToken);
            context.Output.Note($"{machine} is switched on");
            return ExitCodes.Ok;
        }

        if (context.Get(_options.Blank) && context.Get(_options.Verify))
        {
            throw TextFiles.Bad("--verify", "cannot be combined with --blank, which builds no cluster", null, "remove one of them");
        }

        var given = context.Get(_options.Folder);
        var folder = given is null ? Directory.CreateTempSubdirectory("slipway-rehearsal-").FullName : context.FullPath(given);
        try
        {
            PrivateFolder(folder);
            // Rehearsal() creates the virtual clock. It must be created in this async flow, so that the clock pauses while this flow is
            // computing.
            await using var session = await StartAsync(context, _options.Rehearsal(context, folder), folder, cancellationToken);
            context.Output.Redactor.Register(session.Cluster.Secrets);
            if (context.Settings.File is not null)
            {
                // The spec that the user passed has the addresses of real machines, so suggested commands must name the rehearsal's spec
                // instead.
                context.Output.Commands.SpecFile = SpecOf(session);
            }

            return context.Get(_options.Blank) ? await StandAsync(context, session, cancellationToken)
                : context.Get(_options.Keep) ? await RunAndStandAsync(context, session, cancellationToken)
                : await RunAsync(context, session, cancellationToken);
        }
        finally
        {
            if (given is null)
            {
                Directory.Delete(folder, recursive: true);
            }
        }
    }

    private async Task<RehearsalSession> StartAsync(
        CommandContext context,
        RehearsalOptions options,
        string folder,
        CancellationToken cancellationToken
    )
    {
        var secrets = _options.Secrets(context);
        if (context.Settings.File is null)
        {
            BeginWith(secrets, folder);
            return await RehearsalSession.StartAsync(options, folder, null, _options.Chart(context), cancellationToken);
        }

        if (context.Get(_options.Blank))
        {
            throw TextFiles.Bad("--blank", "cannot be combined with -f: the spec names other machines", null, "remove one of them");
        }

        var own = await SpecInput.ReadAsync(context, cancellationToken);
        var spec = SpecReader.Read(own.File, own.Text);
        SpecFolder.ThrowIfErrors(spec.Findings);
        // Rehearsed machines can always reach each other, so validate the spec's real network before they replace its nodes.
        var described = new DesiredStateBuilder(spec.Spec!, own.OpenFolder()).ReadNetworks([]);
        SpecFolder.ThrowIfErrors([.. NetworkFit.CheckNewCluster(described, own.File)]);
        SpecFolder.ThrowIfErrors([
            .. from node in described.Nodes
            let lost = LostAddress.Find(node, described.NetworkOf(node))
            where lost is not null
            select Diagnostic.ForFile(own.File, lost.Problem, hint: lost.Fix),
        ]);
        if (secrets is not null && !SpecPlacement.TakesSecrets(spec.Spec!))
        {
            throw TextFiles.Bad(
                "--secrets",
                "cannot be combined with base configs in the spec, which contain their own secrets",
                "a spec without 'configs'",
                "remove --secrets"
            );
        }

        BeginWith(secrets, folder);
        return await RehearsalSession.StartAsync(
            Shaped(options, spec.Spec!) with
            {
                Manifests = context.Get(_options.Verify) ? [.. RehearsalVerification.CreateSources(spec.Spec!)] : [],
            },
            folder,
            own with
            {
                Read = spec,
            },
            _options.Chart(context),
            cancellationToken
        );
    }

    /// <summary>
    /// Writes the secrets file, if secrets were given. Call this after all validation: if a later check failed, rerunning the command would
    /// reject the non-empty folder.
    /// </summary>
    private static void BeginWith(Sensitive? secrets, string folder)
    {
        if (secrets is not null)
        {
            SecretFiles.Create(Path.Combine(folder, SpecPlacement.SecretsFile), secrets);
        }
    }

    private static RehearsalOptions Shaped(RehearsalOptions options, ClusterSpec spec) =>
        options with
        {
            ControlPlanes = spec.ControlPlanes.Count(),
            Workers = spec.Workers.Count(),
            Names = SpecPlacement.Names(spec),
            Talos = spec.Talos,
            TalosByNode = spec.Nodes.Where(node => node.Talos is not null).ToDictionary(node => node.Name, spec.TalosOf),
            Kubernetes = spec.Kubernetes,
        };

    /// <summary>Runs the rehearsal and keeps the machines running for inspection, even if the run fails.</summary>
    private async Task<int> RunAndStandAsync(CommandContext context, RehearsalSession session, CancellationToken cancellationToken)
    {
        int exitCode;
        try
        {
            exitCode = await RunAsync(context, session, cancellationToken);
        }
        catch (SlipwayException error) when (!cancellationToken.IsCancellationRequested)
        {
            exitCode = FailureReport.Create(error, context, cancellationToken).Write(context.Output);
            context.Output.Note($"The machines stay as the run left them; next: slipway doctor -f {ShellText.Quote(SpecOf(session))}");
        }

        await StandAsync(context, session, cancellationToken);
        return exitCode;
    }

    private async Task<int> RunAsync(CommandContext context, RehearsalSession session, CancellationToken cancellationToken)
    {
        context.Output.Message(DescribeSimulation(session));
        var keepsFiles = context.Get(_options.Folder) is not null || context.Get(_options.Keep);
        var wall = context.Environment.Time.GetTimestamp();
        // Rehearsed machines need no approval, even when a fault adds actions that were not in the initial plan.
        var operations = session.Cluster.Operations(context, new PhaseFaults(session.Host)) with
        {
            Approver = new YesApprover { ApprovesUnplanned = true },
        };
        var report = keepsFiles
            ? await operations.RunAsync(UpOperation.Create(), cancellationToken)
            : await RunInTemporaryDirectoryAsync(context, operations, cancellationToken);
        var again = await GatherStatusAsync(session, cancellationToken);
        var proof = context.Get(_options.Verify)
            ? await RehearsalVerification.GatherAsync(session.Cluster.ReadOnlyContext(), cancellationToken)
            : null;
        var result = new Rehearsed(report, again.Converged, again.Pending.Actions.Count, context.Environment.Time.GetElapsedTime(wall))
        {
            Success = proof?.Evidence.Success,
        };
        context.Output.Write("Rehearsal", result, console =>
        {
            ReportView.Write(console, report, keepsFiles);
            console.WriteLine($"  wall clock   {Durations.Format(result.Wall)}");
            console.WriteLine(
                again.Converged
                    ? "A second run would change nothing."
                    : $"A second run would still make {again.Pending.Actions.Count} changes."
            );
            proof?.Write(console);
        });
        if (!keepsFiles && proof is null)
        {
            context.Output.Note($"Add --keep to keep the cluster running, or --dir to keep its files.");
        }

        if (!again.Converged)
        {
            throw new SlipwayException(FailureReason.Unknown, "the run succeeded, but the cluster still differs from the spec")
            {
                Expected = "no pending changes, and all nodes ready",
                Found = again.ApiReady ? $"{again.Pending.Actions.Count} actions pending" : "the Kubernetes API does not respond",
            };
        }

        // Print the result now, because with --keep the command continues until Ctrl-C.
        context.Output.FlushResult();
        return proof?.Evidence.Failed > 0 ? ExitCodes.Preflight : ExitCodes.Ok;
    }

    /// <summary>
    /// Runs the rehearsal without printing follow-up notes. After a failure, those notes would refer to journal and rollback files that are
    /// deleted with the temporary directory.
    /// </summary>
    private static async Task<RunReport> RunInTemporaryDirectoryAsync(
        CommandContext context,
        OperationRunner operations,
        CancellationToken cancellationToken
    )
    {
        var withoutNotes = operations with { Note = _ => { } };
        try
        {
            return await withoutNotes.RunAsync(UpOperation.Create(), cancellationToken);
        }
        catch (SlipwayException) when (!cancellationToken.IsCancellationRequested)
        {
            context.Output.Note($"The files of this rehearsal are deleted. Add --dir to keep them, or --keep to inspect the machines.");
            throw;
        }
    }

    private static string DescribeSimulation(RehearsalSession session)
    {
        var spec = session.Cluster.Spec;
        var chart = spec.Cilium.Chart.Kind == ChartSourceKind.StandIn ? " Cilium's chart is a small stub (see --chart)." : "";
        var agents =
            !spec.Nodes.Any(node => AgentConfigJson.IsWanted(spec, node)) ? ""
            : session.Host.RunsAgents ? " Real filter agents run, each in its own network namespace."
            : " The filter agents are simulated (see --agent).";
        return $"The times below are simulated.{chart}{agents}";
    }

    private static Task<ClusterStatus> GatherStatusAsync(RehearsalSession session, CancellationToken cancellationToken) =>
        ClusterStatus.GatherAsync(session.Cluster.ReadOnlyContext(), cancellationToken);

    private async Task<int> StandAsync(CommandContext context, RehearsalSession session, CancellationToken cancellationToken)
    {
        var practiceKey = Path.Combine(session.Folder, "practice-key.json");
        if (context.Get(_options.Blank) && !Path.Exists(practiceKey))
        {
            SecretFiles.Create(practiceKey, Keypairs.Generate().Json);
        }

        session.Host.ServeClientsOn(context.Environment.Time);
        var power = PowerSwitch.ServeAsync(session.Host, session.Folder, cancellationToken);
        // Keep this message on one line, because scripts wait for it in the output.
        context.Output.Note(
            context.Get(_options.Blank)
                ? (FormattableString)$"Blank machines are running; press Ctrl-C to stop. Next, in another terminal: {FirstStep(session)}"
                : $"The machines are running, with their files in {session.Folder}; press Ctrl-C to stop"
        );
        if (File.Exists(session.Cluster.Folder.Kubeconfig))
        {
            context.Output.Note($"  kubectl --kubeconfig {ShellText.Quote(session.Cluster.Folder.Kubeconfig)} get nodes,pods -A");
            context.Output.Note($"  helm --kubeconfig {ShellText.Quote(session.Cluster.Folder.Kubeconfig)} list -A");
            context.Output.Note(
                $"  talosctl --talosconfig {ShellText.Quote(session.Cluster.Folder.Talosconfig)} -n {session.Host.Nodes[0].Address} version"
            );
        }

        if (!context.Get(_options.Blank))
        {
            context.Output.Note($"  cd {ShellText.Quote(session.Folder)} && slipway status    # run Slipway's commands in that directory");
            context.Output.Note($"  slipway rehearse {PowerSwitch.Option} NODE    # there, after a shutdown");
        }

        await Task.WhenAll(power, FlowAsync(context.Environment.Time, session.Host.Time, cancellationToken));
        return ExitCodes.Ok;
    }

    /// <summary>Advances the virtual clock at least as fast as real time, so that other processes see the nodes' timed behavior.</summary>
    private static async Task FlowAsync(TimeProvider wall, TimeProvider machines, CancellationToken cancellationToken)
    {
        var step = TimeSpan.FromSeconds(1);
        try
        {
            while (true)
            {
                await Task.Delay(step, wall, cancellationToken);
                await Task.Delay(step, machines, cancellationToken);
            }
        }
        catch (OperationCanceledException)
        {
            // Ctrl-C is the normal way to stop.
        }
    }

    private static string FirstStep(RehearsalSession session)
    {
        var machines = session.Host.Nodes;
        var ranges = machines
            .Select(machine => machine.Address.GetAddressBytes())
            .GroupBy(bytes => string.Join('.', bytes[..3]), bytes => bytes[3])
            .Select(block => block.Count() == 1 ? $"{block.Key}.{block.First()}" : $"{block.Key}.{block.First()}-{block.Last()}");
        var controlPlanes = machines.Count(machine => machine.Role == NodeRole.ControlPlane);
        var option = controlPlanes == 3 ? "" : $" --control-planes {controlPlanes}";
        return $"cd {ShellText.Quote(session.Folder)} && slipway init --nodes {string.Join(',', ranges)}{option} > cluster.yaml";
    }

    private static string SpecOf(RehearsalSession session) => Path.Combine(session.Folder, "cluster.yaml");

    private static void PrivateFolder(string folder)
    {
        if (Directory.Exists(folder) && Directory.EnumerateFileSystemEntries(folder).Any())
        {
            throw TextFiles.Bad(
                "--dir",
                $"{folder} is not empty",
                "a new or empty directory",
                "its secrets and journal belong to other machines"
            );
        }

        PrivateFiles.EnsureFolder(folder);
    }

    private sealed record Rehearsed(RunReport Report, bool Converged, int ActionsLeft, TimeSpan Wall)
    {
        /// <summary>Null without --verify.</summary>
        public IReadOnlyList<SuccessLine>? Success { get; init; }
    }
}
