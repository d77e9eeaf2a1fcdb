using Slipway.Core.Failures;
using Slipway.Core.Planning;
using Slipway.Core.Running;
using Slipway.MachineConfig;
using Slipway.MachineConfig.Versions;
using Slipway.Testing.Simulation.Fakes;

namespace Slipway.Core.Tests.Subsystems.Kubernetes.Upgrades;

/// <summary>Kubernetes goes up as 'talosctl upgrade-k8s' takes it: images, API servers, managers, kubelets.</summary>
public sealed class KubernetesUpgradeTests : IAsyncLifetime
{
    private readonly FakeCluster _world = new(controlPlanes: 3, workers: 2);

    private readonly List<string> _started = [];

    public async ValueTask InitializeAsync()
    {
        Want("v1.34.1");
        await UpAsync();
        _world.OnApply = node =>
            _started.AddRange(Parts(node.Config!.Reveal()).Except(Before(node.Spec.Name)).Select(part => $"{node.Spec.Name} {part}"));
        Want("v1.35.0");
    }

    public ValueTask DisposeAsync()
    {
        _world.Dispose();
        return ValueTask.CompletedTask;
    }

    [Fact]
    public async Task Every_API_server_is_new_before_the_first_manager_and_kubelets_come_last_one_node_at_a_time()
    {
        var run = await UpAsync();
        var again = await UpAsync();

        string[] controlPlanes = ["cp1", "cp2", "cp3"];
        Assert.Equal(
            [
                .. controlPlanes.Select(node => $"{node} apiserver"),
                .. controlPlanes.SelectMany(node => (string[])[$"{node} controller-manager", $"{node} scheduler"]),
                .. controlPlanes.Concat(["w1", "w2"]).Select(node => $"{node} kubelet"),
            ],
            _started
        );
        Assert.All(run.Done, action => Assert.Equal(PhaseIds.Kubernetes, action.Phase));
        Assert.Empty(again.Done);
    }

    [Fact]
    public async Task The_journal_keeps_the_sent_configs_without_their_secrets()
    {
        await UpAsync();

        var kept = Directory.GetFiles(_world.Folder.Path, "*.kubernetes.yaml", SearchOption.AllDirectories);
        Assert.Equal(_world.Nodes.Count, kept.Length);
        Assert.All(kept, path => Assert.DoesNotContain("token: secret", File.ReadAllText(path), StringComparison.Ordinal));
    }

    [Fact]
    public async Task No_API_server_is_upgraded_without_a_backup_of_etcd()
    {
        foreach (var node in _world.Nodes.Values)
        {
            node.Snapshot = [];
        }

        var error = await Assert.ThrowsAsync<SlipwayException>(UpAsync);

        Assert.EndsWith("etcd could not be saved first", error.Message, StringComparison.Ordinal);
        Assert.Empty(_started);
    }

    [Fact]
    public async Task Every_node_has_its_images_before_anything_is_replaced()
    {
        var complete = false;
        _world.OnApply = _ =>
            complete |= _world.Nodes.Values.All(node => node.Prefetched.Count == (node.Spec.Name.StartsWith('c') ? 4 : 1));

        await UpAsync();

        Assert.True(complete);
        Assert.Equal(["ghcr.io/siderolabs/kubelet:v1.35.0"], _world.Nodes["w1"].Prefetched);
    }

    [Fact]
    public async Task An_image_that_one_node_cannot_pull_ends_the_run_before_any_node_is_changed()
    {
        _world.Nodes["w2"].LacksImages = true;

        var error = await Assert.ThrowsAsync<SlipwayException>(UpAsync);

        Assert.Equal(("w2", PhaseIds.Kubernetes), (error.Node, error.Phase));
        Assert.Contains("cannot pull ghcr.io/siderolabs/kubelet:v1.35.0", error.Message, StringComparison.Ordinal);
        Assert.Empty(_started);
    }

    [Fact]
    public async Task Other_settings_follow_after_Kubernetes_and_the_plan_says_so()
    {
        Want("v1.35.0", "sysctls: {a.b: c}");

        var run = await UpAsync();

        Assert.Equal([PhaseIds.Kubernetes, PhaseIds.ControlPlanes, PhaseIds.Workers], run.Done.Select(action => action.Phase).Distinct());
        Assert.All(run.Done.Where(action => action.Phase != PhaseIds.Kubernetes), action =>
            Assert.Equal("machine.sysctls", Assert.Single(action.Changes).Path[..15])
        );
    }

    private List<string> Before(string node) =>
        [.. _started.Where(entry => entry.StartsWith(node + ' ', StringComparison.Ordinal)).Select(entry => entry.Split(' ')[1])];

    /// <summary>Those that run in the new version.</summary>
    private static IEnumerable<string> Parts(string config) =>
        config
            .Split('\n')
            .Where(line => line.Contains("image: ", StringComparison.Ordinal) && line.EndsWith(":v1.35.0", StringComparison.Ordinal))
            .Select(line => line.Split('/')[^1].Split(':')[0].Replace("kube-", "", StringComparison.Ordinal));

    private void Want(string version, string machine = "") =>
        _world.Desired = _world.Desired with
        {
            Spec = _world.Desired.Spec with { Kubernetes = ReleaseVersion.Parse(version) },
            Configs = _world.Desired.Spec.Nodes.ToDictionary(node => node.Name, node => new Sensitive(Config(node.Name, version, machine))),
        };

    private static string Config(string node, string version, string machine) =>
        $"""
            version: v1alpha1
            machine:
                type: {(node.StartsWith('c') ? "controlplane" : "worker")}
                token: secret
                kubelet:
                    image: ghcr.io/siderolabs/kubelet:{version}
                {machine}

            """
        + (
            node.StartsWith('c')
                ? $"""
                    cluster:
                        apiServer:
                            image: registry.k8s.io/kube-apiserver:{version}
                        controllerManager:
                            image: registry.k8s.io/kube-controller-manager:{version}
                        scheduler:
                            image: registry.k8s.io/kube-scheduler:{version}

                    """
                : ""
        );

    private Task<RunReport> UpAsync() => _world.UpAsync(TestContext.Current.CancellationToken);
}
