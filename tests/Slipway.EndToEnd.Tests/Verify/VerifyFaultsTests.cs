using Slipway.Cli.Composition;
using Slipway.Cli.Reporting;
using Slipway.Core.Evidence;
using Slipway.Core.Evidence.Effects;
using Slipway.Core.Journal;
using Slipway.Core.Running;
using Slipway.MachineConfig.Versions;
using Slipway.Rehearsal;
using Slipway.Rehearsal.Commands;
using Slipway.Testing.Credentials;
using Slipway.Testing.Simulation.Commands;

namespace Slipway.EndToEnd.Tests.Verify;

/// <summary>
/// A whole cluster is proven, and then each of its nodes gets a fault that no pod's readiness shows: the evidence names that node, that
/// criterion and no other.
/// </summary>
public sealed class VerifyFaultsTests
{
    /// <summary>By the criteria that they break.</summary>
    private static readonly (string Fault, string Node, string[] Criteria)[] s_faults =
    [
        ("policies-late", "w1", ["policies.in-force", "policies.blocking"]),
        ("policies-in-audit", "w2", ["policies.in-force", "policies.blocking", "policies.rpc"]),
        ("no-fair-queue", "w3", ["performance.bandwidth-manager"]),
        ("xdp-slot-taken", "w4", ["xdp.attached"]),
        ("kube-proxy-rules", "w5", ["cilium.iptables"]),
    ];

    [Fact]
    public async Task Evidence_finds_each_fault_on_its_node_and_nothing_else()
    {
        var folder = Directory.CreateTempSubdirectory("slipway-verify-");
        try
        {
            var cancellationToken = TestContext.Current.CancellationToken;
            await using var session = await StartAsync(VirtualClock.Leaping(), folder.FullName, cancellationToken);
            using (var journal = FileJournal.Start(session.Cluster.Folder, session.Cluster.Time))
            {
                await new Runner(session.Cluster.Context(journal, new NoReporter())).RunAsync(cancellationToken);
            }

            var well = await GatherAsync(session, cancellationToken);
            session.Host.BeginPhase("verify");
            var ill = await GatherAsync(session, cancellationToken);

            Assert.Empty(
                well.Lines.Where(line => line.Outcome is EvidenceOutcome.Failed or EvidenceOutcome.Unknown)
                    .SelectMany(line => line.Proofs.Select(proof => $"{line.Id}: {proof.Outcome}: {proof.Value}"))
            );
            var priorities = well.Lines.Single(line => line.Id == "xdp.priorities");
            Assert.Contains("no validator runs", priorities.Proofs[0].Value, StringComparison.Ordinal);
            Assert.Contains("'slipway bench network'", well.NextSteps["performance"], StringComparison.Ordinal);
            Assert.StartsWith(
                "a SYN from cp1 to a NodePort on w2, with the backend on w1: responded",
                well.Lines.Single(line => line.Id == "performance.dsr").Proofs[^1].Value,
                StringComparison.Ordinal
            );
            Assert.Contains("w6: NODE_UNAVAILABLE", Failures(ill, "hubble.flows").Single().Value, StringComparison.Ordinal);
            Assert.Equal(
                s_faults.SelectMany(fault => fault.Criteria.Select(id => (id, fault.Node))).Order(),
                ill.Lines.SelectMany(line => Failures(ill, line.Id).SelectMany(proof => proof.Nodes.Select(node => (line.Id, node))))
                    .Order()
            );
            Assert.All(ill.Lines.SelectMany(line => Failures(ill, line.Id)), proof => Assert.False(string.IsNullOrWhiteSpace(proof.Fix)));
        }
        finally
        {
            folder.Delete(recursive: true);
        }
    }

    [Fact]
    public async Task A_run_waits_for_policies_to_hold_and_says_where_they_do_not()
    {
        var run = await RehearsedRun.SmallAsync("--fault", "misconfig:policies-late@w1");

        run.AssertFailed(6, "w1", "verify", "network policies are in force on w1", "w1: policy-enabled: none");
        Assert.Matches("expected +network policies are loaded on w1 in audit mode", run.Process.Error);
    }

    [Fact]
    public async Task A_run_fails_for_what_the_spec_asks_and_is_seen_to_be_false()
    {
        var run = await RehearsedRun.SmallAsync("--fault", "misconfig:hubble-unconnected@w1");

        run.AssertFailed(4, null, "verify", "criteria of 'slipway verify'", "w1: NODE_UNAVAILABLE");
    }

    [Fact]
    public async Task A_run_only_warns_of_what_can_be_false_in_a_sound_cluster()
    {
        var run = await RehearsedRun.SmallAsync("--fault", "misconfig:no-fair-queue@w1", "--fault", "misconfig:kube-proxy-rules@cp1");

        run.AssertConverged();
        var warnings = run
            .Events.Select(line => line.TryGetProperty("message", out var message) ? $"{message}" : "")
            .Where(message => message.Contains("is not so", StringComparison.Ordinal))
            .ToList();
        Assert.Equal(2, warnings.Count);
        Assert.Contains(warnings, warning => warning.StartsWith("w1: ", StringComparison.Ordinal));
        Assert.Contains(warnings, warning => warning.StartsWith("cp1: ", StringComparison.Ordinal));
    }

    private static IEnumerable<Proof> Failures(EvidenceReport report, string id) =>
        report.Lines.Single(line => line.Id == id).Proofs.Where(proof => proof.Outcome == EvidenceOutcome.Failed);

    private static Task<EvidenceReport> GatherAsync(RehearsalSession session, CancellationToken cancellationToken) =>
        EvidenceGatherer.GatherAsync(
            session.Cluster.Context(new ReadOnlyJournal(session.Folder), new NoReporter()),
            // Simulated containers take any program.
            program: _ => Task.FromResult<byte[]>([1]),
            suite: null,
            cancellationToken
        );

    private static async Task<RehearsalSession> StartAsync(VirtualClock clock, string folder, CancellationToken cancellationToken)
    {
        const int Workers = 6;
        var spec =
            """
                name: verified
                endpoint: https://10.0.0.10:6443
                talos: {version: v1.13.9}
                kubernetes: {version: v1.33.5}
                network: {operatorCIDRs: [127.0.0.0/8]}
                policies: {audit: false, gossip: 8000-8030}
                xdp: {mode: enforce, stake: {rpc: "http://127.0.0.1:8899"}}
                profiles:
                  agave: {installer: "registry.example/installer-slipway-xdp:v1.13.9"}
                nodes:
                - {name: cp1, address: 10.0.0.11, role: controlplane, install: {disk: /dev/sda}, interface: {name: eth0}}


                """ + string.Concat(Enumerable.Range(1, Workers).Select(Worker));
        var file = Path.Combine(folder, "cluster.yaml");
        await File.WriteAllTextAsync(file, spec, cancellationToken);
        SharedSecrets.CopyTo(folder);
        return await RehearsalSession.StartAsync(
            new RehearsalOptions
            {
                ControlPlanes = 1,
                Workers = Workers,
                Talos = new ReleaseVersion(1, 13, 9),
                Kubernetes = new ReleaseVersion(1, 33, 5),
                Filter = true,
                Time = clock,
                RequestTimeout = SlipwayProcess.RequestTimeout,
                Faults =
                [
                    .. s_faults.Select(fault => FaultText.Parse($"misconfig:{fault.Fault}@{fault.Node}!verify")),
                    FaultText.Parse("misconfig:hubble-unconnected@w6!verify"),
                ],
            },
            folder,
            new SpecInput
            {
                File = file,
                Text = spec,
                Folder = folder,
                StateFolder = folder,
            },
            null,
            cancellationToken
        );

        static string Worker(int number) =>
            $"- {{name: w{number}, address: 10.0.0.2{number}, role: worker, profile: agave, install: {{disk: /dev/sda}}, "
            + "interface: {name: eth0}}\n";
    }
}
