using System.Text.Json.Nodes;
using Slipway.Core.Failures;
using Slipway.Core.Validators.Effects;
using Slipway.Kubernetes;
using static Slipway.Integration.Tests.Core.Subsystems.Validators.Rollout.DeployedPair;

namespace Slipway.Integration.Tests.Core.Subsystems.Validators.Rollout;

/// <summary>The operator's own pod runs on w2, which has a validator's profile, but neither an RPC nor a gossip socket.</summary>
public sealed class OperatorPodTests
{
    private const string Plain = """ "image": "r.example/app:1" """;
    private const string HugePages = Plain + """, "resources": {"limits": {"hugepages-1Gi": "80Gi"}}""";

    [Theory]
    [InlineData("StatefulSet", true, "{}", Plain)]
    [InlineData("ReplicaSet", false, """{"slipway/role": "validator"}""", Plain)]
    [InlineData("DaemonSet", true, "{}", HugePages)]
    [InlineData("DaemonSet", true, "{}", Plain + """, "command": ["/usr/bin/fdctl", "run"]""")]
    public async Task A_pod_that_may_be_a_validator_needs_the_operators_consent(string owner, bool onHost, string labels, string container)
    {
        using var pair = Deploy(owner, onHost, labels, container);

        var error = await Assert.ThrowsAsync<SlipwayException>(() => PassGateAsync(pair, skipsWindow: false));

        Assert.Equal(FailureReason.Unsafe, error.Reason);
        Assert.Contains("solana/own-0", error.Found, StringComparison.Ordinal);
        Assert.Contains("--skip-restart-window", error.Hint, StringComparison.Ordinal);
        await PassGateAsync(pair, skipsWindow: true);
    }

    [Theory]
    [InlineData("DaemonSet", true, "{}", "running")]
    [InlineData("ReplicaSet", false, "{}", "running")]
    [InlineData("ReplicaSet", true, """{"slipway/role": "other"}""", "running")]
    [InlineData("Job", true, """{"app.kubernetes.io/managed-by": "slipway"}""", "running")]
    [InlineData("StatefulSet", true, "{}", "waiting")]
    public async Task Other_pods_delay_nothing(string owner, bool onHost, string labels, string state)
    {
        using var pair = Deploy(owner, onHost, labels, Plain, state);

        Assert.Null(await Record.ExceptionAsync(() => PassGateAsync(pair, skipsWindow: false)));
    }

    private static async Task PassGateAsync(DeployedPair pair, bool skipsWindow)
    {
        pair.World.Options = new() { Drain = new() { RestartWindow = new() { Skip = skipsWindow } } };
        await ValidatorGate.For(await pair.ObserveAsync()).AwaitTurnAsync(W2, Cancel);
    }

    private static DeployedPair Deploy(string owner, bool onHost, string labels, string container, string state = "running")
    {
        var pod = $$"""
            {"metadata": {"name": "own-0", "namespace": "solana", "labels": {{labels}},
                          "ownerReferences": [{"kind": "{{owner}}", "controller": true}]},
             "spec": {"hostNetwork": {{(onHost ? "true" : "false")}}, "containers": [{ {{container}} }]},
             "status": {"phase": "Running", "containerStatuses": [{"name": "a", "state": {"{{state}}": {} } }]} }
            """;
        var pair = new DeployedPair(PairNode.Healthy, PairNode.NoStatefulSet);
        pair.ChangeSpec();
        pair.World.Work.Pods["w2"] = [KubernetesObjects.Pod(JsonNode.Parse(pod)!.AsObject())];
        return pair;
    }
}
