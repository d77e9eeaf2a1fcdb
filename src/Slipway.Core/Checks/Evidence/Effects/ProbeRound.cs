using System.Net;
using Slipway.Core.Cilium;
using Slipway.Core.Evidence.Answers;
using Slipway.Core.Failures;
using Slipway.Core.Flows;
using Slipway.Core.Observing.Effects;
using Slipway.Core.Planning;
using Slipway.Core.Policies;
using Slipway.Core.Ports;
using Slipway.Core.Probes;
using Slipway.Core.Probes.Effects;
using Slipway.Core.Probes.Reports;
using Slipway.Core.Running;
using Slipway.Core.Spec;

namespace Slipway.Core.Evidence.Effects;

/// <summary>
/// Places three small pods, lets them try the network, and removes them: a client, a server on another node, and one with Jupiter's labels.
/// </summary>
internal sealed class ProbeRound(ICluster kubernetes, DesiredState desired, IFacts latest, TimeProvider time)
{
    private const int ServerPort = 8001;

    private static readonly TimeSpan s_timeout = TimeSpan.FromSeconds(3);

    private static readonly TimeSpan s_knock = TimeSpan.FromSeconds(1);

    /// <summary>Until every node knows a new Service.</summary>
    private static readonly TimeSpan s_settling = TimeSpan.FromSeconds(10);

    /// <param name="readProgram">Gives slipway-probe.</param>
    /// <param name="agents">To ask Hubble on the validator's node.</param>
    public async Task<ProbeAnswers> RunAsync(
        Func<CancellationToken, Task<byte[]>> readProgram,
        IReadOnlyList<(NodeSpec Node, AgentQueries Agent)> agents,
        CancellationToken cancellationToken
    )
    {
        var spec = desired.Spec;
        // The server stands where a validator would; the others come from elsewhere, if there is an elsewhere.
        var target = ValidatorNodes.Find(spec) is [var validator, ..] ? validator : spec.Nodes[^1];
        var origin = spec.Nodes.Where(node => node != target).OrderBy(ValidatorNodes.Contains).FirstOrDefault() ?? target;
        // Audit mode refuses nobody. To try all the same would only add to the violations that operators wait to see end.
        var guarded = spec.Policies.Enabled && !CiliumPlanner.IsAudit(desired.CiliumValues);
        try
        {
            var program = await readProgram(cancellationToken);
            List<ProbePod> pods = [new("client", NameOf(origin)), new("server", NameOf(target)) { Serve = ServerPort }];
            if (guarded)
            {
                pods.Add(
                    new ProbePod("jupiter", NameOf(origin))
                    {
                        Namespace = spec.Policies.JupiterNamespace,
                        Labels = spec.Policies.JupiterLabels,
                    }
                );
            }

            await using var probes = await ProbePods.PlaceAsync(kubernetes, program, pods, alone: false, time, cancellationToken);
            var answers = await TryConnectionsAsync(probes, cancellationToken);
            return guarded
                ? await TryPoliciesAsync(probes, answers, agents.First(pair => pair.Node == target), cancellationToken)
                : answers;
        }
        catch (SlipwayException error) when (error.Reason is not FailureReason.Interrupted)
        {
            return ProbeAnswers.Failed(error.Message);
        }
    }

    /// <summary>Where pods reach a node: at the spec's address, or at Kubernetes' where the spec has a DNS name.</summary>
    /// <exception cref="SlipwayException">Neither is known.</exception>
    public static IPAddress AddressOf(NodeSpec node, IFacts latest) =>
        (latest.Cluster.NodeFor(node)?.InternalAddresses ?? [])
            .Prepend(node.Address)
            .Select(text => IPAddress.TryParse(text, out var address) ? address : null)
            .FirstOrDefault(address => address is not null)
        ?? throw new SlipwayException(FailureReason.NotFound, $"Kubernetes knows no IP address of {node.Name}");

    private async Task<ProbeAnswers> TryConnectionsAsync(ProbePods probes, CancellationToken cancellationToken)
    {
        var outside = await AskAsync(probes, "client", ProbeCommand.Resolve(ProbeAnswers.OutsideName), cancellationToken);
        if (outside.Value is { Outcome: ProbeOutcome.Answered } answer)
        {
            outside = IPAddress.TryParse(answer.Addresses is [var address, ..] ? address : null, out var found)
                ? await AskAsync(probes, "client", ProbeCommand.Connect(found, 443, s_timeout), cancellationToken)
                : outside with
                {
                    Value = null,
                    Problem = $"DNS knows no address of {ProbeAnswers.OutsideName}",
                };
        }

        var (server, service) = (probes.Address("server"), probes.ServiceAddress("server"));
        var podMtu = PodRouting.For(desired.Spec, desired.CiliumValues).PodMtu;
        var clusterName = $"kubernetes.default.svc.{desired.Spec.Network.DnsDomain}";
        return new ProbeAnswers
        {
            Pod = await AskAsync(probes, "client", ProbeCommand.Connect(server, ServerPort, s_timeout), cancellationToken),
            Service = await AskAsync(
                probes,
                "client",
                ProbeCommand.Connect(service, ServerPort, s_timeout, wait: s_settling),
                cancellationToken
            ),
            LargePacket = await AskAsync(probes, "client", ProbeCommand.Datagram(server, podMtu), cancellationToken),
            ClusterName = await AskAsync(probes, "client", ProbeCommand.Resolve(clusterName), cancellationToken),
            Outside = outside,
        };
    }

    private async Task<ProbeAnswers> TryPoliciesAsync(
        ProbePods probes,
        ProbeAnswers answers,
        (NodeSpec Node, AgentQueries Agent) target,
        CancellationToken cancellationToken
    )
    {
        var rpc = new IPEndPoint(AddressOf(target.Node, latest), desired.Spec.Policies.Rpc.First);
        var jupiter = await TryRpcAsync(probes, "jupiter", rpc, target.Agent, cancellationToken);
        var stranger = await TryRpcAsync(probes, "client", rpc, target.Agent, cancellationToken);
        answers = answers with
        {
            JupiterRpc = jupiter.Attempt,
            JupiterFlow = jupiter.Verdict,
            StrangerRpc = stranger.Attempt,
            StrangerFlow = stranger.Verdict,
        };
        // Gives every other validator's node a packet to drop, which its flow log has to show.
        await InParallel.SelectAsync(
            [.. ValidatorNodes.Find(desired.Spec).Where(node => node != target.Node)],
            (node, token) => AskAsync(probes, "client", ProbeCommand.Connect(AddressOf(node, latest), rpc.Port, s_knock), token),
            cancellationToken
        );
        if (ForbiddenName.Find(desired) is { } name)
        {
            var lookup = ProbeCommand.Resolve(name);
            answers = answers with
            {
                JupiterLookup = await AskAsync(probes, "jupiter", lookup, cancellationToken),
                FreeLookup = await AskAsync(probes, "client", lookup, cancellationToken),
            };
        }

        return answers;
    }

    private static async Task<(Answer<AnswerReport> Attempt, Answer<Flow> Verdict)> TryRpcAsync(
        ProbePods probes,
        string pod,
        IPEndPoint rpc,
        AgentQueries agent,
        CancellationToken cancellationToken
    )
    {
        var source = probes.Address(pod);
        var before = await agent.RunAsync(AgentQuestions.Verdicts(source), FlowReader.ReadAnswer, cancellationToken);
        var attempt = await AskAsync(probes, pod, ProbeCommand.Connect(rpc.Address, rpc.Port, s_timeout), cancellationToken);
        var after = await agent.RunAsync(AgentQuestions.Verdicts(source), FlowReader.ReadAnswer, cancellationToken);
        return (attempt, ConnectionVerdict.Find(before, after, source, rpc));
    }

    private static async Task<Answer<AnswerReport>> AskAsync(
        ProbePods probes,
        string pod,
        ProbeCommand command,
        CancellationToken cancellationToken
    )
    {
        var line = $"slipway-probe {string.Join(' ', command.Arguments)}";
        try
        {
            var report = await probes.RunAsync(pod, command, cancellationToken);
            return new Answer<AnswerReport>(line, report.Answer, report.Problem);
        }
        catch (SlipwayException error) when (error.Reason is not FailureReason.Interrupted)
        {
            return new Answer<AnswerReport>(line, null, error.Message);
        }
    }

    private string NameOf(NodeSpec node) => latest.Cluster.NodeFor(node)?.Name ?? node.Name;
}
