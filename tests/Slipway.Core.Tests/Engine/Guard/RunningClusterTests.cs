using System.Collections.Concurrent;
using System.Reflection;
using Slipway.Core.Journal;
using Slipway.Core.Observing;
using Slipway.Core.Observing.Effects;
using Slipway.Core.Ports;
using Slipway.Core.Running;
using Slipway.Core.Spec;
using Slipway.MachineConfig;
using Slipway.Testing.Clusters;
using Slipway.Testing.Simulation.Fakes;

namespace Slipway.Core.Tests.Engine.Guard;

/// <summary>Base class for tests that call one part of the engine on a running cluster, without the cost of a day-0 run.</summary>
public abstract class RunningClusterTests : RunTestBase
{
    protected RunningClusterTests()
    {
        foreach (var (name, node) in Fake.Nodes)
        {
            node.Config = Fake.Desired.Configs[name];
        }

        Fake.EtcdStarted(Fake.Nodes["cp1"]);
        Fake.Release = Sample.Converged(Fake.Desired).Cluster.Release;
        Fake.Options = new() { EtcdTimeout = TimeSpan.FromSeconds(5), UpgradeTimeout = TimeSpan.FromMinutes(3) };
    }

    /// <summary>Changes what a machine reports about itself, by node name.</summary>
    private protected Dictionary<string, Func<NodeObservation, NodeObservation>> Reports { get; } = [];

    /// <summary>Every config that was sent to any machine, including dry runs.</summary>
    private protected ConcurrentQueue<ApplyRequest> SentConfigs { get; } = [];

    /// <summary>Runs after a config was sent, before the machine receives it.</summary>
    private protected Action? WhileSending { get; set; }

    /// <summary>Creates a run that has observed the nodes, etcd and Kubernetes.</summary>
    private protected async Task<RunContext> StartRunAsync(IJournal? journal = null)
    {
        journal ??= new ReadOnlyJournal("");
        var run = new RunContext
        {
            Approved = Fake.Approved,
            Desired = Fake.Desired,
            Ports = Fake.Context(journal).Ports with { Fleet = Stub.Create<ITalosFleet>((_, args) => Intercept((NodeSpec)args[0]!)) },
            Options = Fake.Options,
            Folder = Fake.Folder,
            Journal = journal,
        };
        await NodeFacts.For(run).ObserveAsync(Fake.Desired.Spec.Nodes, ObservationDepth.Full, Cancel);
        await NodeFacts.For(run).ObserveEtcdAsync(Cancel);
        await KubernetesFacts.For(run).ObserveAsync(Cancel);
        return run;
    }

    private protected void SetSpec(NodeSpec changed)
    {
        Fake.Nodes[changed.Name].Spec = changed;
        Fake.Desired = Fake.Desired with { Spec = Fake.Desired.Spec with { Nodes = [.. Fake.Nodes.Values.Select(node => node.Spec)] } };
    }

    private protected void SetDesiredConfig(string name, Sensitive config) =>
        Fake.Desired = Fake.Desired with { Configs = new Dictionary<string, Sensitive>(Fake.Desired.Configs) { [name] = config } };

    private ITalosNode Intercept(NodeSpec node) =>
        Stub.Create<ITalosNode>(
            (method, args) =>
            {
                if (args is [ApplyRequest request, ..])
                {
                    SentConfigs.Enqueue(request);
                    WhileSending?.Invoke();
                }

                return method.Name == nameof(ITalosNode.ObserveAsync)
                    ? ObserveAsync(node.Name, (CancellationToken)args[1]!)
                    : method.Invoke(Fake.Nodes[node.Name], BindingFlags.DoNotWrapExceptions, binder: null, args, culture: null);
            }
        );

    private async Task<NodeObservation> ObserveAsync(string name, CancellationToken cancellationToken)
    {
        var seen = await Fake.Nodes[name].ObserveAsync(ObservationDepth.Full, cancellationToken);
        return Reports.TryGetValue(name, out var change) ? change(seen) : seen;
    }
}
