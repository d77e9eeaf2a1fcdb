using System.Text.Json.Nodes;
using Slipway.Core.Validators;
using Slipway.Kubernetes;

namespace Slipway.Integration.Tests.Kubernetes;

public sealed class PodProblemsTests
{
    [Theory]
    [InlineData(
        """
            {"initContainerStatuses": [
               {"name": "mount", "state": {"terminated": {"exitCode": 0, "reason": "Completed"}}},
               {"name": "config", "state": {"waiting": {"reason": "CrashLoopBackOff", "message": "back-off 5m0s"}},
                "lastState": {"terminated": {"exitCode": 1, "reason": "Error", "message": "starting\nno \u001b[2Jroute\n"}}}],
             "containerStatuses": [{"name": "agent", "state": {"waiting": {"reason": "PodInitializing"}}}]}
            """,
        @"init container config: CrashLoopBackOff, last exit code 1: no \u001B[2Jroute"
    )]
    [InlineData(
        """
            {"containerStatuses": [
               {"name": "a", "state": {"waiting": {"reason": "ContainerCreating"}}},
               {"name": "b", "state": {"waiting": {"reason": "ImagePullBackOff", "message": "no such tag"}}}]}
            """,
        "container b: ImagePullBackOff: no such tag"
    )]
    [InlineData(
        """
            {"containerStatuses": [
               {"name": "a", "state": {"running": {}}, "lastState": {"terminated": {"exitCode": 137, "reason": "OOMKilled"}}}]}
            """,
        "container a: running, not ready, last exit code 137 (OOMKilled)"
    )]
    [InlineData(
        """{"conditions": [{"type": "PodScheduled", "status": "False", "reason": "Unschedulable", "message": "1 Insufficient cpu."}]}""",
        "Unschedulable: 1 Insufficient cpu."
    )]
    [InlineData("""{"phase": "Failed", "reason": "OutOfpods", "message": "Pod was rejected"}""", "OutOfpods: Pod was rejected")]
    [InlineData("""{"containerStatuses": [{"name": "a", "ready": true, "state": {"running": {}}}]}""", null)]
    [InlineData("""{"phase": "Pending"}""", null)]
    public void A_pod_says_why_it_does_not_run(string status, string? expected)
    {
        var pod = new JsonObject { ["status"] = JsonNode.Parse(status) };

        Assert.Equal(expected, KubernetesObjects.ClusterPod(pod).Problem);
        Assert.Equal(expected, KubernetesObjects.Pod(pod).Problem);
    }

    [Theory]
    [InlineData("[ERROR agave_validator] Failed to start validator: disk full\nflushing", "Failed to start validator: disk full")]
    [InlineData("Validator command failed: no history\n\nCaused by:\n    0: EOF", "Validator command failed: no history Caused by: 0: EOF")]
    [InlineData("thread 'a' panicked at b.rs:1:2:\nnot the leader\ndatapoint: panic", "panicked at b.rs:1:2: not the leader")]
    [InlineData("starting\nError: no route", "Error: no route")]
    public void The_cause_of_an_exit_is_found_above_a_backtrace(string log, string cause) =>
        Assert.Equal(cause, ExitCauseParser.FindCause($"{log}\n\nStack backtrace:\n   9: main\n      at ./main.rs:1\n  10: <unknown>\n"));

    /// <summary>The kubelet quotes a hook's whole script before it says why the hook failed.</summary>
    [Fact]
    public void A_long_message_keeps_its_start_and_its_end()
    {
        var message = $"Exec lifecycle hook ([bash -c {new string('x', 900)}]) failed - exited with 127: iptables-save: not found";
        var pod = new JsonObject
        {
            ["status"] = new JsonObject { ["reason"] = "PostStartHookError", ["message"] = message },
        };

        Assert.Matches("^PostStartHookError: Exec .{1,99}….{1,199} iptables-save: not found$", KubernetesObjects.ClusterPod(pod).Problem);
    }

    [Fact]
    public void A_pod_tells_when_its_oldest_running_container_started()
    {
        var pod = JsonNode.Parse(
            """
            {"status": {"containerStatuses": [{"state": {"running": {"startedAt": "2026-12-26T10:00:09Z"}}}, {"state": {"waiting": {}}},
              {"state": {"running": {"startedAt": "2026-12-26T10:00:01Z"}}}]}}
            """
        );

        Assert.Equal("2026-12-26T10:00:01Z", KubernetesObjects.ClusterPod(pod!.AsObject()).Started);
    }

    [Theory]
    [InlineData("""{"spec": {"terminationGracePeriodSeconds": 600}}""", 600)]
    [InlineData("""{"spec": {"terminationGracePeriodSeconds": 600}, "metadata": {"deletionGracePeriodSeconds": 5}}""", 5)]
    [InlineData("""{"spec": {"terminationGracePeriodSeconds": 9223372036854775807}}""", 172_800)]
    public void A_grace_period_is_read_and_bounded(string pod, int seconds) =>
        Assert.Equal(TimeSpan.FromSeconds(seconds), KubernetesObjects.Pod(JsonNode.Parse(pod)!.AsObject()).GracePeriod);
}
