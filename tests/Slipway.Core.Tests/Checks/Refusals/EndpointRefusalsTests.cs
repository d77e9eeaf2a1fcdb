using Slipway.Core.Configs;
using Slipway.Core.Configs.Rendering;
using Slipway.Core.Observing;
using Slipway.Core.Refusals;
using Slipway.Core.Spec;
using Slipway.MachineConfig;
using Slipway.Testing.Clusters;
using Slipway.Testing.Credentials;

namespace Slipway.Core.Tests.Checks.Refusals;

public sealed class EndpointRefusalsTests
{
    private const string Previous = "https://10.0.0.98:6443";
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
    [InlineData("1.10.5", null)]
    [InlineData("1.13.9", null)]
    [InlineData("1.13.9", "cluster: {apiServer: {certSANs: {$patch: delete}}}")]
    [InlineData("1.13.9", "cluster: {apiServer: {extraArgs: {service-account-issuer: https://oidc.example.org}}}")]
    [InlineData("1.14.0", null)]
    public void Previous_endpoints_keep_tokens_and_certificate_names_valid(string talos, string? patch)
    {
        var spec = Sample.Desired(controlPlanes: 1, workers: 1, talos).Spec;
        var live = Render(spec with { Endpoint = new(Previous) }, patch);
        var refusal = Assert.Single(TrustRefusalsTests.Find(talos, live, Render(spec, patch)));
        Assert.Contains("previousEndpoints", refusal.Hint, StringComparison.Ordinal);

        var before = RunningSettings.Read(live, spec.Talos).Trust;
        var wanted = Render(spec with { PreviousEndpoints = EndpointChanges.ListPreviousEndpoints(spec, [before]) }, patch);

        Assert.Empty(TrustRefusalsTests.Find(talos, live, wanted));
        Assert.Equal(before.Issuers, RunningSettings.Read(wanted, spec.Talos).Trust.Issuers);
        Assert.Matches($"(api-audiences|issuerURL): \"?{Previous}", wanted);
    }

    [Fact]
    public void A_spec_that_has_lost_its_previous_endpoints_does_not_change_the_issuer()
    {
        var spec = Sample.Desired(controlPlanes: 1, workers: 1, "1.13.9").Spec;

        var refusals = TrustRefusalsTests.Find("1.13.9", Render(spec with { PreviousEndpoints = [Previous] }), Render(spec));

        Assert.Contains($"list {Previous} under previousEndpoints", Assert.Single(refusals).Hint, StringComparison.Ordinal);
    }

    [Fact]
    public void A_mistyped_endpoint_is_corrected_before_the_cluster_lives() =>
        Assert.Empty(Move("1.14.0", seen => seen with { Nodes = [.. seen.Nodes!.Select(node => node with { Ready = false })] }));

    [Theory]
    [InlineData("1.13.9")]
    [InlineData("1.14.0")]
    public void A_worker_looks_for_the_API_where_the_spec_has_it(string talos)
    {
        Assert.StartsWith("remove cluster.controlPlane.endpoint from", Assert.Single(Worker(Old, New)).Hint, StringComparison.Ordinal);
        Assert.Empty(Worker(New, Old));

        IReadOnlyList<ChangeRefusal> Worker(string live, string wanted) =>
            TrustRefusalsTests.Find(talos, Text(live), Text(wanted), role: NodeRole.Worker);
        string Text(string endpoint) => TrustRefusalsTests.Config(talos, TestSecrets.Bundle, endpoint, NodeRole.Worker);
    }

    private static IReadOnlyList<ChangeRefusal> Move(string talos, Func<ClusterObservation, ClusterObservation> seen) =>
        TrustRefusalsTests.Find(talos, Config(talos, Old), Config(talos, New), seen);

    private static string Config(string talos, string endpoint) => TrustRefusalsTests.Config(talos, TestSecrets.Bundle, endpoint);

    private static string Render(ClusterSpec spec, string? patch = null)
    {
        var request = new RenderRequest
        {
            Spec = spec,
            Node = spec.Nodes[0],
            Secrets = TestSecrets.Bundle,
            CiliumValues = null,
            Patches = patch is null ? [] : [new PatchSource("patch", patch)],
        };
        var rendered = NodeRenderer.Render(request);
        Assert.True(rendered.Config is not null, string.Join('\n', rendered.Findings));
        return rendered.Config.Reveal();
    }
}
