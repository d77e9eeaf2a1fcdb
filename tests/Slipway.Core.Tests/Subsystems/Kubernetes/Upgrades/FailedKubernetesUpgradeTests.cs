using Slipway.Core.ControlPlane;
using Slipway.Core.Diagnosis.Effects;
using Slipway.Core.Failures;
using Slipway.Core.KubernetesUpgrades;
using Slipway.Core.Operating;
using Slipway.Core.Running;
using Slipway.MachineConfig;
using Slipway.MachineConfig.Versions;
using Slipway.Testing.Simulation.Fakes;

namespace Slipway.Core.Tests.Subsystems.Kubernetes.Upgrades;

/// <summary>A config patch sets a feature gate that the next minor version has removed, so its API server does not start.</summary>
public sealed class FailedKubernetesUpgradeTests : IAsyncLifetime
{
    private const string Old = "v1.34.1";
    private const string New = "v1.35.0";
    private const string Gate = "extraArgs: {feature-gates: Removed=true}";

    private readonly FakeCluster _world = new(controlPlanes: 3, workers: 1);

    /// <summary>The nodes whose API server has crashed, in that order.</summary>
    private readonly List<string> _crashed = [];

    private IEnumerable<FakeNode> ControlPlanes => _world.Nodes.Values.Where(node => node.Spec.Name.StartsWith('c'));

    public async ValueTask InitializeAsync()
    {
        Want(Old, Gate);
        await UpAsync();
        foreach (var node in ControlPlanes)
        {
            node.Pods = () => ListPods(node);
        }

        _world.OnApply = node =>
        {
            node.Unmet = Crashes(node) ? [new("staticPods", "kube-system/kube-apiserver not ready")] : [];
            _crashed.AddRange(Crashes(node) ? [node.Spec.Name] : []);
        };
        Want(New, Gate);
    }

    public ValueTask DisposeAsync()
    {
        _world.Dispose();
        return ValueTask.CompletedTask;
    }

    [Fact]
    public async Task The_plan_names_the_feature_gates()
    {
        var proposal = await UpOperation.Create()(
            _world.Context(new Core.Journal.ReadOnlyJournal("")),
            TestContext.Current.CancellationToken
        );

        Assert.Contains(proposal.Plan.Warnings, text =>
            text.Contains("kube-apiserver --feature-gates (Removed)", StringComparison.Ordinal)
        );
    }

    [Fact]
    public async Task A_corrected_spec_repairs_the_failed_node_and_breaks_no_other()
    {
        await Assert.ThrowsAsync<SlipwayException>(UpAsync);
        Want(New, "");

        await UpAsync();

        Assert.Equal(["cp1"], _crashed);
        Assert.All(ControlPlanes, node => Assert.DoesNotContain(Old, node.Config!.Reveal(), StringComparison.Ordinal));
    }

    [Fact]
    public async Task The_status_names_the_API_server_that_does_not_start()
    {
        await Assert.ThrowsAsync<SlipwayException>(UpAsync);

        var status = await CheckedAdvice.JudgeAsync(
            _world.Context(new Core.Journal.ReadOnlyJournal("")),
            false,
            TestContext.Current.CancellationToken
        );

        Assert.Equal("cp1: kube-apiserver does not run: CrashLoopBackOff", status.Findings[0].Problem);
        Assert.IsType<ManualStep.EditSpec>(status.Findings[0].Step?.Manual);
    }

    [Fact]
    public async Task The_status_names_a_controller_manager_that_does_not_start()
    {
        var node = _world.Nodes["cp2"];
        var server = ListPods(node)[0] with { Started = DateTimeOffset.UnixEpoch };
        await Assert.ThrowsAsync<SlipwayException>(UpAsync);
        var manager = ListPods(_world.Nodes["cp1"])[0] with { Name = "kube-controller-manager" };
        node.Pods = () => [server, manager];
        node.Unmet = [new("staticPods", "kube-system/kube-controller-manager not ready")];

        var status = await CheckedAdvice.JudgeAsync(
            _world.Context(new Core.Journal.ReadOnlyJournal("")),
            false,
            TestContext.Current.CancellationToken
        );

        Assert.Contains(status.Findings, finding => finding.Problem == "cp2: kube-controller-manager does not run: CrashLoopBackOff");
    }

    [Fact]
    public async Task The_failed_API_server_is_repaired_before_any_other_change()
    {
        await Assert.ThrowsAsync<SlipwayException>(UpAsync);
        Want(New, $"{Gate}\n        certSANs: [another.example]");

        var plan = (await _world.Operations().PlanAsync(UpOperation.Create(), TestContext.Current.CancellationToken)).Plan;

        Assert.Equal(("api-servers", "cp1"), (plan.Actions[0].Phase, plan.Actions[0].Target));
        Assert.Single(plan.Actions, action => action.Target == "cp1" && KubernetesStep.ApiServers.Contains(action));
    }

    [Fact]
    public void A_repair_adds_no_flag_whose_file_has_not_arrived()
    {
        const string Live = "version: v1alpha1\nmachine: {type: controlplane}\ncluster: {apiServer: {image: a}}\n";
        const string Wanted =
            "version: v1alpha1\nmachine: {type: controlplane, files: [{path: /var/auth.yaml, op: create}]}\n"
            + "cluster: {apiServer: {image: a, extraArgs: {authentication-config: /var/auth.yaml}}}\n";

        Assert.Null(KubernetesFlags.ReplaceApiServer(Live, Wanted));
    }

    [Fact]
    public async Task The_failed_API_server_does_not_let_a_kubelet_go_ahead_of_the_working_ones()
    {
        await Assert.ThrowsAsync<SlipwayException>(UpAsync);
        Want(New, "");
        _world.Desired = _world.Desired with { Scope = new HashSet<string> { "w1" } };

        var error = await Assert.ThrowsAsync<SlipwayException>(UpAsync);

        Assert.Contains("cannot work with the API server of cp2", error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_previous_spec_takes_the_failed_API_server_back()
    {
        await Assert.ThrowsAsync<SlipwayException>(UpAsync);
        Want(Old, Gate);

        await UpAsync();

        Assert.All(ControlPlanes, node => Assert.DoesNotContain(New, node.Config!.Reveal(), StringComparison.Ordinal));
    }

    [Fact]
    public async Task A_rollback_takes_the_failed_API_server_back()
    {
        await Assert.ThrowsAsync<SlipwayException>(UpAsync);

        await _world.Operations().RunAsync(RollbackOperation.Create(), TestContext.Current.CancellationToken);

        Assert.All(ControlPlanes, node => Assert.DoesNotContain(New, node.Config!.Reveal(), StringComparison.Ordinal));
    }

    [Fact]
    public async Task A_finished_upgrade_cannot_go_back()
    {
        Want(New, "");
        await UpAsync();
        Want(Old, "");

        var error = await Assert.ThrowsAsync<SlipwayException>(UpAsync);

        Assert.Equal(FailureReason.Unsafe, error.Reason);
        Assert.Empty(_crashed);
    }

    [Theory]
    [InlineData("extraArgs: {file: /old}", "extraArgs: {file: /new}", null)]
    [InlineData("extraArgs: {plugins: 'A,Gone', gone: x}", "extraArgs: {plugins: A, added: y}", "^(?!.*([Gg]one|added)).*plugins: A")]
    [InlineData("extraArgs: {feature-gates: [Gone=true, A=true]}", "extraArgs: {feature-gates: [A=true]}", "^(?!.*Gone).*A=true")]
    [InlineData("extraArgs: {feature-gates: A=false}", "extraArgs: {feature-gates: A=true}", "A=true")]
    [InlineData("extraConfig: {featureGates: {Gone: true, Kept: true}}", "extraConfig: {featureGates: {Kept: true}}", "^(?!.*Gone).*Kept")]
    public void Only_removals_and_values_without_a_file_go_ahead_of_the_config(string live, string wanted, string? pattern)
    {
        var corrected = KubernetesFlags.Correct(Write(live), Write(wanted), [KubernetesPart.Kubelet]);

        Assert.Matches(pattern ?? "^$", corrected?.ReplaceLineEndings(" ") ?? "");

        static string Write(string keys) => $"version: v1alpha1\nmachine:\n  kubelet:\n    {keys}\n";
    }

    private static bool Crashes(FakeNode node) =>
        node.Config!.Reveal() is var config
        && config.Contains($"kube-apiserver:{New}", StringComparison.Ordinal)
        && config.Contains("Removed", StringComparison.Ordinal);

    private static List<ControlPlanePod> ListPods(FakeNode node)
    {
        var runs = !Crashes(node);
        var started = runs ? DateTimeOffset.UnixEpoch : (DateTimeOffset?)null;
        return [new("kube-apiserver", $"{node.Applies}", DateTimeOffset.UnixEpoch, started, runs, runs ? null : "CrashLoopBackOff")];
    }

    private static string Config(string node, string version, string serverKeys) =>
        node.StartsWith('c')
            ? $"""
                version: v1alpha1
                machine:
                    type: controlplane
                    kubelet:
                        image: ghcr.io/siderolabs/kubelet:{version}
                cluster:
                    apiServer:
                        image: registry.k8s.io/kube-apiserver:{version}
                        {serverKeys}

                """
            : $"version: v1alpha1\nmachine:\n    type: worker\n    kubelet:\n        image: ghcr.io/siderolabs/kubelet:{version}\n";

    private void Want(string version, string serverKeys) =>
        _world.Desired = _world.Desired with
        {
            Spec = _world.Desired.Spec with { Kubernetes = ReleaseVersion.Parse(version) },
            Configs = _world.Desired.Spec.Nodes.ToDictionary(
                node => node.Name,
                node => new Sensitive(Config(node.Name, version, serverKeys))
            ),
        };

    private Task<RunReport> UpAsync() => _world.UpAsync(TestContext.Current.CancellationToken);
}
