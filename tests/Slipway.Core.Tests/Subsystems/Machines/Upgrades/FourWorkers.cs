using Slipway.Core.Journal;
using Slipway.Core.Observing;
using Slipway.Core.Ports;
using Slipway.Core.Reboots.Effects;
using Slipway.Core.Running;
using Slipway.Core.Spec;
using Slipway.Core.Validators;
using Slipway.MachineConfig.Versions;
using Slipway.Rehearsal;
using Slipway.Rehearsal.Kubernetes.Containers;
using Slipway.Testing.Clusters;
using Slipway.Testing.Simulation.Fakes;

namespace Slipway.Core.Tests.Subsystems.Machines.Upgrades;

/// <summary>What the tests of rollouts begin with: a running cluster of four workers, of which w1 and w2 may be validators.</summary>
public abstract class FourWorkers : IAsyncLifetime
{
    private protected static readonly ReleaseVersion Next = new(1, 14, 0);

    /// <summary>From a reboot until a simulated validator votes again. It calls itself healthy two minutes earlier.</summary>
    private protected static readonly TimeSpan CatchUp = TimeSpan.FromMinutes(13);

    private protected FakeCluster World { get; } = new(controlPlanes: 1, workers: 4);

    private protected Dictionary<string, DateTimeOffset> Rebooted { get; } = [];

    private protected HashSet<string> Crashed { get; } = [];

    private protected FakeNode W1 => World.Nodes["w1"];

    private protected const string Own = "registry.example/own:v1.14.0";

    private protected RunContext Look => World.Context(new ReadOnlyJournal(World.Folder.Path));

    private protected static CancellationToken Cancel => TestContext.Current.CancellationToken;

    private protected FakeNodeWork Work => World.Work;

    private protected IEnumerable<string> Upgraded =>
        World.Nodes.Values.Where(node => node.UpgradedTo.Count > 0).Select(node => node.Spec.Name);

    public async ValueTask InitializeAsync()
    {
        await UpAsync();
        foreach (var node in World.Nodes.Values)
        {
            node.Boot = new BootObservation { Cmdline = "pti=on slab_nomerge", Uki = true };
        }

        World.OnReboot = node => Rebooted[node.Spec.Name] = World.Time.GetUtcNow();
    }

    public ValueTask DisposeAsync()
    {
        World.Dispose();
        GC.SuppressFinalize(this);
        return ValueTask.CompletedTask;
    }

    /// <summary>Wants the next Talos on these nodes.</summary>
    private protected void Want(Func<NodeSpec, NodeSpec> change, params string[] names) =>
        World.Desired = World.Desired with
        {
            Spec = World.Desired.Spec with
            {
                Nodes = [.. World.Desired.Spec.Nodes.Select(node => names.Contains(node.Name) ? change(node) with { Talos = Next } : node)],
            },
        };

    /// <summary>A validator that was evicted starts again two minutes after its node is first seen uncordoned.</summary>
    private protected async Task RunValidatorsAsync(bool hasStatefulSet = true)
    {
        string[] names = ["w1", "w2"];
        Want(node => node with { Profile = "agave" }, names);
        foreach (var name in names)
        {
            Work.Pods[name] = [Work.Put(name, $"{name}-0", "StatefulSet") with { Labels = World.Desired.Spec.Policies.ValidatorPods }];
            if (hasStatefulSet)
            {
                await World.ApplyAsync(StatefulSet(name), Cancel);
            }
        }

        var starts = new Dictionary<string, DateTimeOffset>();
        World.OnExec = new SimulatedValidators(
            World.Time,
            (fault, node) => fault == Misconfiguration.ValidatorLeads && names.Contains(node) && !Crashed.Contains(node) && Runs(node),
            node => Rebooted.ContainsKey(node) ? 1 : 0
        ).Run;

        // Each is seen once in its first boot.
        Array.ForEach(names, name => World.OnExec(name, RpcQuestion.Command(8899, 10, new RpcQuestion("getHealth", "[]"))));

        bool Runs(string node) =>
            Work.PodsOn(node).Any(pod => pod.Name == $"{node}-0")
            || (
                !Work.Cordons.ContainsKey(node)
                && !starts.TryAdd(node, World.Time.GetUtcNow().AddMinutes(2))
                && World.Time.GetUtcNow() >= starts[node]
            );
    }

    private protected Core.Policies.Manifest StatefulSet(string node) =>
        ValidatorManifest.Create(World.Desired.Spec, World.Nodes[node].Spec, new() { Image = "agave" })[^1];

    private protected TimeSpan? Since(string node) => Rebooted.TryGetValue(node, out var at) ? World.Time.GetUtcNow() - at : null;

    private protected Task<RunReport> UpAsync() => World.UpAsync(Cancel);

    private protected async Task DieAsync(string step)
    {
        using var journal = FileJournal.Start(World.Folder, World.Time);
        await Assert.ThrowsAsync<InterruptingJournal.KilledException>(() =>
            new Runner(World.Context(new InterruptingJournal(journal, step))).RunAsync(Cancel)
        );
    }

    private protected async Task BootFormerAsync() =>
        await RunAsync(await NodeReboots.PrepareOtherEntryAsync(Look, World.Desired.Spec.Nodes.First(node => node.Name == "w1"), Cancel));

    private protected async Task RunAsync(NodeReboots reboots)
    {
        using var journal = FileJournal.Start(World.Folder, World.Time);
        await new Runner(World.Context(journal), reboots.Phases).RunAsync(Cancel);
    }

    private protected async Task UpgradeByHandAsync(FakeNode node, string image)
    {
        await node.UpgradeAsync(new PulledImage(image, DoesTheRest: true), _ => { }, Cancel);
        await Task.Delay(TimeSpan.FromMinutes(5), World.Time, Cancel);
    }
}
