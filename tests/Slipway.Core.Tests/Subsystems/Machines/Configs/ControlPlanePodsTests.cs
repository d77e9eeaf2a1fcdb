using Slipway.Core.ControlPlane;
using Slipway.Core.Failures;
using Slipway.Core.Planning;
using Slipway.MachineConfig;
using Slipway.Testing.Clusters;
using Slipway.Testing.Simulation.Fakes;

namespace Slipway.Core.Tests.Subsystems.Machines.Configs;

/// <summary>Settings that an API server refuses cost one of them, and not all.</summary>
public sealed class ControlPlanePodsTests : IDisposable
{
    private readonly FakeCluster _world = new();

    /// <summary>Nodes whose API server refuses what it was sent last.</summary>
    private readonly HashSet<string> _refusing = [];

    public void Dispose() => _world.Dispose();

    [Fact]
    public async Task The_first_control_plane_that_refuses_its_settings_ends_the_run_and_the_next_run_begins_with_it()
    {
        await StandAsync();
        Want("sysctls: {a.b: bad}");
        _refusing.Add("cp1");

        var first = await Assert.ThrowsAsync<SlipwayException>(UpAsync);
        Assert.Equal((FailureReason.TimedOut, "cp1", PhaseIds.ControlPlanes), (first.Reason, first.Node, first.Phase));
        Assert.Contains("unrecognized feature gate", first.Found, StringComparison.Ordinal);
        Assert.Equal([2, 1, 1], Applies());

        // The same again must not go on with the next.
        var second = await Assert.ThrowsAsync<SlipwayException>(UpAsync);
        Assert.Equal((FailureReason.Unsafe, "cp1"), (second.Reason, second.Node));
        Assert.Equal([2, 1, 1], Applies());

        Want("sysctls: {a.b: good}");
        _world.OnApply = node => _refusing.Remove(node.Spec.Name);
        await UpAsync();
        Assert.Equal([3, 2, 2], Applies());
    }

    [Fact]
    public async Task The_error_quotes_the_last_message_of_the_newest_pod()
    {
        await StandAsync();
        Want("sysctls: {a.b: bad}");
        _refusing.Add("cp1");
        var cp1 = _world.Nodes["cp1"];
        cp1.Folders["/var/log/pods"] = ["kube-system_kube-apiserver-cp1_new", "kube-system_kube-apiserver-cp1_old"];
        AddLog("new", "2027-01-04T10:05:00Z stderr F starting\n2027-01-04T10:05:01Z stderr F \"command failed\" err=\"no such flag\"\n");
        AddLog("old", "2027-01-04T10:00:00Z stderr F shutting down\n");

        var error = await Assert.ThrowsAsync<SlipwayException>(UpAsync);

        Assert.EndsWith("its log ends with: \"command failed\" err=\"no such flag\"", error.Found, StringComparison.Ordinal);

        void AddLog(string uid, string text)
        {
            var folder = $"/var/log/pods/kube-system_kube-apiserver-cp1_{uid}/kube-apiserver";
            cp1.Folders[folder] = ["3.log"];
            cp1.Files[$"{folder}/3.log"] = text;
        }
    }

    [Fact]
    public async Task The_one_that_does_not_serve_is_changed_first()
    {
        await StandAsync();
        Want("sysctls: {a.b: c}");
        _refusing.Add("cp3");
        var order = new List<string>();
        _world.OnApply = node =>
        {
            order.Add(node.Spec.Name);
            _refusing.Remove(node.Spec.Name);
        };

        await UpAsync();

        Assert.Equal(["cp3", "cp1", "cp2"], order);
    }

    [Fact]
    public async Task An_api_server_that_runs_for_a_moment_between_two_crashes_does_not_count_as_running()
    {
        await StandAsync();
        Want("sysctls: {a.b: bad}");
        DateTimeOffset changed = default;
        _world.OnApply = _ => changed = _world.Time.GetUtcNow();
        var cp1 = _world.Nodes["cp1"];
        var serves = cp1.Pods;
        cp1.Pods = () =>
        {
            // Talos looks every 15 seconds, and its second look falls into the moment in which the container runs.
            var now = _world.Time.GetUtcNow();
            var runs = (int)((now - changed).TotalSeconds / 15) == 1;
            return cp1.Applies == 1
                ? serves()
                :
                [
                    new ControlPlanePod(
                        "kube-apiserver",
                        "2",
                        changed,
                        runs ? changed.AddSeconds(15) : null,
                        runs,
                        runs ? null : "CrashLoopBackOff: back-off 10s"
                    ),
                ];
        };

        var error = await Assert.ThrowsAsync<SlipwayException>(UpAsync);

        Assert.Equal((FailureReason.TimedOut, "cp1"), (error.Reason, error.Node));
        Assert.Equal([2, 1, 1], Applies());
    }

    [Theory]
    [InlineData(-10, true)]
    [InlineData(90, false)]
    public async Task A_back_off_that_began_while_the_API_server_was_away_is_waited_out(int exitedAfter, bool succeeds)
    {
        await StandAsync();
        Want("sysctls: {a.b: c}");
        DateTimeOffset changed = default;
        _world.OnApply = node => changed = node.Spec.Name == "cp1" ? _world.Time.GetUtcNow() : changed;
        var cp1 = _world.Nodes["cp1"];
        var serves = cp1.Pods;
        cp1.Pods = () =>
        {
            var server = new ControlPlanePod("kube-apiserver", "2", changed, changed, true, null);
            var manager = new ControlPlanePod("kube-controller-manager", "1", default, null, false, "CrashLoopBackOff");
            var isBackingOff = cp1.Applies > 1 && _world.Time.GetUtcNow() - changed < TimeSpan.FromSeconds(160);
            return isBackingOff ? [server, manager with { Exited = changed.AddSeconds(exitedAfter) }]
                : cp1.Applies > 1 ? [server]
                : serves();
        };

        var error = await Record.ExceptionAsync(UpAsync);

        Assert.Equal(succeeds, error is null);
    }

    private async Task StandAsync()
    {
        await UpAsync();
        foreach (var node in ControlPlanes())
        {
            var name = node.Spec.Name;
            node.Pods = () =>
                [
                    _refusing.Contains(name)
                        ? new ControlPlanePod(
                            "kube-apiserver",
                            $"{node.Applies}",
                            _world.Time.GetUtcNow(),
                            null,
                            false,
                            "CrashLoopBackOff: unrecognized feature gate"
                        )
                        : new ControlPlanePod(
                            "kube-apiserver",
                            $"{node.Applies}",
                            DateTimeOffset.UnixEpoch,
                            DateTimeOffset.UnixEpoch,
                            true,
                            null
                        ),
                ];
        }
    }

    private void Want(string machine) =>
        _world.Desired = _world.Desired with
        {
            Configs = _world.Desired.Spec.Nodes.ToDictionary(
                node => node.Name,
                node =>
                    node.Name.StartsWith('c')
                        ? new Sensitive(Sample.Config(node).Replace("machine:", $"machine:\n    {machine}", StringComparison.Ordinal))
                        : _world.Desired.Configs[node.Name]
            ),
        };

    private IEnumerable<FakeNode> ControlPlanes() => _world.Nodes.Values.Where(node => node.Spec.Name.StartsWith('c'));

    private IEnumerable<int> Applies() => ControlPlanes().Select(node => node.Applies);

    private Task UpAsync() => _world.UpAsync(TestContext.Current.CancellationToken);
}
