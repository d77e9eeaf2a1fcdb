using Slipway.Cli.Composition;
using Slipway.Cli.Reporting;
using Slipway.Core.Evidence;
using Slipway.Core.Evidence.Effects;
using Slipway.Core.Journal;
using Slipway.Core.Running;
using Slipway.Core.Spec;
using Slipway.MachineConfig.Versions;
using Slipway.Rehearsal;
using Slipway.Rehearsal.Commands;
using Slipway.Testing.Credentials;
using Slipway.Testing.Simulation.Commands;

namespace Slipway.EndToEnd.Tests.Rehearse;

/// <summary>Tests the spec in the first YAML block of docs/how-to/prepare-rented-machines.md.</summary>
public sealed class HostedMachinesTests : IDisposable
{
    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("slipway-hosted-");

    public void Dispose() => _folder.Delete(recursive: true);

    [Fact]
    public async Task The_spec_of_the_page_is_valid_without_a_warning()
    {
        await File.WriteAllTextAsync(Path.Combine(_folder.FullName, "cluster.yaml"), ReadSpec(), TestContext.Current.CancellationToken);

        var check = await SlipwayProcess.InMemoryAsync(new TableDate(), _folder.FullName, "validate");

        Assert.Equal((0, ""), (check.ExitCode, check.Error));
    }

    [Fact]
    public async Task It_comes_up_and_verify_expects_what_the_tunnel_gives()
    {
        var cancellationToken = TestContext.Current.CancellationToken;
        await using var session = await StartAsync(VirtualClock.Leaping(), cancellationToken);
        using (var journal = FileJournal.Start(session.Cluster.Folder, session.Cluster.Time))
        {
            await new Runner(session.Cluster.Context(journal, new NoReporter())).RunAsync(cancellationToken);
        }

        var report = await EvidenceGatherer.GatherAsync(
            session.Cluster.ReadOnlyContext(),
            // Simulated containers take any program.
            program: _ => Task.FromResult<byte[]>([1]),
            suite: null,
            cancellationToken
        );

        Assert.Empty(
            report
                .Lines.Where(line => line.Outcome is EvidenceOutcome.Failed or EvidenceOutcome.Unknown)
                .SelectMany(line => line.Proofs.Select(proof => $"{line.Id}: {proof.Outcome}: {proof.Value}"))
        );
        var lines = report.Lines.ToDictionary(line => line.Id);
        Assert.Equal("routing: Tunnel", lines["cilium.routing"].Proofs[0].Value);
        Assert.Equal(EvidenceOutcome.Proven, lines["connectivity.mtu"].Outcome);
        Assert.Equal("nodePort mode: SNAT, as the tunnel needs", lines["performance.dsr"].Proofs[0].Value);
    }

    [Fact]
    public async Task Without_VLAN_and_tunnel_it_does_not_come_up()
    {
        var lines = ReadSpec().Split('\n').Where(line => !line.Contains("privateInterface:") && !line.Contains("tunnel:"));

        var run = await RunAsync(string.Join('\n', lines), "rehearse");

        Assert.Equal(3, run.ExitCode);
        Assert.Contains("set 'tunnel: vxlan'", run.Error, StringComparison.Ordinal);
    }

    private static string ReadSpec() =>
        File.ReadAllText(Path.Combine(AppContext.BaseDirectory, "how-to/prepare-rented-machines.md")).Split("```yaml\n")[1].Split("```")[0];

    private async Task<RehearsalSession> StartAsync(VirtualClock clock, CancellationToken cancellationToken)
    {
        var (folder, text) = (_folder.FullName, ReadSpec());
        var input = new SpecInput
        {
            File = Path.Combine(folder, "cluster.yaml"),
            Text = text,
            Folder = folder,
            StateFolder = folder,
        };
        await File.WriteAllTextAsync(input.File, text, cancellationToken);
        SharedSecrets.CopyTo(folder);
        var spec = SpecReader.Read(input.File, text).Spec!;
        var machines = new RehearsalOptions
        {
            ControlPlanes = spec.ControlPlanes.Count(),
            Workers = spec.Workers.Count(),
            Names = SpecPlacement.Names(spec),
            Talos = spec.Talos,
            Kubernetes = spec.Kubernetes,
            Time = clock,
            RequestTimeout = SlipwayProcess.RequestTimeout,
        };
        return await RehearsalSession.StartAsync(machines, folder, input, null, cancellationToken);
    }

    private async Task<SlipwayProcess> RunAsync(string spec, params string[] command)
    {
        await File.WriteAllTextAsync(Path.Combine(_folder.FullName, "cluster.yaml"), spec, TestContext.Current.CancellationToken);
        return await SlipwayProcess.InMemoryAsync(_folder.FullName, [.. command, "-f", "cluster.yaml"]);
    }

    /// <summary>On a later day the page's versions may have reached their end of life.</summary>
    private sealed class TableDate : TimeProvider
    {
        public override DateTimeOffset GetUtcNow() => new(VersionTable.Known.Date, default, TimeSpan.Zero);
    }
}
