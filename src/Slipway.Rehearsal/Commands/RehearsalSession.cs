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

    /// <summary>Holds cluster.yaml and all that the run leaves.</summary>
    public string Folder { get; }

    /// <param name="folder">Exists and is empty.</param>
    /// <param name="own">The user's spec, or null for one of the machines' own.</param>
    /// <param name="chart">Takes the place of the spec's chart.</param>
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
            var spec = Path.Combine(folder, GlobalOptions.DefaultFile);
            var other = own is null ? options.OtherSpec : Path.Combine(own.Folder, Path.GetFileName(own.File));
            string[] specs = other is null ? [spec] : [spec, other];
            if (own is not null)
            {
                options = SpecMachines.Fit(options, own);
            }

            host = await RehearsalHost.StartAsync(
                options with
                {
                    // The endpoint of the user's spec is in another network.
                    HasLoadBalancer = options.HasLoadBalancer || own is not null,
                    AssumesServices = own is not null,
                    Factory = id =>
                        specs
                            .Select(path => SpecSchematics.In(path)(id) ?? SpecSchematics.Assume(path, id))
                            .FirstOrDefault(found => found is not null),
                    InstallerFilter = image =>
                        specs.Select(path => SpecInstallers.FindFilter(path, image)).FirstOrDefault(found => found is not null),
                    Installers = image => specs.Select(path => SpecInstallers.In(path)(image)).FirstOrDefault(found => found is not null),
                    // The user's own installer cannot be looked into, so it is taken to be what the spec needs.
                    InstallerArguments =
                        own is not null || options.HasCpuLayout
                            ? image =>
                                specs
                                    .Select(path => SpecInstallers.WantedArgumentsIn(path)(image))
                                    .FirstOrDefault(found => found is not null)
                            : image =>
                                specs.Select(path => SpecInstallers.ArgumentsIn(path)(image)).FirstOrDefault(found => found is not null),
                },
                cancellationToken
            );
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
                    spec,
                    new PlacedSpecText(own, folder).Write(WithChart(SpecPlacement.Place(written, host, folder), chart))
                );
            }

            cluster.Factory?.Dispose();
            cluster = cluster with
            {
                Fleet = BusyPort.Create(cluster.Fleet, time),
                Clusters = BusyPort.Create(cluster.Clusters, time),
                Helm = BusyPort.Create(cluster.Helm, time),
                // Rehearsed machines have one of their own.
                Factory = null,
            };
            return new RehearsalSession(options.Time, host, cluster, folder);
        }
        catch (Exception error)
        {
            await (host?.DisposeAsync() ?? ValueTask.CompletedTask);
            options.Time.Dispose();
            if (error is ArgumentException)
            {
                throw new BadInputException([Diagnostic.ForFile("rehearse", error.Message)]);
            }

            throw;
        }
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
            // Later commands in this folder must not go back to the stand-in.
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
