using System.CommandLine;
using Slipway.Cli.Input;
using Slipway.Core.Cilium;
using Slipway.Core.Failures;
using Slipway.Core.Observing;
using Slipway.Core.Spec.Drafting;
using Slipway.Extension.Pushing;
using Slipway.MachineConfig.Versions;

namespace Slipway.Cli.Commands.Clusters;

/// <summary>
/// Chooses the versions that 'init' writes: those on the command line, or else the newest patch releases in a registry or the built-in
/// table.
/// </summary>
internal sealed class InitVersions
{
    private static readonly TimeSpan s_registryTimeout = TimeSpan.FromSeconds(8);

    // Look up the artifact that each project publishes last, so that a version found here is fully released. Sidero Labs builds the kubelet
    // after a Kubernetes release, and Cilium publishes its chart after its images.
    private static readonly PatchSearch s_talos = new("ghcr.io", "siderolabs/imager", "v");
    private static readonly PatchSearch s_kubernetes = new("ghcr.io", "siderolabs/kubelet", "v");
    private static readonly PatchSearch s_cilium = new("quay.io", "cilium/charts/cilium", "");

    private readonly Option<ReleaseVersion?> _talos = VersionOption.Talos(
        "Talos version (default: the newest patch release of the minor version that the machines run)"
    );

    private readonly Option<ReleaseVersion?> _kubernetes = VersionOption.Named(
        "--kubernetes-version",
        "v1.35.0",
        "Kubernetes version (default: the newest that is compatible with Talos and Cilium)"
    );

    private readonly Option<WantedCilium?> _cilium = WantedCilium.CreateOption(
        "Cilium version, as a minor or an exact version; Slipway selects a compatible Kubernetes version. 'slipway up' cannot later "
            + "downgrade Cilium or Kubernetes to an earlier minor version (default: the newest)"
    );

    private readonly Option<string?> _registry = ValueOption.Parsed(
        "--registry",
        "host[:port]",
        "registry mirror to query for the newest patch releases (default: ghcr.io and quay.io; none for simulated machines)",
        word =>
            Uri.TryCreate($"https://{word}/", UriKind.Absolute, out var uri) && uri is { PathAndQuery: "/", UserInfo: "" } ? word : null,
        _ => "--registry: expected a host with an optional port, such as registry.example:5000"
    );

    private readonly Option<bool> _offline = new("--offline")
    {
        Description = "do not query a registry; use the patch releases that Slipway knows",
    };

    public IEnumerable<Option> Options => [_talos, _kubernetes, _cilium, _registry, _offline];

    public async Task<ChosenVersions> ChooseAsync(
        CommandContext context,
        IReadOnlyList<NodeObservation> machines,
        CancellationToken cancellationToken
    )
    {
        var table = VersionTable.Known;
        var (talos, kubernetes, cilium) = ChooseFromTable(context, machines);
        var mirror = context.Get(_registry);
        var isOffline = context.Get(_offline) || (mirror is null && machines.Any(machine => machine.IsRehearsed));

        using var http = new HttpClient { MaxResponseContentBufferSize = 64 * 1024 };
        using var timeout = new CancellationTokenSource(s_registryTimeout, context.Environment.Time);
        using var deadline = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken, timeout.Token);
        var chosen = await Task.WhenAll(
            ChoosePatchAsync(table.Talos, s_talos, talos, isNamed: context.Get(_talos) is not null),
            ChoosePatchAsync(table.Kubernetes, s_kubernetes, kubernetes, isNamed: context.Get(_kubernetes) is not null),
            ChoosePatchAsync(table.Cilium, s_cilium, cilium, isNamed: context.Get(_cilium) is { IsExact: true })
        );
        ReportUnconfirmed(context, chosen);

        // Check the versions after the registry lookup, because a registry may offer only an older patch release than the built-in table
        // has.
        var versions = new ChosenVersions(chosen[0].Version, chosen[1].Version, chosen[2].Version);
        InitVersionChecks.ThrowIfReportedToFail(versions.Talos, versions.Cilium);
        InitVersionChecks.ReportUnknowns(context, versions.Talos, versions.Cilium);
        return versions;

        async Task<Choice> ChoosePatchAsync(KnownProduct product, PatchSearch search, ReleaseVersion known, bool isNamed)
        {
            if (isNamed)
            {
                return new(product, known, Doubt: null);
            }

            if (isOffline)
            {
                return new(product, known, "no registry was queried");
            }

            search = search with { Registry = mirror ?? search.Registry };
            return await AskRegistryAsync(http, search, product, known, deadline.Token, cancellationToken);
        }
    }

    /// <summary>Chooses compatible versions from the options, the machines and the built-in table, without asking a registry.</summary>
    private ChosenVersions ChooseFromTable(CommandContext context, IReadOnlyList<NodeObservation> machines)
    {
        var booted = machines.Select(machine => machine.Talos).OfType<ReleaseVersion>().ToList();
        var supported = booted.FindAll(version => TalosRelease.ForVersion(version) is not null);
        var talos = context.Get(_talos) ?? DraftVersions.ChooseTalos(supported.Max() ?? booted.Max() ?? VersionOption.DefaultTalos);
        InitVersionChecks.ThrowIfUnsupported(talos, context.Get(_talos) is null ? "--nodes" : _talos.Name);

        var wanted = context.Get(_cilium);
        var newestKubernetes = DraftVersions.ChooseKubernetes(supported.Append(talos).Min()!);
        var preferredCilium = wanted?.Version ?? DraftVersions.ChooseCilium(newestKubernetes, talos);
        var fitting = DraftVersions.ChooseKubernetes([.. supported, talos], preferredCilium);
        var kubernetes = context.Get(_kubernetes) ?? fitting;
        if (!TalosRelease.Assume(talos).Supports(kubernetes))
        {
            throw TextFiles.Bad(
                _kubernetes.Name,
                $"Talos {talos} does not support Kubernetes {kubernetes}",
                null,
                $"leave it out to get {fitting}"
            );
        }

        var cilium = wanted?.Version ?? DraftVersions.ChooseCilium(kubernetes, talos);
        if (CiliumRelease.ForVersion(cilium) is { } release && kubernetes == fitting && release.WasTestedOn(kubernetes) == false)
        {
            context.Output.Hint(
                $"Cilium {cilium.Line} was tested with Kubernetes {release.TestedRange}; {kubernetes.Line} is the "
                    + "closest version that the machines' Talos supports"
            );
        }

        return new(talos, kubernetes, cilium);
    }

    /// <summary>
    /// Finds the newest patch release. If the query fails, falls back to the release in the built-in table, unless the registry has already
    /// reported that release missing.
    /// </summary>
    private static async Task<Choice> AskRegistryAsync(
        HttpClient http,
        PatchSearch search,
        KnownProduct product,
        ReleaseVersion known,
        CancellationToken deadline,
        CancellationToken cancellationToken
    )
    {
        string? notFound = null;
        try
        {
            if (await search.FindNewestAsync(http, known, deadline) is { } newest)
            {
                return new(product, newest, Doubt: null);
            }

            notFound = $"{search.Registry} has no {product.Name} {known}";
            var other = await search.FindOtherAsync(http, known, deadline);
            return new(product, other, other < known ? notFound : null);
        }
        catch (Exception error) when (error is SlipwayException or OperationCanceledException)
        {
            cancellationToken.ThrowIfCancellationRequested();
            var timedOut = $"{search.Registry} did not respond within {s_registryTimeout.TotalSeconds} s";
            var reason = error is SlipwayException ? error.Message : timedOut;
            if (notFound is null)
            {
                return new(product, known, reason);
            }

            throw new SlipwayException(FailureReason.Rejected, $"{notFound}, and {reason}", error)
            {
                Hint = "name a mirror that has it with --registry; if your cluster gets it from elsewhere, add --offline",
            };
        }
    }

    private static void ReportUnconfirmed(CommandContext context, Choice[] chosen)
    {
        foreach (var same in chosen.Where(choice => choice.Doubt is not null).GroupBy(choice => choice.Doubt))
        {
            context.Output.Hint(
                $"{string.Join(", ", same.Select(choice => $"{choice.Product.Name} {choice.Version}"))}: there may be newer patch "
                    + $"releases. Slipway's {VersionTable.Known.DescribeAge(context.Environment.Time.GetUtcNow())}, and {same.Key}"
            );
        }
    }

    /// <summary>
    /// Pins each machine that booted an older Talos minor version to that version, because that version must parse its config.
    /// </summary>
    public static List<DraftNode> KeepLines(CommandContext context, List<DraftNode> nodes, ReleaseVersion talos, ReleaseVersion kubernetes)
    {
        nodes.ForEach(node => InitVersionChecks.ThrowIfBootImageUnfit(node, talos, kubernetes));
        var kept = nodes.ConvertAll(node => DraftVersions.KeepLine(node, talos, kubernetes));
        foreach (var node in kept.Where(node => node.Talos is not null))
        {
            context.Output.Warn(
                $"{node.Address} booted Talos {node.Observation.Talos}, so it gets its own talos.version; for Talos {talos.Line}, boot "
                    + "that version and run 'init' again"
            );
        }

        return kept;
    }

    /// <param name="Doubt">
    /// Why a newer patch release may exist; null if a registry confirmed the version or the operator specified it.
    /// </param>
    private sealed record Choice(KnownProduct Product, ReleaseVersion Version, string? Doubt);
}

internal sealed record ChosenVersions(ReleaseVersion Talos, ReleaseVersion Kubernetes, ReleaseVersion Cilium);
