using System.Security.Cryptography;
using System.Text;
using System.Text.Json.Nodes;
using Slipway.Core.Policies;
using Slipway.Core.Spec;
using Slipway.Core.Validators;
using Slipway.Xdp;

namespace Slipway.Core.Tests.Subsystems.Validators.Rollout;

/// <summary>The node has 56 CPUs and 250Gi for pods. The validator takes 54 and 230Gi, and another pod takes one CPU.</summary>
public sealed class NextPodFactsTests
{
    private const string Account = "Vote111111111111111111111111111111111111111";

    [Theory]
    [InlineData("containers", "cpu: 900m, memory: 20Gi", null)]
    [InlineData("containers", "cpu: 1100m, memory: 1Gi", "its pod needs 55.1 of cpu, and w1 has 55 for it")]
    [InlineData("containers", "cpu: 0.5, memory: 21Gi", "its pod needs 251Gi of memory, and w1 has 250Gi for it")]
    [InlineData("containers", "cpu: 0.5, memory: 1Gi, hugepages-2Mi: 4Mi", "its pod needs 4Mi of hugepages-2Mi, and w1 has 0 for it")]
    [InlineData("containers", "cpu: 1, memory: 1Gi", "its container x asks for an odd number of CPUs, and w1 gives out whole cores only")]
    [InlineData("initContainers", "cpu: 4, memory: 100Gi", null)]
    public void The_whole_pod_must_fit_beside_the_others(string list, string limits, string? expected) =>
        Assert.Equal(
            expected,
            Create($$"""{{list}}: [{name: x, image: x, resources: {limits: { {{limits}} } } }]""").FindObstacle()?.Cause
        );

    [Fact]
    public void A_run_that_gives_the_node_more_CPUs_is_not_refused_for_those_that_it_has()
    {
        var next = Create() with { NodeStatus = JsonNode.Parse("""{"allocatable": {"cpu": "40", "memory": "250Gi"}}""") };

        Assert.NotNull(next.FindObstacle());
        Assert.Null((next with { Moment = StartMoment.AfterUp }).FindObstacle());
        Assert.Null((next with { Moment = StartMoment.AfterDrain }).FindObstacle());
    }

    [Theory]
    [InlineData(55, true)]
    [InlineData(54, false)]
    public void A_quota_does_not_count_the_pod_that_is_replaced(int cpus, bool fits)
    {
        var quota = Parse($$"""{"spec": {"hard": {"limits.cpu": "{{cpus}}"} }, "status": {"used": {"limits.cpu": "55"} } }""");
        var next = Create() with { Present = Create().Set.Template, Quotas = [quota] };

        Assert.Equal(fits, next.FindObstacle() is null);
    }

    [Theory]
    [InlineData("Exists", false)]
    [InlineData("DoesNotExist", true)]
    public void The_node_must_match_the_pods_affinity(string test, bool matches)
    {
        var terms = $$"""{nodeSelectorTerms: [{matchExpressions: [{key: gpu, operator: {{test}} }]}]}""";
        var next = Create($$"""affinity: {nodeAffinity: {requiredDuringSchedulingIgnoredDuringExecution: {{terms}} } }""");

        Assert.Equal(matches, next.FindObstacle() is null);
    }

    [Theory]
    [InlineData("volumes: [{name: x, configMap: {name: a, items: [{key: k, path: p}]}}]", "ConfigMap a ,ConfigMap a k")]
    [InlineData("volumes: [{name: x, configMap: {name: a, optional: true}}]", "")]
    [InlineData("volumes: [{name: x, projected: {sources: [{secret: {name: a}}]}}]", "Secret a ")]
    [InlineData("volumes: [{name: x, persistentVolumeClaim: {claimName: a}}]", "PersistentVolumeClaim a ")]
    [InlineData("containers: [{name: x, env: [{name: V, valueFrom: {secretKeyRef: {name: a, key: k}}}]}]", "Secret a k")]
    [InlineData("containers: [{name: x, envFrom: [{configMapRef: {name: a}}]}]", "ConfigMap a ")]
    [InlineData("priorityClassName: a", "PriorityClass a ")]
    public void A_pod_refers_to_its_identity_and_to_what_its_patch_adds(string patch, string expected)
    {
        var all = PodReference.List(Create(patch).Pod, "validators").ToLookup(one => one.Id.Name == "main-keys");

        Assert.Equal([null, "identity.json"], all[true].Select(one => one.Key));
        Assert.Equal(expected, string.Join(',', all[false].Select(one => $"{one.Id.Kind} {one.Id.Name} {one.Key}")));
    }

    [Theory]
    [InlineData("--known-validator")]
    [InlineData("--votor-peer-overrides")]
    public void A_node_cannot_start_with_one_of_its_identities_among_its_peers(string option)
    {
        var next = Create();
        PodJson.FindContainer(next.Pod)!["args"]!.AsArray().Add((JsonNode)$"{option}=own");
        var file = PodReference.FindIdentity(next.Pod, "validators")!;

        Assert.Null((next with { Key = new(file, "other", ["other"]) }).FindObstacle());
        Assert.Contains(
            "its own identity",
            (next with { Key = new(file, "own", ["own"]) }).FindObstacle()?.Cause,
            StringComparison.Ordinal
        );
        var spare = next with { Key = new(file, "other", ["other"]) { Unstaked = "own" } };
        Assert.Contains("its own identity as a spare", spare.FindObstacle()?.Cause, StringComparison.Ordinal);
    }

    [Fact]
    public void The_public_key_is_the_second_half_of_a_keypair()
    {
        var pair = RandomNumberGenerator.GetBytes(64);
        pair[32] = 0;

        Assert.True(Base58.TryDecode32(Read(pair)!, out var key));
        Assert.Equal(pair[32..], key);
        Assert.Null(Read(pair[1..]));

        static string? Read(byte[] bytes) =>
            IdentityFile.ReadPublicKey(Convert.ToBase64String(Encoding.UTF8.GetBytes($"[{string.Join(", ", bytes)}]\n")));
    }

    [Theory]
    [InlineData(Account, "main-keys", false)]
    [InlineData(null, "main-keys", true)]
    [InlineData(null, "own-keys", false)]
    public void A_pod_that_asks_no_record_must_not_have_the_key_of_a_voter(string? account, string secret, bool isRefused)
    {
        var spec = ReadSpec("");
        var other = ValidatorObjects.StatefulSet(
            spec,
            spec.Validators[0] with
            {
                VoteAccount = account,
                Secret = secret,
            },
            spec.Nodes[2],
            "1Gi"
        );

        Assert.Equal(isRefused, SecondHolders.Find(new(other), [new(other), Create().Set]) is not null);
    }

    private static NextPodFacts Create(string patch = "")
    {
        var spec = ReadSpec(patch);
        return new(spec.Nodes[1], new(ValidatorObjects.StatefulSet(spec, spec.Validators[0], spec.Nodes[1], "230Gi")), StartMoment.Now)
        {
            Seen = new("w1", true, null, "", []) { Labels = new Dictionary<string, string> { ["kubernetes.io/hostname"] = "w1" } },
            NodeStatus = JsonNode.Parse("""{"allocatable": {"cpu": "56", "memory": "256000Mi"}}"""),
            Neighbors = [Parse("""{"spec": {"containers": [{"resources": {"requests": {"cpu": "1"}}}]}}""")],
        };
    }

    private static Manifest Parse(string json) => Manifest.Read(JsonNode.Parse(json)!.AsObject());

    private static ClusterSpec ReadSpec(string patch)
    {
        var text = $$"""
            name: prod
            endpoint: https://10.0.0.11:6443
            talos: {version: v1.13.9}
            kubernetes: {version: v1.34.1}
            policies: {gossip: 8000-8030}
            profiles: {agave: {cpus: {housekeeping: 0-7, workload: 8-63, wholeCores: true} } }
            nodes:
              - {name: cp1, address: 10.0.0.11, role: controlplane, install: {serial: S1} }
              - {name: w1, address: 10.0.0.21, role: worker, profile: agave, install: {serial: S2}, disks: {ledger: {serial: S3} } }
              - {name: w2, address: 10.0.0.22, role: worker, profile: agave, install: {serial: S4}, disks: {ledger: {serial: S5} } }
            validators:
              - {name: main, image: 'r.example/agave:v4.5.0', voteAccount: {{Account}}, nodes: [w1, w2], patch: {spec: { {{patch}} } } }
            """;
        return SpecReader.Read("cluster.yaml", text).Spec!;
    }
}
