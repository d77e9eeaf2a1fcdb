using System.Text.Json;
using Slipway.Cli;
using Slipway.Cli.Composition;
using Slipway.Core.Files;
using Slipway.Core.Spec;
using Slipway.MachineConfig.Diagnostics;
using Slipway.Talos.Pki;

namespace Slipway.Rehearsal.Commands;

/// <summary>Machines inside this process, and the cluster that they form.</summary>
internal sealed class RehearsalSession : IAsyncDisposable
{
    private readonly VirtualClock _clock;

    private RehearsalSession(VirtualClock clock, RehearsalHost host, ClusterSession cluster, string folder)
    {
        _clock = clock;
        Host = host;
        Cluster = cluster;
        Folder = folder;
    }

    public RehearsalHost Host { get; }

    public ClusterSession Cluster { get; }

    /// <summary>The folder with cluster.yaml and all files that the run writes.</summary>
    public string Folder { get; }

    /// <param name="folder">An existing, empty folder.</param>
    /// <param name="own">The user's spec, or null to generate a spec for the rehearsed machines.</param>
    /// <param name="chart">The Cilium chart to use instead of the spec's chart.</param>
    public static async Task<RehearsalSession> StartAsync(
        RehearsalOptions options,
        string folder,
        SpecInput? own,
        ChartSource? chart,
        CancellationToken cancellationToken
    )
    {
        RehearsalHost? host = null;
        try
        {
            var specPath = Path.Combine(folder, GlobalOptions.DefaultFile);
            var otherPath = own is null ? options.OtherSpec : Path.Combine(own.Folder, Path.GetFileName(own.File));
            var specs = new KnownSpecs(otherPath is null ? [specPath] : [specPath, otherPath]);
            if (own is not null)
            {
                options = SpecMachines.Fit(options, own);
            }

            host = await RehearsalHost.StartAsync(CreateHostOptions(options, specs, isUsersSpec: own is not null), cancellationToken);
            if (options.LedgerPath is { } ledger)
            {
                GitIgnore.TryAdd(ledger);
            }

            var machines = host;
            var time = options.Time;
            var request = own ?? await WriteSpecAsync(host, folder, chart, cancellationToken);
            var cluster = ClusterSession.Load(
                request with
                {
                    Place = spec => own is null ? spec : WithChart(SpecPlacement.Place(spec, machines, folder), chart),
                    StateFolder = Path.Combine(folder, ".slipway"),
                    Time = time,
                    RequestTimeout = options.RequestTimeout,
                    NewSecrets = SecretsOptions.ThrowAway,
                }
            );
            if (own is not null)
            {
                PrivateFiles.Write(
                    Path.Combine(folder, StateFolders.PracticeMark),
                    "Slipway ignores --state-dir and SLIPWAY_STATE_DIR here.\n"
                );
                var written = (own.Read ?? SpecReader.Read(own.File, own.Text)).Spec!;
                PrivateFiles.Write(
                    specPath,
                    new RehearsalSpecWriter(own, folder).Write(WithChart(SpecPlacement.Place(written, host, folder), chart))
                );
            }

            cluster.Factory?.Dispose();
            cluster = cluster with
            {
                Fleet = ClockPausingProxy.Create(cluster.Fleet, time),
                Clusters = ClockPausingProxy.Create(cluster.Clusters, time),
                Helm = ClockPausingProxy.Create(cluster.Helm, time),
                // Rehearsed machines have their own image factory.
                Factory = null,
                Installers = new StubInstallerBuilder(),
            };
            return new RehearsalSession(options.Time, host, cluster, folder);
        }
        catch (Exception error)
        {
            if (host is not null)
            {
                await host.DisposeAsync();
            }

            options.Time.Dispose();
            if (error is ArgumentException)
            {
                throw new BadInputException([Diagnostic.ForFile("rehearse", error.Message)]);
            }

            throw;
        }
    }

    /// <summary>Lets the rehearsed machines look up schematics and installer images in the spec files.</summary>
    private static RehearsalOptions CreateHostOptions(RehearsalOptions options, KnownSpecs specs, bool isUsersSpec)
    {
        // The user's own installer cannot be inspected, so it is assumed to have the kernel arguments that the spec needs.
        var assumesArguments = isUsersSpec || options.HasCpuLayout;
        return options with
        {
            // The endpoint in the user's spec is in another network, so a simulated load balancer replaces it.
            HasLoadBalancer = options.HasLoadBalancer || isUsersSpec,
            AssumesServices = isUsersSpec,
            OnSpec = specs.Add,
            Factory = id => specs.Find(path => SpecSchematics.In(path)(id) ?? SpecSchematics.Assume(path, id)),
            InstallerFilter = image => specs.Find(path => SpecInstallers.FindFilter(path, image)),
            Installers = image => specs.Find(path => SpecInstallers.In(path)(image)),
            InstallerArguments = assumesArguments
                ? image => specs.Find(path => SpecInstallers.WantedArgumentsIn(path)(image))
                : image => specs.Find(path => SpecInstallers.ArgumentsIn(path)(image)),
        };
    }

    private static async Task<SpecInput> WriteSpecAsync(
        RehearsalHost host,
        string folder,
        ChartSource? chart,
        CancellationToken cancellationToken
    )
    {
        var path = Path.Combine(folder, GlobalOptions.DefaultFile);
        var text = host.ClusterYaml();
        if (chart is not null)
        {
            // Write the chart into the spec, so that later commands in this folder do not revert to the stub chart.
            var key = chart.Kind == ChartSourceKind.Folder ? "folder" : "archive";
            text = text.Replace("standIn: true", $"{key}: {JsonSerializer.Serialize(chart.Location)}", StringComparison.Ordinal);
        }

        await File.WriteAllTextAsync(path, text, cancellationToken);
        return new SpecInput
        {
            File = path,
            Text = text,
            Folder = folder,
            StateFolder = folder,
        };
    }

    private static ClusterSpec WithChart(ClusterSpec spec, ChartSource? chart) =>
        chart is null ? spec : spec with { Cilium = spec.Cilium with { Chart = chart } };

    public async ValueTask DisposeAsync()
    {
        await Cluster.DisposeAsync();
        await Host.DisposeAsync();
        _clock.Dispose();
    }
}
