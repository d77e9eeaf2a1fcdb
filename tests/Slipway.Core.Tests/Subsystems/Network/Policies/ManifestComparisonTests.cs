using System.Text.Json.Nodes;
using CsCheck;
using Slipway.Core.Policies;
using Slipway.Rehearsal.Kubernetes.Patching;

namespace Slipway.Core.Tests.Subsystems.Network.Policies;

public sealed class ManifestComparisonTests
{
    [Theory]
    [InlineData("""{"a":1}""", """{"a":1,"status":{}}""", true)]
    [InlineData("""{"a":{"b":[1,{"c":"x"}]}}""", """{"a":{"b":[1,{"c":"x","d":0}],"e":1}}""", true)]
    [InlineData("""{"a":[1,2]}""", """{"a":[1,2,3]}""", false)]
    [InlineData("""{"a":[1,2]}""", """{"a":[2,1]}""", false)]
    [InlineData("""{"a":1}""", """{"a":"1"}""", false)]
    [InlineData("""{"a":1}""", """{}""", false)]
    [InlineData("""{"a":{}}""", """{}""", true)]
    [InlineData("""{"endpointSelector":{}}""", """{}""", false)]
    [InlineData("""{"endpointSelector":{}}""", """{"endpointSelector":{}}""", true)]
    [InlineData("""{"a":null}""", """{}""", true)]
    [InlineData("""{"a":{"b":1}}""", """{"a":[1]}""", false)]
    [InlineData("""{"a":8002}""", """{"a":8002.0}""", true)]
    public void Live_covers_desired_when_all_of_it_is_there(string desired, string live, bool covers) =>
        Assert.Equal(covers, ManifestComparison.Covers(Parse(desired), Parse(live)));

    [Theory]
    [InlineData("""{"spec":{"ingressDeny":[{}]}}""", "spec.ingressDeny")]
    [InlineData("""{"spec":{"nodeSelector":{"matchLabels":{"rack":"r7"}}}}""", "spec.nodeSelector.matchLabels")]
    [InlineData("""{"spec":{"ingress":[{"fromEntities":["world"]}]}}""", "spec.ingress[0].fromEntities")]
    [InlineData("""{"spec":{"ingress":[{"fromEndpoints":[]}]}}""", "spec.ingress[0].fromEndpoints")]
    [InlineData("""{"specs":[{}]}""", "specs")]
    public void A_field_that_was_added_to_a_policy_is_a_difference_and_the_patch_removes_it(string edit, string path)
    {
        var desired = Parse("""{"apiVersion":"cilium.io/v2","kind":"CiliumNetworkPolicy","spec":{"nodeSelector":{},"ingress":[{}]}}""");
        var live = MergePatch.Apply(desired.DeepClone(), Parse(edit))!.AsObject();

        Assert.Equal([path], ManifestComparison.FindDifferences(desired, live));
        Assert.True(JsonNode.DeepEquals(desired, MergePatch.Apply(live, ManifestPatch.Create(desired, live))));
    }

    [Fact]
    public void Each_difference_is_named() =>
        Assert.Equal(
            ["spec.egress", "spec.ingress[1].x"],
            ManifestComparison.FindDifferences(
                Parse("""{"spec":{"egress":[{}],"ingress":[{},{"x":1}]}}"""),
                Parse("""{"spec":{"ingress":[{},{"x":2}]}}""")
            )
        );

    [Fact]
    public void Whatever_the_server_adds_an_object_covers_itself() =>
        Gen.Select(Gen.String[1, 5], Gen.Int)
            .List[0, 6]
            .Sample(fields =>
            {
                var desired = new JsonObject();
                foreach (var (key, value) in fields)
                {
                    desired[key] = value;
                }

                var live = (JsonObject)desired.DeepClone();
                live["status\n"] = new JsonObject { ["added"] = "by the server" };
                return ManifestComparison.Covers(desired, desired)
                    && ManifestComparison.Covers(desired, live)
                    && !ManifestComparison.Covers(live, desired);
            });

    private static JsonObject Parse(string json) => (JsonObject)JsonNode.Parse(json)!;
}
