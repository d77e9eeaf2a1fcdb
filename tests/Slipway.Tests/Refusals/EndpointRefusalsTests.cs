using Slipway.Core.Observing;
using Slipway.Core.Refusals;
using Slipway.Core.Spec;
using Slipway.MachineConfig;
using Slipway.Tests.Cli.Commands;
using Slipway.Tests.Pki;

namespace Slipway.Tests.Refusals;

public sealed class EndpointRefusalsTests
{
    private const string Old = "https://10.0.0.10:6443";
    private const string New = "https://10.0.0.99:6443";

    [Theory]
    [InlineData("1.13.9")]
    [InlineData("1.14.0")]
    public void An_endpoint_where_the_API_does_not_answer_is_refused(string talos)
    {
        var refusal = Assert.Single(Move(talos, seen => seen with { ApiReady = false, Nodes = null, Gaps = new ClusterGaps
                    {
                        Kubernetes = "connection refused",
                    } }));

        Assert.Equal("connection refused", refusal.Found);
        Assert.StartsWith($"set endpoint to {Old}", refusal.Hint, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("1.10.5")]
    [InlineData("1.13.9")]
    [InlineData("1.14.0")]
    public void An_endpoint_moves_with_the_patch_that_the_refusal_names(string talos)
    {
        var refusal = Assert.Single(Move(talos, seen => seen));

        Assert.Contains("tokens of running pods", refusal.Message, StringComparison.Ordinal);
        var patches = refusal.Hint[refusal.Hint.IndexOf("controlPlane: [", StringComparison.Ordinal)..];
        var pasted = SpecReader.Read("cluster.yaml", $"{CommandFolder.Spec}\npatches:\n  {patches}\n");
        var wanted = pasted.Spec!.ControlPlanePatches.Aggregate(Config(talos, New), (config, patch) => Patch(config, patch.Inline!));
        Assert.Empty(TrustRefusalsTests.Find(talos, Config(talos, Old), wanted));
        // And then nothing holds the next change up.
        Assert.Empty(TrustRefusalsTests.Find(talos, wanted, wanted + "\n"));
    }

    [Fact]
    public void A_mistyped_endpoint_is_corrected_before_the_cluster_lives() =>
        Assert.Empty(Move("1.14.0", seen => seen with { Nodes = [.. seen.Nodes!.Select(node => node with { Ready = false })] }));

    [Theory]
    [InlineData("1.13.9")]
    [InlineData("1.14.0")]
    public void A_worker_looks_for_the_API_where_the_spec_has_it(string talos)
    {
        Assert.StartsWith("take cluster.controlPlane.endpoint out", Assert.Single(Worker(Old, New)).Hint, StringComparison.Ordinal);
        Assert.Empty(Worker(New, Old));

        IReadOnlyList<ChangeRefusal> Worker(string live, string wanted) =>
            TrustRefusalsTests.Find(talos, Text(live), Text(wanted), role: NodeRole.Worker);
        string Text(string endpoint) => TrustRefusalsTests.Config(talos, TestSecrets.Bundle, endpoint, NodeRole.Worker);
    }

    private static IReadOnlyList<ChangeRefusal> Move(string talos, Func<ClusterObservation, ClusterObservation> seen) =>
        TrustRefusalsTests.Find(talos, Config(talos, Old), Config(talos, New), seen);

    private static string Config(string talos, string endpoint) => TrustRefusalsTests.Config(talos, TestSecrets.Bundle, endpoint);

    private static string Patch(string config, string patch) =>
        ConfigPatcher.Apply("config", config, [new PatchSource("patch", patch)]).Config!.Reveal();
}
