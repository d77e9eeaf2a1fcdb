using System.Net;
using System.Net.Sockets;
using Slipway.Core.Cilium;
using Slipway.Core.Evidence.Answers;
using Slipway.Core.Flows;
using Slipway.Core.Probes;
using Slipway.Core.Probes.Effects;
using Slipway.Core.Probes.Reports;
using Slipway.Core.Validators;
using Slipway.Core.Validators.Effects;

namespace Slipway.Core.Evidence.Effects;

/// <summary>Creates the pods of a <see cref="ProbePlacement"/>, tests the network from them, and removes them.</summary>
internal sealed class ProbeRound(ICluster kubernetes, DesiredState desired, IFacts latest, TimeProvider time)
{
    private const int ServerPort = 8001;

    /// <summary>The number of nodes that are probed concurrently. The Jupiter probe pod has little memory.</summary>
    private const int NodesAtOnce = 8;

    private static readonly TimeSpan s_timeout = TimeSpan.FromSeconds(3);

    /// <summary>How long a new Service may take to reach all nodes.</summary>
    private static readonly TimeSpan s_settling = TimeSpan.FromSeconds(10);

    private string ClusterName => $"kubernetes.default.svc.{desired.Spec.Network.DnsDomain}";

    /// <param name="readProgram">Returns the slipway-probe binary.</param>
    /// <param name="agents">The Cilium agents through which Hubble is queried on the validator nodes.</param>
    public async Task<ProbeAnswers> RunAsync(
        Func<CancellationToken, Task<byte[]>> readProgram,
        IReadOnlyList<(NodeSpec Node, AgentQueries Agent)> agents,
        CancellationToken cancellationToken
    )
    {
        var spec = desired.Spec;
        var placement = ProbePlacement.Choose(spec, latest.Snapshot());
        var dsrSender = UsesNativeDsr() ? placement.ThirdNode : null;
        try
        {
            var program = await readProgram(cancellationToken);
            var pods = ListPods(placement, dsrSender);
            await using var probes = await ProbePods.PlaceAsync(kubernetes, program, pods, alone: false, time, cancellationToken);
            var answers = await TryConnectionsAsync(probes, cancellationToken);
            if (dsrSender is not null)
            {
                answers = answers with { NodePort = await TryNodePortAsync(probes, dsrSender, placement, cancellationToken) };
            }

            if (spec.Policies.Enabled && new ValueReader(desired.CiliumValues).Flag("hubble/enabled", true))
            {
                answers = answers with { Traces = await TraceRefusalsAsync(probes, placement.Jupiter, agents, cancellationToken) };
            }

            // In audit mode, every pod can reach the RPC.
            if (!spec.Policies.Enabled || CiliumPlanner.IsAudit(desired.CiliumValues))
            {
                return answers;
            }

            var targets = agents.Where(pair => pair.Node == placement.RpcTarget || ValidatorNodes.Contains(pair.Node)).ToList();
            return await TryPoliciesAsync(probes, answers, targets, cancellationToken);
        }
        catch (SlipwayException error)
        {
            return ProbeAnswers.Failed(error.Message);
        }
    }

    /// <summary>Returns the address that external senders use: the spec's, or the InternalIP if the spec has a DNS name.</summary>
    /// <exception cref="SlipwayException">Neither is known.</exception>
    public static IPAddress AddressOf(NodeSpec node, IFacts latest)
    {
        if (IPAddress.TryParse(node.Address, out var address))
        {
            return address;
        }

        return ListInternalAddresses(node, latest).FirstOrDefault()
            ?? throw new SlipwayException(FailureReason.NotFound, $"Kubernetes knows no IP address of {node.Name}");
    }

    private static IEnumerable<IPAddress> ListInternalAddresses(NodeSpec node, IFacts latest)
    {
        foreach (var text in latest.Cluster.NodeFor(node)?.InternalAddresses ?? [])
        {
            if (IPAddress.TryParse(text, out var address))
            {
                yield return address;
            }
        }
    }

    /// <summary>Returns the InternalIP, which Services use. Cilium treats a remote node's other addresses as external.</summary>
    private IPAddress FindInternalAddress(NodeSpec node, ProbePods probes) =>
        ListInternalAddresses(node, latest).FirstOrDefault(address => address.AddressFamily == probes.Address("client").AddressFamily)
        ?? AddressOf(node, latest);

    private List<ProbePod> ListPods(ProbePlacement placement, NodeSpec? dsrSender)
    {
        List<ProbePod> pods = [new("client", NameOf(placement.Client)), new("server", NameOf(placement.Server)) { Serve = ServerPort }];
        if (dsrSender is not null)
        {
            pods.Add(new("dsr", NameOf(dsrSender)) { HostNetwork = true });
        }

        var policies = desired.Spec.Policies;
        if (policies.Enabled)
        {
            pods.Add(new("outsider", NameOf(placement.Outsider)));
            pods.Add(new("jupiter", NameOf(placement.Jupiter)) { Namespace = policies.JupiterNamespace, Labels = policies.JupiterLabels });
        }

        return pods;
    }

    /// <summary>
    /// Makes a denied connection to each validator node, and to the Jupiter probe pod, whose policy exists even without a validator.
    /// </summary>
    private async Task<IReadOnlyList<DeniedFlowTrace>> TraceRefusalsAsync(
        ProbePods probes,
        NodeSpec jupiterNode,
        IReadOnlyList<(NodeSpec Node, AgentQueries Agent)> agents,
        CancellationToken cancellationToken
    )
    {
        var tracer = new DeniedFlowTracer(
            probes.Address("outsider"),
            (command, token) => AskAsync(probes, "outsider", command, token),
            FlowLogFile.Find(new(desired.CiliumValues)),
            time
        );
        return await InParallel.SelectAsync(
            agents.Where(pair => pair.Node.Name == jupiterNode.Name || ValidatorNodes.Contains(pair.Node)).ToList(),
            (pair, token) => tracer.TraceAsync(pair.Node.Name, pair.Agent, FindTarget(pair.Node), token),
            cancellationToken,
            NodesAtOnce
        );

        IPAddress FindTarget(NodeSpec node) =>
            ValidatorNodes.Contains(node) ? FindInternalAddress(node, probes) : probes.Address("jupiter");
    }

    private static async Task<Answer<AnswerReport>> TryEgressAsync(ProbePods probes, CancellationToken cancellationToken)
    {
        var lookup = await AskAsync(probes, "client", ProbeCommand.Resolve(ProbeAnswers.OutsideName), cancellationToken);
        if (lookup.Value is not { Outcome: ProbeOutcome.Answered } answer)
        {
            return lookup;
        }

        if (answer.Addresses is not [var first, ..] || !IPAddress.TryParse(first, out var address))
        {
            return lookup with { Value = null, Problem = $"DNS knows no address of {ProbeAnswers.OutsideName}" };
        }

        return await AskAsync(probes, "client", ProbeCommand.Connect(address, 443, s_timeout), cancellationToken);
    }

    private async Task<ProbeAnswers> TryConnectionsAsync(ProbePods probes, CancellationToken cancellationToken)
    {
        var outside = await TryEgressAsync(probes, cancellationToken);
        var server = probes.Address("server");
        var service = probes.ServiceAddress("server");
        var podMtu = PodRouting.For(desired.Spec, desired.CiliumValues).PodMtu;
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
            ClusterName = await AskAsync(probes, "client", ProbeCommand.Resolve(ClusterName), cancellationToken),
            Outside = outside,
        };
    }

    /// <summary>
    /// True for DSR with native routing. With a tunnel, a reply to another node may take a different path than a reply to an external
    /// client.
    /// </summary>
    private bool UsesNativeDsr() =>
        PodRouting.For(desired.Spec, desired.CiliumValues) is { UsesDsr: true, IsTunnel: false }
        && !OtherNetworking.KeepsKubeProxy(desired);

    /// <summary>
    /// Sends a SYN to a NodePort on a node without the backend. The sender must be a third node: Cilium restores the NodePort's address
    /// only in replies that leave the backend's node (cilium/cilium#41963).
    /// </summary>
    /// <returns>Null without IPv4, which the probe requires.</returns>
    private async Task<NodePortProbe?> TryNodePortAsync(
        ProbePods probes,
        NodeSpec sender,
        ProbePlacement placement,
        CancellationToken cancellationToken
    )
    {
        if (probes.ServiceAddress("server").AddressFamily != AddressFamily.InterNetwork)
        {
            return null;
        }

        Answer<AnswerReport> answer;
        try
        {
            var port = await probes.CreateNodePortAsync("server", ServerPort, cancellationToken);
            var entry = new IPEndPoint(FindInternalAddress(placement.Client, probes), port);
            answer = await AskAsync(probes, "dsr", ProbeCommand.Syn(entry, s_settling), cancellationToken);
        }
        catch (SlipwayException error)
        {
            // An admission policy may forbid NodePorts. The other probes are still valid then.
            answer = new("slipway-probe syn", null, error.Message);
        }

        return new NodePortProbe(sender.Name, placement.Client.Name, placement.Server.Name, answer);
    }

    private async Task<ProbeAnswers> TryPoliciesAsync(
        ProbePods probes,
        ProbeAnswers answers,
        IReadOnlyList<(NodeSpec Node, AgentQueries Agent)> targets,
        CancellationToken cancellationToken
    )
    {
        var trials = await InParallel.SelectAsync(
            targets,
            (target, token) => TryRpcAsync(probes, target.Node, target.Agent, token),
            cancellationToken,
            NodesAtOnce
        );
        answers = answers with
        {
            JupiterRpc = trials[0].Jupiter,
            JupiterFlow = trials[0].JupiterFlow,
            StrangerRpc = trials[0].Stranger,
            StrangerFlow = trials[0].StrangerFlow,
            Refusal = trials[0].Refusal,
            OtherNodes = trials[1..],
            RpcServices = await InParallel.SelectAsync(
                [.. desired.Spec.Validators.Where(validator => validator.HasRpcService)],
                (validator, token) => TryServiceAsync(probes, validator, token),
                cancellationToken,
                NodesAtOnce
            ),
        };
        if (ForbiddenName.Find(desired) is { } name)
        {
            var lookup = ProbeCommand.Resolve(name);
            answers = answers with
            {
                JupiterLookup = await AskAsync(probes, "jupiter", lookup, cancellationToken),
                JupiterClusterName = await AskAsync(probes, "jupiter", ProbeCommand.Resolve(ClusterName), cancellationToken),
                FreeLookup = await AskAsync(probes, "client", lookup, cancellationToken),
            };
        }

        return answers;
    }

    private async Task<RpcTrial> TryRpcAsync(ProbePods probes, NodeSpec node, AgentQueries agent, CancellationToken cancellationToken)
    {
        var rpc = new IPEndPoint(FindInternalAddress(node, probes), desired.Spec.Policies.Rpc.First);
        var (jupiter, jupiterFlow) = await TryAsync("jupiter", ProbeCommand.Health(rpc, s_timeout));
        var (stranger, strangerFlow) = await TryAsync("outsider", ProbeCommand.Connect(rpc.Address, rpc.Port, s_timeout));
        var refusal = jupiter.Value?.Outcome == ProbeOutcome.Refused ? await ExplainRefusalAsync(agent, cancellationToken) : default;
        return new(node.Name, jupiter, jupiterFlow, stranger, strangerFlow, refusal);

        async Task<(Answer<AnswerReport> Attempt, Answer<Flow> Verdict)> TryAsync(string pod, ProbeCommand command)
        {
            var source = probes.Address(pod);
            var before = await agent.RunAsync(AgentQuestions.Verdicts(source), FlowReader.ReadAnswer, cancellationToken);
            var attempt = await AskAsync(probes, pod, command, cancellationToken);
            var after = await agent.RunAsync(AgentQuestions.Verdicts(source), FlowReader.ReadAnswer, cancellationToken);
            return (attempt, ConnectionVerdict.Find(before, after, source, rpc));
        }
    }

    /// <summary>
    /// Finds out why the RPC port refused a connection. The query runs in the Cilium agent on the host network, so it also finds a
    /// validator that Slipway did not deploy.
    /// </summary>
    private async Task<RpcRefusal> ExplainRefusalAsync(AgentQueries agent, CancellationToken cancellationToken)
    {
        var inside = new ValidatorRpc(new ClientShell(kubernetes, set: null, _ => Task.FromResult(agent)), desired.Spec.Policies, time);
        return await inside.IdentifyAsync(cancellationToken) switch
        {
            { Identity: not null } => RpcRefusal.OnlyLoopback,
            { State: ValidatorState.Absent } => RpcRefusal.NoValidator,
            _ => RpcRefusal.Unexplained,
        };
    }

    private async Task<RpcServiceCall> TryServiceAsync(ProbePods probes, ValidatorSpec validator, CancellationToken cancellationToken)
    {
        var id = RpcService.IdOf(validator);
        var pods = await kubernetes.FindPodsAsync(id.Namespace, $"{ValidatorManifest.PairLabel}={validator.Name}", cancellationToken);
        var service = await kubernetes.GetAsync(id, cancellationToken);
        var answer = IPAddress.TryParse(service.FieldText("spec", "clusterIP"), out var address)
            ? await AskAsync(
                probes,
                "jupiter",
                ProbeCommand.Health(new(address, desired.Spec.Policies.Rpc.First), s_timeout),
                cancellationToken
            )
            : new($"kubectl -n {id.Namespace} get service {id.Name}", null, $"no Service {id.Name} has an address: run 'slipway up'");
        return new(id.Name, answer, pods.Any(pod => pod.Ready));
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
        catch (SlipwayException error)
        {
            return new Answer<AnswerReport>(line, null, error.Message);
        }
    }

    private string NameOf(NodeSpec node) => latest.Cluster.NodeFor(node)?.Name ?? node.Name;
}
