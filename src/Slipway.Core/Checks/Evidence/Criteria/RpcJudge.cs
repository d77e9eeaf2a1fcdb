using Slipway.Core.Flows;
using Slipway.Core.Probes.Reports;

namespace Slipway.Core.Evidence.Criteria;

/// <summary>Judges whether only Jupiter's pods get answers from the validators' RPC, on each node and by each Service.</summary>
internal static class RpcJudge
{
    private const string Jupiter = "a pod with Jupiter's labels";

    private const string StillAudit = "run 'slipway up': the agents still run in audit mode, which lets all packets in";

    /// <param name="first">The first validator's node.</param>
    public static IEnumerable<Proof> Judge(string first, ProbeAnswers probes)
    {
        RpcTrial[] trials =
        [
            new(first, probes.JupiterRpc, probes.JupiterFlow, probes.StrangerRpc, probes.StrangerFlow, probes.Refusal),
            .. probes.OtherNodes,
        ];
        var hasNoValidator = trials.All(trial => trial is { Jupiter.Value.Outcome: ProbeOutcome.Refused, Refusal: RpcRefusal.NoValidator });
        List<Proof> proofs =
        [
            .. trials.Select(trial => JudgeJupiter(trial) with { Nodes = [trial.Node] }),
            .. probes.RpcServices.Select(call => JudgeService(call, hasNoValidator)),
            .. trials.Select(trial => JudgeStranger(trial) with { Nodes = [trial.Node] }),
        ];
        // A proof would outrank the node that could not be tried, and tick the line for all nodes.
        return proofs.Exists(proof => proof.IsSkipped) ? proofs.Where(proof => proof.Outcome != EvidenceOutcome.Proven) : proofs;
    }

    /// <summary>Before a validator runs, the port is closed. Only Cilium's verdict tells that from a refusal on the way.</summary>
    private static Proof JudgeJupiter(RpcTrial trial) => Proof.From(trial.Jupiter, answer =>
        {
            var value = $"{Jupiter}: {Describe(answer)}";
            return (answer.Outcome, trial.Refusal, trial.JupiterFlow.Value) switch
            {
                (ProbeOutcome.Answered, _, _) => Verdict.Pass(value),
                (not ProbeOutcome.Refused, _, _) or (_, _, { Verdict: not FlowVerdict.Forwarded }) => Verdict.Fail(
                    value,
                    "'slipway flows' shows which rule is missing"
                ),
                // Many operators want it so, and Slipway itself does without Talos' firewall.
                (_, RpcRefusal.OnlyLoopback, _) => Verdict.Skipped(
                    $"{Jupiter} is refused: the validator's RPC listens on 127.0.0.1 alone. If Jupiter needs it, turn Talos' firewall on, "
                        + "take --rpc-bind-address out of the validator's arguments, and run 'slipway up'"
                ),
                (_, RpcRefusal.Unexplained, _) => Verdict.Unknown(
                    $"{value}; the validator may be starting",
                    fix: "repeat it when 'slipway validator status' shows that it has caught up"
                ),
                (_, _, { } flow) => Verdict.Pass(
                    $"{Jupiter}: let in by Hubble's verdict ({SecurityCriteria.Describe(flow)}); no validator listens yet"
                ),
                _ => Verdict.Unknown($"{value}; {trial.JupiterFlow.Problem}", fix: "repeat it while the validator runs"),
            };
        });

    private static Proof JudgeService(RpcServiceCall call, bool hasNoValidator) => Proof.From(call.Answer, answer =>
        {
            var value = $"{Jupiter}, by the Service {call.Service}: {Describe(answer)}";
            return (answer.Outcome, call.HasReadyPod) switch
            {
                (ProbeOutcome.Answered, _) => Verdict.Pass(value),
                (_, false) when hasNoValidator => Verdict.NotApplicable($"{value}; no validator runs yet"),
                (_, false) => Verdict.Unknown($"{value}; none of its validators is ready", fix: "repeat it when one has caught up"),
                _ => Verdict.Fail(value, "check that the RPC listens on all addresses; 'slipway plan' shows edits of the Service"),
            };
        });

    /// <summary>Silence can have many causes. It counts with Cilium's verdict, or when the same port answered Jupiter's pod.</summary>
    private static Proof JudgeStranger(RpcTrial trial) => Proof.From(trial.Stranger, answer =>
        {
            const string Simulate = "find the policy that lets it in with 'slipway policy simulate'";
            var flow = trial.StrangerFlow.Value;
            var value =
                $"another pod: {ConnectivityCriteria.Describe(answer)}; "
                + (flow is null ? trial.StrangerFlow.Problem : $"Hubble's verdict: {SecurityCriteria.Describe(flow)}");
            return (answer.Outcome, flow) switch
            {
                (_, { Verdict: FlowVerdict.Audit }) => Verdict.Fail(value, StillAudit),
                (ProbeOutcome.Answered or ProbeOutcome.Refused, _) or (_, { Verdict: FlowVerdict.Forwarded }) => Verdict.Fail(
                    value,
                    Simulate
                ),
                (_, { Verdict: FlowVerdict.Dropped, IsPolicy: true }) => Verdict.Pass(value),
                (_, not null) => Verdict.Fail(value, "the packet was lost for another reason: check 'slipway flows'"),
                (ProbeOutcome.TimedOut, null) when trial.Jupiter.Value?.Outcome == ProbeOutcome.Answered => Verdict.Pass(
                    "another pod: no answer from the port that answered Jupiter's pod"
                ),
                _ => Verdict.Unknown(value, fix: "repeat it while the validator runs"),
            };
        });

    private static string Describe(AnswerReport answer) =>
        answer.Outcome == ProbeOutcome.Answered
            ? $"getHealth {ConnectivityCriteria.Describe(answer)}"
            : ConnectivityCriteria.Describe(answer);
}
