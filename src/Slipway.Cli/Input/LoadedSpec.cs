using Slipway.Cli.Commands;
using Slipway.Cli.Composition;
using Slipway.Cli.Output.Views;
using Slipway.Core.Files;
using Slipway.Core.Journal;
using Slipway.Core.Preparing;
using Slipway.Core.Spec;
using Slipway.MachineConfig.Diagnostics;

namespace Slipway.Cli.Input;

/// <summary>A valid spec, without the files that it names.</summary>
/// <param name="File">The path as the user wrote it.</param>
internal sealed record LoadedSpec(ClusterSpec Spec, string File, SpecFolder Files)
{
    /// <summary>The errors in the spec's files and variables, which were shown as warnings.</summary>
    public IReadOnlyList<Diagnostic> Errors { get; private init; } = [];

    /// <summary>True if -f names a spec or the default file is not empty. Used by commands that also work without a spec.</summary>
    public static bool Exists(CommandContext context) =>
        context.Settings.File is not null || HasContent(context.FullPath(GlobalOptions.DefaultFile));

    /// <summary>False for a missing file, and for the empty one that a failed 'slipway init > cluster.yaml' leaves behind.</summary>
    public static bool HasContent(string path) => new FileInfo(path) is { Exists: true, Length: > 0 };

    /// <exception cref="BadInputException">The spec cannot be read, or has errors.</exception>
    public static async Task<LoadedSpec> LoadAsync(CommandContext context, CancellationToken cancellationToken) =>
        Load(context, await SpecInput.ReadAsync(context, cancellationToken));

    private static LoadedSpec Load(CommandContext context, SpecInput request)
    {
        var result = request.Read ?? SpecReader.Read(request.File, request.Text);
        if (result.Spec is not { } spec)
        {
            throw new BadInputException(result.Findings);
        }

        context.Output.Commands.Kubeconfig = new StateFolder(Path.Combine(request.StateFolder, spec.Name)).Kubeconfig;
        DiagnosticsView.WriteRelevant(context, result.Findings);
        return new LoadedSpec(spec.WithArchives(path => UserPaths.Resolve(path, request.Folder)), request.File, request.OpenFolder());
    }

    /// <summary>Also reads base configs and patches, for the nodes' addresses. Their errors are only warnings here.</summary>
    /// <exception cref="BadInputException">The spec cannot be read, or has errors.</exception>
    public static async Task<LoadedSpec> LoadWithNetworksAsync(CommandContext context, CancellationToken cancellationToken) =>
        LoadWithNetworks(context, await SpecInput.ReadAsync(context, cancellationToken));

    /// <inheritdoc cref="LoadWithNetworksAsync"/>
    public static LoadedSpec LoadWithNetworks(CommandContext context, SpecInput request)
    {
        var loaded = Load(context, request);
        var findings = new List<Diagnostic>();
        var spec = new DesiredStateBuilder(loaded.Spec, loaded.Files).ReadNetworks(findings);
        var errors = findings.Where(finding => finding.Severity == Severity.Error).Distinct().ToList();
        if (errors.Count > 0)
        {
            DiagnosticsView.WriteRelevant(context, errors);
            context.Output.Warn("addresses and links that config patches or base configs assign to nodes may be missing here");
        }

        return loaded with
        {
            Spec = spec,
            Errors = errors,
        };
    }
}
