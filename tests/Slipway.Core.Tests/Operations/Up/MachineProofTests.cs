using Slipway.Core.Failures;
using Slipway.Core.Spec;
using Slipway.Testing.Simulation.Fakes;

namespace Slipway.Core.Tests.Operations.Up;

/// <summary>Somebody answers at a node's address as a blank machine would, with the right UUID, and waits for the cluster's keys.</summary>
public sealed class MachineProofTests : IDisposable
{
    private const string Impostor = "DPEVy4oUQG3rjFBbH4lYGQFFXmUXJ4tXqXIKfWfZB2c=";

    private readonly FakeCluster _world = new();

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Fact]
    public async Task On_day_0_no_control_plane_gets_a_config_that_nobody_vouched_for()
    {
        Pin("cp2", null);
        Pin("cp3", null);

        var error = await RefusedAsync("cp2");

        Assert.Contains(
            $"--trust-fingerprint cp2={_world.Nodes["cp2"].Fingerprint} --trust-fingerprint cp3=",
            error.Hint,
            StringComparison.Ordinal
        );
        Assert.All(_world.Nodes.Values, node => Assert.Equal(0, node.Applies));
    }

    [Fact]
    public async Task A_blank_worker_without_a_fingerprint_is_taken_on_day_0_and_as_a_new_node()
    {
        Pin("w1", null);
        await _world.UpAsync(Cancel);

        Assert.Equal(1, _world.Nodes["w1"].Applies);
    }

    [Theory]
    [InlineData("cp2", true)]
    [InlineData("cp2", false)]
    [InlineData("w1", true)]
    [InlineData("w1", false)]
    public async Task On_day_90_a_node_is_not_taken_for_blank_unasked(string name, bool pinned)
    {
        await _world.UpAsync(Cancel);
        Pin(name, pinned ? _world.Nodes[name].Fingerprint : null);
        var node = _world.Nodes[name];
        (node.Config, node.EtcdMember, node.StillListed, node.Fingerprint) = (null, false, node.EtcdMember, Impostor);

        var error = await RefusedAsync(name);

        Assert.Equal($"{name}={Impostor}", error.Found);
        Assert.Equal(1, node.Applies);

        // The operator looked at the console: it was he who wiped it.
        Pin(name, Impostor);
        await _world.UpAsync(Cancel);
        Assert.Equal(2, node.Applies);
    }

    public void Dispose() => _world.Dispose();

    private async Task<SlipwayException> RefusedAsync(string node)
    {
        var error = await Assert.ThrowsAsync<SlipwayException>(() => _world.UpAsync(Cancel));
        Assert.Equal((FailureReason.Unsafe, node, "connect"), (error.Reason, error.Node, error.Phase));
        return error;
    }

    private void Pin(string name, string? fingerprint)
    {
        NodeSpec With(NodeSpec node) => node.Name == name ? node with { MaintenanceFingerprint = fingerprint } : node;
        _world.Desired = _world.Desired with { Spec = _world.Desired.Spec with { Nodes = [.. _world.Desired.Spec.Nodes.Select(With)] } };
        _world.Nodes[name].Spec = With(_world.Nodes[name].Spec);
    }
}
