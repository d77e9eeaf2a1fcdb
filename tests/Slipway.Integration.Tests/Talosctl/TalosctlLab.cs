using Slipway.Cli;
using Slipway.Core.Spec;
using Slipway.Rehearsal.Commands;
using Slipway.Testing.Simulation.Commands;

namespace Slipway.Integration.Tests.Talosctl;

/// <summary>
/// <c>slipway rehearse --keep</c> with three control planes and two workers, on secrets that talosctl made. The nodes run the minor release
/// of talosctl, which refuses <c>upgrade-k8s</c> on a newer one.
/// </summary>
public sealed class TalosctlLab : IAsyncLifetime
{
    internal const string Talos = "v1.12.11";

    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("slipway-talosctl-");
    private readonly CancellationTokenSource _stop = new();
    private Task _rehearsal = Task.CompletedTask;

    internal ClusterSpec Spec { get; private set; } = null!;

    /// <summary>With the talosconfig that the run wrote.</summary>
    internal TalosctlProgram Talosctl => new(_folder.FullName, At("lab/.slipway/rehearsal/talosconfig"));

    internal string At(string name) => Path.Combine(_folder.FullName, name);

    /// <summary>Puts each node's address in the place of its name after a dollar sign.</summary>
    internal string Expand(string text) =>
        Spec.Nodes.Aggregate(text, (expanded, node) => expanded.Replace("$" + node.Name, node.Address, StringComparison.Ordinal));

    /// <summary>Runs slipway beside the rehearsal's spec, and fails the test if it does not succeed.</summary>
    internal async Task<string> SlipwayAsync(params string[] args)
    {
        var variables = new Dictionary<string, string> { ["SLIPWAY_HELM"] = Slipway.Kubernetes.Helm.HelmLocator.Find() };
        var run = await CliRun.StartAsync(TimeProvider.System, variables, At("lab"), "", args);
        Assert.True(run.ExitCode == 0, $"slipway {string.Join(' ', args)} ended with {run.ExitCode}:\n{run.Out}{run.Error}");
        return run.Out;
    }

    public async ValueTask InitializeAsync()
    {
        await Talosctl.MustAsync("gen", "secrets", "--talos-version", Talos);
        await using var notes = new RehearsalNotes();
        var environment = new CliEnvironment
        {
            In = TextReader.Null,
            Out = TextWriter.Null,
            Error = notes,
            Variable = TestChannels.WithPatience(Environment.GetEnvironmentVariable),
            WorkingFolder = _folder.FullName,
            Time = TimeProvider.System,
        };
        _rehearsal = new CliApplication(environment, new RehearseCommand()).RunAsync(
            ["rehearse", "--keep", "--dir", "lab", "--secrets", "secrets.yaml", "--talos-version", Talos, "--progress", "none"],
            _stop.Token
        );
        Assert.True(await Task.WhenAny(notes.Standing, _rehearsal) != _rehearsal, notes.ToString());
        Assert.DoesNotContain("as the run left them", notes.ToString(), StringComparison.Ordinal);
        Spec = SpecReader.Read(At("lab/cluster.yaml"), await File.ReadAllTextAsync(At("lab/cluster.yaml"))).Spec!;
    }

    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        await _rehearsal;
        _stop.Dispose();
        _folder.Delete(recursive: true);
    }
}

[CollectionDefinition(nameof(TalosctlLab))]
public sealed class TalosctlLabUsers : ICollectionFixture<TalosctlLab>;
