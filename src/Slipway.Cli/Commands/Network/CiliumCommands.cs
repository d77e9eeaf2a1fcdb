using System.CommandLine;
using System.Text.Json.Nodes;
using Slipway.Cli.Completion;
using Slipway.Cli.Composition;
using Slipway.Cli.Input;
using Slipway.Cli.Output;
using Slipway.Cli.Output.Views;
using Slipway.Core.Cilium;
using Slipway.Core.Cilium.Effects;
using Slipway.Core.Ports;
using Slipway.Core.Spec;
using Slipway.MachineConfig;
using Slipway.MachineConfig.Diagnostics;
using Slipway.MachineConfig.Versions;
using Spectre.Console;

namespace Slipway.Cli.Commands.Network;

/// <summary>Prints the chart values that 'slipway up' would install Cilium with.</summary>
internal sealed class CiliumValuesCommand : SlipwayCommand
{
    private readonly Option<bool> _reveal = RevealOption.Create();

    public CiliumValuesCommand()
        : base("values", "Print Cilium's Helm values, each with its reason. Does not contact the cluster")
    {
        Options.Add(_reveal);
    }

    public override IReadOnlyList<Example> Examples { get; } =
    [
        new("slipway cilium values -f cluster.yaml", "print YAML with a comment above each value, and with secrets masked"),
        new("slipway cilium values -f cluster.yaml --show-secrets", "print complete YAML for 'helm install --values'"),
        new("slipway cilium values -f cluster.yaml -o json", "print the path, value and reason of each setting as JSON"),
    ];

    public override async Task<int> ExecuteAsync(CommandContext context, CancellationToken cancellationToken)
    {
        var loaded = await LoadedSpec.LoadWithNetworksAsync(context, cancellationToken);
        var (spec, file, _) = loaded;
        if (loaded.Errors.Count > 0 && VariableReference.MayBeIn(spec.Cilium.PlacedValues ?? ""))
        {
            throw new BadInputException(loaded.Errors);
        }
        var findings = CiliumValues.Check(spec, file);
        DiagnosticsView.WriteOrThrow(context.Output, findings);
        var reveal = context.Get(_reveal);
        var explained = CiliumValues.Explain(spec, reveal);
        RevealOption.Print(context, reveal, "CiliumValues", new ChartValues(spec.Cilium.Version, explained.All), explained.ToYaml);
        return ExitCodes.Ok;
    }

    internal sealed record ChartValues(ReleaseVersion Version, IReadOnlyList<ExplainedValue> Values);
}

/// <summary>Prints the manifests that Helm renders from the chart and the spec's values.</summary>
internal sealed class CiliumRenderCommand : SlipwayCommand
{
    private readonly Option<string?> _chart = new("--chart")
    {
        Description = "local Cilium chart (a .tgz file or a directory) to use instead of the spec's chart; needs no network access",
        HelpName = "path",
        CompletionSources = { FileCompletions.Source(".tgz") },
    };

    private readonly Option<bool> _reveal = RevealOption.Create();

    public CiliumRenderCommand()
        : base("render", "Print the Kubernetes manifests that Cilium's chart renders. Does not contact the cluster")
    {
        AddOptions(_chart, _reveal);
    }

    public override IReadOnlyList<Example> Examples { get; } =
    [
        new("slipway cilium render -f cluster.yaml --chart cilium-1.16.19.tgz", "render without network access"),
        new("slipway cilium render -f cluster.yaml | grep -A200 'name: cilium-config'", "show the configuration of the Cilium agents"),
    ];

    public override async Task<int> ExecuteAsync(CommandContext context, CancellationToken cancellationToken)
    {
        await using var session = ClusterSession.Open(context, (await SpecInput.ReadAsync(context, cancellationToken)).ForCheck());
        var spec = session.Spec;
        var reveal = context.Get(_reveal);
        var shown = reveal
            ? await RenderAsync(CiliumValues.For(spec))
            : ManifestText.MaskSecrets(await MaskedRendering.RenderAsync(spec, RenderAsync));
        RevealOption.Print(context, reveal, "CiliumManifests", new Rendering(spec.Cilium.Version.ToString(), shown), () => shown);
        return ExitCodes.Ok;

        Task<string> RenderAsync(JsonObject values) =>
            session.Helm.RenderAsync(
                new HelmRendering(
                    CiliumPlanner.Release,
                    CiliumPlanner.ReleaseNamespace,
                    context.Get(_chart) is { } chart ? Local(context.FullPath(chart)) : spec.Cilium.Chart,
                    spec.Cilium.Version.ToString()[1..],
                    spec.Kubernetes.ToString()[1..],
                    new Sensitive(CiliumValues.ToYaml(values))
                ),
                cancellationToken
            );
    }

    private static ChartSource Local(string path) => new(Directory.Exists(path) ? ChartSourceKind.Folder : ChartSourceKind.Archive, path);

    internal sealed record Rendering(string Version, string Manifests);
}

/// <summary>Compares the live release with the spec.</summary>
internal sealed class CiliumDiffCommand()
    : SlipwayCommand(
        "diff",
        "Compare the installed Cilium release with the spec. Also finds objects that were edited outside Helm. Changes nothing"
    )
{
    public override IReadOnlyList<Example> Examples { get; } =
    [
        new(
            "slipway cilium diff -f cluster.yaml",
            "exits with code 0 if nothing differs, 2 if Cilium differs or is not installed, or 5 if it could not be compared"
        ),
    ];

    public override async Task<int> ExecuteAsync(CommandContext context, CancellationToken cancellationToken)
    {
        await using var session = await ClusterSession.OpenAsync(context, cancellationToken);
        var kubernetes = session.Clusters.Connect(session.Desired.Kubernetes);
        var live = await CiliumFacts.FindReleaseAsync(kubernetes, session.Spec.Cilium.Owner, cancellationToken);
        var drift = await ReleaseComparison.FindDriftAsync(kubernetes, live, cancellationToken);
        var reasons = CiliumValues.Explain(session.Spec, reveal: false).All.ToDictionary(value => value.Path, value => value.Reason);
        var differences = live switch
        {
            null => [],
            { Owner: not null } when session.Spec.Cilium.Owner != CiliumOwner.Slipway => OwnerRules.FindUnmet(
                session.Spec,
                session.Desired.CiliumValues,
                live
            ),
            _ => CiliumPlanner.FindChanges(session.Desired, live),
        };
        var changes = differences
            .Select(session.Desired.SecretPlaces.Mask)
            .Select(change => change with { Note = change.Note ?? reasons.GetValueOrDefault(change.Path) })
            .Concat(CiliumPlanner.ListDeleted(drift))
            .ToList();
        context.Output.Write("CiliumDiff", new Differences(live?.Status, changes, drift.Edits, drift.Gap), console =>
        {
            ChangesView.Write(console, changes);
            FindingsView.WriteEdits(console, drift.Edits);
            if (live is null)
            {
                console.EndLine(0, "Cilium is not installed; 'slipway cilium values' shows the values that it would get.");
            }
            else if (live.Owner is { } owner)
            {
                var verdict = changes.Count == 0 ? "has the values that Slipway needs" : "'slipway up' does not change it";
                console.EndLine(0, $"Cilium is managed by {owner.Name}, and {verdict}.");
                if (changes.Count > 0 && session.Spec.Cilium.Owner != CiliumOwner.Slipway)
                {
                    console.EndLine(0, $"Change the spec, or {OwnerRules.DescribeOrder(session.Desired, live, owner, isPrepared: false)}.");
                }
            }
            else if (live.Status != "deployed")
            {
                console.EndLine(
                    0,
                    $"The release is {live.Status}; 'slipway up' repairs it, unless another Helm operation may still be running."
                );
            }
            else if (drift.Gap is not null)
            {
                console.WriteLine($"Could not compare all objects: {drift.Gap}");
            }
            else if (changes.Count + drift.Edits.Count == 0)
            {
                console.WriteLine("No differences.");
            }
        });
        return drift.Gap is not null ? ExitCodes.Unreachable
            : live?.Status == "deployed" && changes.Count + drift.Edits.Count == 0 ? ExitCodes.Ok
            : ExitCodes.ChangesPending;
    }

    /// <param name="Status">The Helm status of the live release, such as <c>deployed</c>; null if there is no release.</param>
    /// <param name="Unknown">Why an object could not be compared; null when all were.</param>
    internal sealed record Differences(
        string? Status,
        IReadOnlyList<ConfigChange> Changes,
        IReadOnlyList<ConfigChange> Edits,
        string? Unknown
    );
}

/// <summary>
/// The --show-secrets option. Without it, the user's Helm values from the spec are masked, because they may contain passwords and keys.
/// </summary>
internal static class RevealOption
{
    public static Option<bool> Create() => new("--show-secrets") { Description = "show your own Helm values instead of masking them" };

    /// <summary>Prints the YAML text if the output format is 'table', and otherwise the payload as a structured document.</summary>
    public static void Print<T>(CommandContext context, bool reveal, string kind, T payload, Func<string> yaml)
    {
        var text = context.Settings.Format == OutputFormat.Table ? yaml() : context.Output.Render(Json.Document(kind, payload));
        if (reveal)
        {
            context.Output.Reveal(new Sensitive(text));
        }
        else
        {
            context.Output.Text(text);
        }
    }
}
