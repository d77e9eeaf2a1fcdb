using Slipway.Core.Secrets;
using Slipway.MachineConfig.Versions;
using Slipway.Rehearsal;
using Slipway.Talos.Api;
using Slipway.Talos.Connections;
using Slipway.Talos.Pki;
using Slipway.Talos.Tls;
using Slipway.Testing.Credentials;
using Slipway.Testing.Simulation.Commands;

namespace Slipway.EndToEnd.Tests.Kills;

/// <summary>Blank machines in this process, a spec for them in a folder, and the program to be run against them.</summary>
internal sealed class Lab : IAsyncDisposable
{
    private const string Killer = "kill-at-write.so";

    private readonly VirtualClock _clock;

    private Lab(VirtualClock clock, RehearsalHost host, string folder) => (_clock, Host, Folder) = (clock, host, folder);

    public RehearsalHost Host { get; }

    public string Folder { get; }

    public static Task<Lab> StartAsync(int controlPlanes, int workers, CancellationToken cancellationToken) =>
        StartAsync(controlPlanes, workers, new Dictionary<string, ReleaseVersion>(), [], cancellationToken);

    public static Task<Lab> StartAsync(int controlPlanes, int workers, IReadOnlyList<Fault> faults, CancellationToken cancellationToken) =>
        StartAsync(controlPlanes, workers, new Dictionary<string, ReleaseVersion>(), faults, cancellationToken);

    /// <param name="talos">Machines that run another Talos than the rest.</param>
    public static Task<Lab> StartAsync(
        int controlPlanes,
        int workers,
        IReadOnlyDictionary<string, ReleaseVersion> talos,
        IReadOnlyList<Fault> faults,
        CancellationToken cancellationToken
    ) =>
        StartAsync(
            options => options with { ControlPlanes = controlPlanes, Workers = workers, TalosByNode = talos, Faults = faults },
            cancellationToken
        );

    public static async Task<Lab> StartAsync(Func<RehearsalOptions, RehearsalOptions> change, CancellationToken cancellationToken)
    {
        var clock = VirtualClock.Leaping();
        var folder = Directory.CreateTempSubdirectory("slipway-lab-").FullName;
        var host = await RehearsalHost.StartAsync(
            change(
                new RehearsalOptions
                {
                    Talos = new ReleaseVersion(1, 13, 9),
                    // Every Talos that can be rehearsed runs this one.
                    Kubernetes = new ReleaseVersion(1, 33, 5),
                    Time = clock,
                    Factory = SpecSchematics.In(Path.Combine(folder, "cluster.yaml")),
                    InstallerArguments = SpecInstallers.ArgumentsIn(Path.Combine(folder, "cluster.yaml")),
                    Installers = SpecInstallers.In(Path.Combine(folder, "cluster.yaml")),
                }
            ),
            cancellationToken
        );
        host.ServeClientsOn(TimeProvider.System);
        await File.WriteAllTextAsync(Path.Combine(folder, "cluster.yaml"), host.ClusterYaml(), cancellationToken);
        SharedSecrets.CopyTo(folder);
        return new Lab(clock, host, folder);
    }

    /// <summary>The first run makes new ones.</summary>
    public void ForgetSecrets() => File.Delete(Path.Combine(Folder, "secrets.yaml"));

    /// <summary>One more run of the program against the same machines.</summary>
    public Task<SlipwayProcess> UpAsync(CrashPoint? crash = null) =>
        RunAsync(crash, "up", "-f", "cluster.yaml", "--yes", "--progress", "plain");

    /// <summary>The same with further options.</summary>
    public Task<SlipwayProcess> UpWithAsync(params string[] more) =>
        RunAsync(null, ["up", "-f", "cluster.yaml", "--yes", "--progress", "plain", .. more]);

    /// <summary>Exit code 2 when anything is left to do.</summary>
    public Task<SlipwayProcess> PlanAsync() => RunAsync(null, "plan", "-f", "cluster.yaml", "--detailed-exitcode");

    public Task<SlipwayProcess> DoctorAsync(params string[] args) => RunAsync(null, ["doctor", "-f", "cluster.yaml", .. args]);

    /// <summary>Any other command, in the folder of the spec.</summary>
    public Task<SlipwayProcess> SlipwayAsync(params string[] args) => RunAsync(null, args);

    /// <summary>Lets the machines' time go by.</summary>
    public Task PassAsync(TimeSpan time, CancellationToken cancellationToken) => Task.Delay(time, _clock, cancellationToken);

    /// <summary>The machine forgets its cluster, and answers as a blank one with another fingerprint.</summary>
    /// <param name="node">Its index, control planes first.</param>
    public async Task WipeAsync(int node, CancellationToken cancellationToken)
    {
        var (secrets, _) = SecretsYaml.Read(
            "secrets.yaml",
            await File.ReadAllTextAsync(Path.Combine(Folder, "secrets.yaml"), cancellationToken)
        );
        var identity = ClientIdentity.Mint(secrets!.Os, [TalosRoles.Admin], TimeSpan.FromDays(1), Host.Time.GetUtcNow()).Pair;
        using var connection = TalosChannelFactory
            .Create(SlipwayProcess.RequestTimeout)
            .Connect(
                new TalosTarget
                {
                    Name = Host.Nodes[node].Name,
                    Host = Host.Nodes[node].Address.ToString(),
                    Port = 50000,
                },
                TalosCredentials.Cluster(secrets.Os.Certificate, TlsIdentity.FromPem(identity, "the operator"), Host.Time)
            );
        await new LifecycleApi(connection).ResetAsync(
            new ResetOptions
            {
                Graceful = false,
                Reboot = true,
                Partitions = ["STATE", "EPHEMERAL"],
            },
            cancellationToken
        );

        while (Host.Nodes[node].MaintenanceFingerprint is null)
        {
            await PassAsync(TimeSpan.FromSeconds(10), cancellationToken);
        }
    }

    public async Task ChangeSpecAsync(Func<string, string> change, CancellationToken cancellationToken)
    {
        var path = Path.Combine(Folder, "cluster.yaml");
        await File.WriteAllTextAsync(path, change(await File.ReadAllTextAsync(path, cancellationToken)), cancellationToken);
    }

    public int Count(LedgerKind kind) => Host.Ledger.Count(entry => entry.Kind == kind);

    public async ValueTask DisposeAsync()
    {
        await Host.DisposeAsync();
        _clock.Dispose();
        Directory.Delete(Folder, recursive: true);
    }

    /// <param name="crash">Null for a command that lives to its end; else a process of its own dies there.</param>
    public Task<SlipwayProcess> RunAsync(CrashPoint? crash, params string[] args) =>
        crash is null
            ? SlipwayProcess.RunQuicklyAsync(Folder, args)
            : SlipwayProcess.RunAsync(new SlipwayProcess.Start { Folder = Folder, Variables = VariablesToKillAt(crash) }, args);

    /// <summary>An effect lies between its two lines of the journal. kill-at-write.c reads these variables.</summary>
    private static Dictionary<string, string> VariablesToKillAt(CrashPoint crash)
    {
        var (variable, text) =
            crash.Stage == CrashStage.Intended
                ? ("KILL_AFTER_WRITING", $"\"kind\":\"intend\",\"effect\":{crash.Effect},")
                : ("KILL_BEFORE_WRITING", $"\"kind\":\"done\",\"effect\":{crash.Effect}}}");
        Assert.True(File.Exists(Path.Combine(AppContext.BaseDirectory, Killer)), $"{Killer} is missing: run ./test end-to-end");
        // LD_PRELOAD cannot hold a path with a space.
        return new()
        {
            ["LD_LIBRARY_PATH"] = $"{AppContext.BaseDirectory}:{Environment.GetEnvironmentVariable("LD_LIBRARY_PATH")}".TrimEnd(':'),
            ["LD_PRELOAD"] = Killer,
            [variable] = text,
        };
    }
}
