using System.Collections.Concurrent;
using System.Reflection;
using Slipway.Core.Journal;
using Slipway.Core.Planning;
using Slipway.Core.Ports;
using Slipway.Core.Reporting;
using Slipway.Core.Running;
using Slipway.MachineConfig.Versions;
using Slipway.Rehearsal;
using Slipway.Rehearsal.Commands;
using Slipway.Testing.Simulation.Commands;

namespace Slipway.EndToEnd.Tests.Faults;

/// <summary>
/// On a rehearsal's day 0 some phases call nothing, and some do not look at a node. A fault that cannot meet a phase needs no run for it.
/// </summary>
public sealed class IdlePhaseTests
{
    internal static IReadOnlyList<string> Idle { get; } =
    [
        PhaseIds.Installers,
        PhaseIds.ApiServers,
        PhaseIds.BootEntries,
        PhaseIds.Cni,
        PhaseIds.OldRules,
        PhaseIds.Registration,
        PhaseIds.ValidatorSettings,
        PhaseIds.Upgrade,
        PhaseIds.Kubernetes,
        PhaseIds.Firewalls,
        PhaseIds.FirewallRules,
        PhaseIds.KeptNetwork,
        PhaseIds.UpgradeInstalled,
        PhaseIds.Access,
        PhaseIds.UpgradeWorkers,
        PhaseIds.Taints,
        PhaseIds.Agents,
        PhaseIds.Keys,
        PhaseIds.Validators,
        PhaseIds.ValidatorRestart,
        PhaseIds.Identities,
    ];

    internal static IReadOnlyList<string> OfKubernetes { get; } = [PhaseIds.Uncordon, PhaseIds.Cilium, PhaseIds.Nodes, PhaseIds.Policies];

    [Fact]
    public async Task On_day_0_idle_phases_call_neither_a_node_nor_Kubernetes_nor_helm()
    {
        var cancellationToken = TestContext.Current.CancellationToken;
        using var folder = new TemporaryFolder();
        var options = new RehearsalOptions
        {
            ControlPlanes = 1,
            Workers = 1,
            Talos = new ReleaseVersion(1, 13, 9),
            Kubernetes = new ReleaseVersion(1, 33, 5),
            Time = VirtualClock.Leaping(),
            RequestTimeout = SlipwayProcess.RequestTimeout,
        };
        await using var session = await RehearsalSession.StartAsync(options, folder.Path, null, null, cancellationToken);
        var calls = new Calls();
        var cluster = session.Cluster with
        {
            Fleet = WatchedPort.Create(session.Cluster.Fleet, calls),
            Clusters = WatchedPort.Create(session.Cluster.Clusters, calls),
            Helm = WatchedPort.Create(session.Cluster.Helm, calls),
        };
        using var journal = FileJournal.Start(cluster.Folder, options.Time);

        await new Runner(cluster.Context(journal, calls)).RunAsync(cancellationToken);

        Assert.Contains((PhaseIds.Workers, nameof(ITalosNode.ApplyConfigurationAsync), true), calls.Made);
        Assert.Contains((PhaseIds.Policies, nameof(ICluster.ApplyAsync), false), calls.Made);
        Assert.DoesNotContain(calls.Made, call => Idle.Contains(call.Phase));
        // These calls only explain a wait, and a run goes on when they fail.
        string[] aside = [nameof(ITalosNode.EventsAsync), nameof(ITalosNode.LogAsync), nameof(ITalosNode.ServicesAsync)];
        Assert.DoesNotContain(calls.Made, call => OfKubernetes.Contains(call.Phase) && call.IsToNode && !aside.Contains(call.Method));
    }

    internal sealed class Calls : IReporter
    {
        private volatile string _phase = "";

        public ConcurrentBag<(string Phase, string Method, bool IsToNode)> Made { get; } = [];

        public void Add(string method, bool isToNode) => Made.Add((_phase, method, isToNode));

        public void Report(RunEvent runEvent)
        {
            if (runEvent is PhaseStarted started)
            {
                _phase = started.Phase;
            }
        }
    }

#pragma warning disable CA1852 // The runtime derives the port's class from this one.
    internal class WatchedPort : DispatchProxy
#pragma warning restore CA1852
    {
        private (object Port, Calls Calls) _watched;

        public static T Create<T>(T port, Calls calls)
            where T : class
        {
            var proxy = Create<T, WatchedPort>();
            ((WatchedPort)(object)proxy)._watched = (port, calls);
            return proxy;
        }

        protected override object? Invoke(MethodInfo? targetMethod, object?[]? args)
        {
            var (port, calls) = _watched;
            calls.Add(targetMethod!.Name, isToNode: port is ITalosNode);
            return targetMethod.Invoke(port, BindingFlags.DoNotWrapExceptions, null, args, null) switch
            {
                ITalosNode node => Create(node, calls),
                ICluster cluster => Create(cluster, calls),
                var answer => answer,
            };
        }
    }
}
