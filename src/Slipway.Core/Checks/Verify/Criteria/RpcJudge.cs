using Slipway.Core.Flows;
using Slipway.Core.Policies.Simulation;
using Slipway.Core.Probes.Reports;

namespace Slipway.Core.Evidence.Criteria;

/// <summary>Checks that only Jupiter's pods can reach the validators' RPC, on each node and through each Service.</summary>
internal static class RpcJudge
{
    private const string Jupiter = "a pod with Jupiter's labels";

    private const string StillAudit = "run 'slipway up': the agents still run in audit mode, which lets all pods in";

    /// <param name="first">The first validator's node.</param>
    public static IEnumerable<Proof> Judge(string first, ClusterAnswers answers)
    {
        var probes = answers.Probes!;
        RpcTrial[] trials =
        [
            new(first, probes.JupiterRpc, probes.JupiterFlow, probes.StrangerRpc, probes.StrangerFlow, probes.Refusal),
            .. probes.OtherNodes,
        ];
        var hasNoValidator = trials.All(trial => trial is { Jupiter.Value.Outcome: ProbeOutcome.Refused, Refusal: RpcRefusal.NoValidator });
        List<Proof> proofs =
        [
            .. trials.Select(trial => Proof.From(trial.Jupiter, answer => CheckJupiter(trial, answer)) with { Nodes = [trial.Node] }),
            .. probes.RpcServices.Select(call => Proof.From(call.Answer, answer => CheckService(call, answer, hasNoValidator))),
            .. trials.Select(trial =>
                Proof.From(trial.Stranger, answer => CheckOtherPod(trial, answer, answers)) with
                {
                    Nodes = [trial.Node],
                }
            ),
        ];
        return Proof.RequireAll(proofs, proof => proof.IsSkipped);
    }

    /// <summary>
    /// Checks that Jupiter's pod may reach a node's RPC. Before a validator runs, the port is closed, and only Hubble's verdict shows
    /// whether the policy allows the connection.
    /// </summary>
    private static Verdict CheckJupiter(RpcTrial trial, AnswerReport answer)
    {
        var value = $"{Jupiter}: {Describe(answer)}";
        if (answer.Outcome == ProbeOutcome.Answered)
        {
            return Verdict.Pass(value);
        }

        var flow = trial.JupiterFlow.Value;
        if (answer.Outcome != ProbeOutcome.Refused || flow is { Verdict: not FlowVerdict.Forwarded })
        {
            return Verdict.Fail(value, "'slipway flows' shows which rule is missing");
        }

        // Many operators bind the RPC to loopback, and so does Slipway with policies.hostFirewall: false.
        if (trial.Refusal == RpcRefusal.OnlyLoopback)
        {
            return Verdict.Skipped(
                $"{Jupiter} is refused: the validator's RPC listens on 127.0.0.1 alone. If Jupiter needs it, remove "
                    + "policies.hostFirewall: false from the spec and --rpc-bind-address from the validator's arguments, and run "
                    + "'slipway up'. If the spec has neither, run 'slipway validator restart'"
            );
        }

        if (trial.Refusal == RpcRefusal.Unexplained)
        {
            return Verdict.Unknown(
                $"{value}; the validator may be starting",
                fix: "repeat it when 'slipway validator status' shows that it has caught up"
            );
        }

        if (flow is null)
        {
            return Verdict.Unknown($"{value}; {trial.JupiterFlow.Problem}", fix: "repeat it while the validator runs");
        }

        return Verdict.Pass($"{Jupiter}: let in by Hubble's verdict ({SecurityCriteria.Describe(flow)}); no validator listens yet");
    }

    private static Verdict CheckService(RpcServiceCall call, AnswerReport answer, bool hasNoValidator)
    {
        var value = $"{Jupiter}, by the Service {call.Service}: {Describe(answer)}";
        if (answer.Outcome == ProbeOutcome.Answered)
        {
            return Verdict.Pass(value);
        }

        if (call.HasReadyPod)
        {
            return Verdict.Fail(value, "check that the RPC listens on all addresses; 'slipway plan' shows edits of the Service");
        }

        return hasNoValidator
            ? Verdict.NotApplicable($"{value}; no validator runs yet")
            : Verdict.Unknown($"{value}; none of its validators is ready", fix: "repeat it when one has caught up");
    }

    /// <summary>
    /// Checks that a pod without Jupiter's labels is blocked from the RPC. A timeout proves that only if Hubble shows a policy drop, or if
    /// the same port responded to Jupiter's pod.
    /// </summary>
    private static Verdict CheckOtherPod(RpcTrial trial, AnswerReport answer, ClusterAnswers answers)
    {
        var flow = trial.StrangerFlow.Value;
        var hubble = flow is null ? trial.StrangerFlow.Problem : $"Hubble's verdict: {SecurityCriteria.Describe(flow)}";
        var value = $"another pod: {ConnectivityCriteria.Describe(answer)}; {hubble}";
        if (flow?.Verdict == FlowVerdict.Audit)
        {
            return Verdict.Fail(value, StillAudit);
        }

        if (answer.Outcome is ProbeOutcome.Answered or ProbeOutcome.Refused || flow?.Verdict == FlowVerdict.Forwarded)
        {
            return Verdict.Fail(value, SuggestClosing(trial.Node, answers));
        }

        if (flow is not null)
        {
            var isDenied = flow is { Verdict: FlowVerdict.Dropped, IsPolicy: true };
            return Verdict.PassIf(isDenied, value, "the packet was lost for another reason: check 'slipway flows'");
        }

        if (answer.Outcome == ProbeOutcome.TimedOut && trial.Jupiter.Value?.Outcome == ProbeOutcome.Answered)
        {
            return Verdict.Pass("another pod: no response from the port that responded to Jupiter's pod");
        }

        return Verdict.Unknown(value, fix: "repeat it while the validator runs");
    }

    /// <summary>Names the live policy that lets another pod reach a node's RPC, and the command that shows the decision.</summary>
    private static string SuggestClosing(string node, ClusterAnswers answers)
    {
        var spec = answers.Desired.Spec;
        var port = spec.Policies.Rpc.First;
        var target = ClusterEnds.Node(spec.Nodes.First(one => one.Name == node));
        var command = $"'slipway policy simulate --live --from default/ --to {node} --port {port}'";
        return
            answers.Reach?.Simulation.Judge(ClusterEnds.OtherPod(), target, port) is { Outcome: PolicyOutcome.Allowed, Policy: { } policy }
            ? $"change or delete the network policy {policy}, which lets the pod in; {command} shows the result"
            : $"find out what lets the pod in with {command}";
    }

    private static string Describe(AnswerReport answer) =>
        answer.Outcome == ProbeOutcome.Answered
            ? $"getHealth {ConnectivityCriteria.Describe(answer)}"
            : ConnectivityCriteria.Describe(answer);
}
