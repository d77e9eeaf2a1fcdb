using Slipway.Core.Cilium;
using Slipway.Core.Observing;
using Slipway.Core.Planning;
using Slipway.Core.Spec;
using Slipway.MachineConfig.Versions;
using Slipway.Testing.Clusters;

namespace Slipway.Core.Tests.Subsystems.Network.Cilium;

/// <summary>A release that an earlier Slipway installed with traces on is not restarted for them alone.</summary>
public sealed class RunningTracesTests
{
    private static readonly ClusterSpec s_spec = Clusters.Usual.With(cilium => cilium with { Version = new ReleaseVersion(1, 19, 6) });

    [Fact]
    public void An_unchanged_spec_plans_nothing_and_warns()
    {
        var (desired, observed) = Create(s_spec);

        Assert.Empty(CiliumPlanner.Plan(desired, observed));
        Assert.Contains(EventValues.TracesKey, Assert.Single(CiliumPlanner.Warnings(desired, observed)), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("bpf: {events: {trace: {enabled: false}}}")]
    [InlineData("debug: {enabled: true}")]
    public void They_go_off_on_request_or_with_another_change(string values)
    {
        var (desired, observed) = Create(s_spec.WithValues(values));

        Assert.Contains(Assert.Single(CiliumPlanner.Plan(desired, observed)).Changes, change => change.Path == "bpf.events.trace");
        Assert.Empty(CiliumPlanner.Warnings(desired, observed));
    }

    private static (DesiredState Desired, ObservedState Observed) Create(ClusterSpec spec)
    {
        var desired = Sample.Desired();
        desired = desired with { Spec = desired.Spec with { Cilium = spec.Cilium }, CiliumValues = CiliumValues.For(spec) };
        var running = CiliumValues.For(s_spec);
        running["bpf"]!["events"]!.AsObject().Remove("trace");
        var converged = Sample.Converged(desired);
        var release = new ReleaseObservation("cilium", "kube-system", 1, "deployed", "cilium-1.19.6", running);
        return (desired, converged with { Cluster = converged.Cluster with { Release = release } });
    }
}
