using Slipway.Cli.Commands;
using Slipway.Cli.Commands.Clusters;
using Slipway.Cli.Input;
using Slipway.Cli.Installers;
using Slipway.Cli.Output;
using Slipway.Cli.Output.Views;
using Slipway.Cli.Reporting;
using Slipway.Core.Diagnosis.Effects;
using Slipway.Core.Journal;
using Slipway.Core.Operating;
using Slipway.Core.Planning;
using Slipway.Core.Ports;
using Slipway.Core.Running;
using Slipway.Core.Spec;
using Slipway.MachineConfig;
using Slipway.MachineConfig.Diagnostics;
using Slipway.Talos.Api;
using Slipway.Talos.Pki;

namespace Slipway.Cli.Composition;

/// <summary>The cluster that a command works on: desired state, state folder and connections.</summary>
public sealed partial record ClusterSession : IAsyncDisposable
{
    public required DesiredState Desired { get; init; }

    public required StateFolder Folder { get; init; }

    public required ITalosFleet Fleet { get; init; }

    public required IClusterConnector Clusters { get; init; }

    public required IHelm Helm { get; init; }

    /// <summary>The Image Factory client; null when schematics need not be registered.</summary>
    public ImageFactoryClient? Factory { get; init; }

    /// <inheritdoc cref="RunPorts.Installers"/>
    internal IInstallerBuilder? Installers { get; set; }

    public required TimeProvider Time { get; init; }

    public required RunOptions Options { get; set; }

    /// <summary>Warnings from all files that were read.</summary>
    public required IReadOnlyList<Diagnostic> Warnings { get; init; }

    /// <summary>All known secrets, to remove them from the output.</summary>
    public required IReadOnlyList<Sensitive> Secrets { get; init; }

    public ClusterSpec Spec => Desired.Spec;

    /// <summary>Opens the cluster that -f names: prints warnings, and removes its secrets from all later output.</summary>
    /// <exception cref="BadInputException">The spec or its files have errors. The exception lists all findings.</exception>
    public static async Task<ClusterSession> OpenAsync(CommandContext context, CancellationToken cancellationToken) =>
        Open(context, await SpecInput.ReadAsync(context, cancellationToken));

    /// <summary>
    /// Opens the cluster for a command that saves no secrets. If there is no secrets file yet, it uses throwaway keys, which avoids
    /// spending seconds on generating an RSA key.
    /// </summary>
    internal static async Task<ClusterSession> OpenToReadAsync(CommandContext context, CancellationToken cancellationToken) =>
        Open(context, await SpecInput.ReadAsync(context, cancellationToken) with { NewSecrets = SecretsOptions.ThrowAway });

    /// <inheritdoc cref="OpenAsync"/>
    public static ClusterSession Open(CommandContext context, SpecInput input)
    {
        var session = context.Environment.Sessions(input);
        session.PrepareOutput(context);
        SimulationWatch.ShareSpec(input.FullPath);
        session.Installers ??= new LocalInstallerBuilder(context, input.Folder);
        return session;
    }

    private void PrepareOutput(CommandContext context)
    {
        context.Output.Redactor.Register(Secrets);
        context.SecretsPath = Desired.SecretsPath;
        context.Output.Commands.Kubeconfig = Folder.Kubeconfig;
        context.Output.Commands.Talosconfig = File.Exists(Folder.Talosconfig) ? Folder.Talosconfig : null;
        DiagnosticsView.WriteRelevant(context, Warnings);
    }

    /// <summary>Returns a context for gathering facts. It reports no progress, and throws on any attempted change.</summary>
    public RunContext ReadOnlyContext() => Context(new ReadOnlyJournal(Folder.Path), new NoReporter());

    /// <param name="approved">The run makes only the changes in this plan; null for no limit.</param>
    public RunContext Context(IJournal journal, IReporter reporter, Plan? approved = null) =>
        new()
        {
            Approved = approved,
            Desired = Desired,
            Ports = Ports(reporter),
            Options = Options,
            Folder = Folder,
            Journal = journal,
        };

    /// <summary>
    /// Creates the runner for operations on this cluster. It asks for approval on the terminal, and writes notes and progress to the
    /// command's output.
    /// </summary>
    /// <param name="observer">Second reporter that gets the events of a run.</param>
    public OperationRunner Operations(CommandContext context, IReporter? observer = null) =>
        new(Desired, Ports(observer ?? new NoReporter()), Options, Folder, new TerminalApprover(context))
        {
            Note = text => context.Output.Note($"{text}"),
            Warn = context.Output.Warn,
            HoldSkipWarnings = context.Output.Warnings.HoldSkipWarnings,
            CheckAdvice = CheckedAdvice.CorrectAsync,
            Progress = () => Reporters.For(context),
            Journal = context.Environment.Journal,
            Mask = context.Output.Redactor.Redact,
            PlanJson = plan => Json.Document("Plan", plan).ToJsonString(Json.Pretty),
        };

    /// <summary>Returns the spec's source, for an operation that edits the spec.</summary>
    internal static SpecSource Source(CommandContext context, SpecInput input) =>
        new(input.File, context.Settings.File == TextFiles.StandardInput ? null : context.FullPath(input.File), input.Text, async spec =>
        {
            await using var changed = context.Environment.Sessions(input with { Place = _ => input.Place(spec) });
            context.Output.Redactor.Register(changed.Secrets);
            return changed.Desired;
        });

    private RunPorts Ports(IReporter reporter) =>
        new()
        {
            Fleet = Fleet,
            Clusters = Clusters,
            Helm = Helm,
            Factory = Factory,
            Installers = Installers,
            Reporter = reporter,
            Time = Time,
        };

    public ValueTask DisposeAsync()
    {
        Factory?.Dispose();
        Clusters.Dispose();
        return Fleet.DisposeAsync();
    }
}
