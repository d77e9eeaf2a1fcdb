using System.ComponentModel;
using System.Net;
using System.Text.Json.Nodes;
using Slipway.Core.Benchmarks;
using Slipway.Core.Benchmarks.Effects;
using Slipway.Core.Cilium;
using Slipway.Core.Doctor.Effects;
using Slipway.Core.Evidence.Answers;
using Slipway.Core.Filter;
using Slipway.Core.Identity;
using Slipway.Core.Layouts;
using Slipway.Core.Secrets;
using Slipway.Core.Timing;
using Slipway.Core.Validators;
using Slipway.Core.Validators.Effects;

namespace Slipway.Core.Evidence.Effects;

/// <summary>Gathers and evaluates the evidence for 'slipway verify'. Changes nothing, apart from creating temporary probe pods.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class EvidenceGatherer
{
    private const int UiPort = 8081;

    private static readonly TimeSpan s_poll = TimeSpan.FromSeconds(5);

    /// <param name="program">Reads the executable that the probe pods run to test the network; null to create no probe pods.</param>
    /// <param name="suite">The result of Cilium's connectivity tests; null if they were not run.</param>
    public static Task<EvidenceReport> GatherAsync(
        RunContext run,
        Func<CancellationToken, Task<byte[]>>? program,
        Answer<SuiteResult>? suite,
        CancellationToken cancellationToken
    ) => GatherAsync(run, program, suite, provoked: null, onWait: null, cancellationToken);

    /// <summary>
    /// Gathers the evidence. If <paramref name="provoked"/> is set, then sends test traffic to that node to check the XDP filter's guard
    /// mode.
    /// </summary>
    /// <param name="onWait">Called once, with the reason and the timeout, before waiting for stale results to be refreshed.</param>
    internal static async Task<EvidenceReport> GatherAsync(
        RunContext run,
        Func<CancellationToken, Task<byte[]>>? program,
        Answer<SuiteResult>? suite,
        NodeSpec? provoked,
        Action<string, TimeSpan>? onWait,
        CancellationToken cancellationToken
    )
    {
        var status = await ClusterStatus.JudgeAsync(run, checkups: false, cancellationToken);
        var agents = await new AgentPods(run.Kubernetes, run.Facts).FindAsync(run.Desired.Spec.Nodes, cancellationToken);
        var filters = new FilterStatusSampler(run.Ports.Fleet, run.Ports.Time);
        await filters.BeginAsync(
            [.. run.Desired.Spec.Nodes.Where(node => AgentConfigJson.IsWanted(run.Desired.Spec, node))],
            cancellationToken
        );

        // The probes run before the agents are queried, so that Hubble has recorded their flows.
        var probes = program is null
            ? null
            : await new ProbeRound(run.Kubernetes, run.Wanted, run.Facts, run.Ports.Time).RunAsync(program, agents, cancellationToken);
        var agentQueries = AskUntilFreshAsync(run, agents, onWait, cancellationToken);
        var checkup = await Checkup.RunAsync(run.Ports.Fleet, run.Desired, run.Desired.Spec.Nodes, cancellationToken);
        var answers = await agentQueries;
        var cpus = await new CpuPlacementReader(run.Kubernetes, run.Ports.Fleet).ReadAsync(run.Desired.Spec.Nodes, cancellationToken);
        var filtered = await filters.EndAsync(cancellationToken);
        var natTables =
            program is null || OtherNetworking.KeepsKubeProxy(run.Wanted)
                ? []
                : await new NftablesReader(run.Kubernetes, run.Facts, run.Ports.Time).ReadAsync(
                    run.Desired.Spec.Nodes,
                    program,
                    cancellationToken
                );
        var idleNodes = await FindNodesWithoutValidatorAsync(run, agents, cancellationToken);

        var provoker = new GuardProvoker(run.Kubernetes, run.Ports.Fleet, run.Wanted, run.Facts, run.Ports.Time);
        var trial = provoked is null || program is null ? null : await provoker.RunAsync(provoked, program, cancellationToken);
        var bench = BenchRelevance.Choose(run.Desired.Spec, new BenchHistory(run.Folder).Read(SimulationWatch.IsSimulated));

        var protections = FilterProtection.DecideAll(run.Wanted.Spec, run.Wanted.ActiveNodes, run.Facts.Nodes);
        var nodes = answers.Nodes.Zip(checkup.Nodes, (node, examined) =>
            node with
            {
                Filter = filtered.GetValueOrDefault(node.Node, node.Filter),
                Trial = node.Node == provoked?.Name ? trial : null,
                IsValidatorAbsent = idleNodes.Contains(node.Node),
                Checks = examined.Checks,
                NatTables = natTables.GetValueOrDefault(node.Node),
                Protection = protections.GetValueOrDefault(node.Node),
                ValidatorCpus = cpus[node.Node],
            }
        );
        var benchNetwork = bench?.Network is null
            ? null
            : await NetworkChecksum.ReadAsync(run.Kubernetes, run.Ports.Fleet, run.Desired.Spec, bench, cancellationToken);
        answers = answers with
        {
            Nodes = [.. nodes],
            Pending = status.ApiReady
                ? new("slipway status", status.Pending)
                : new("slipway status", null, "the Kubernetes API is not ready"),
            Probes = probes,
            Suite = suite,
            Bench = bench,
            BenchNetwork = benchNetwork,
            Time = run.Ports.Time.GetUtcNow(),
        };
        return CreateReport(run, status, answers);
    }

    private static EvidenceReport CreateReport(RunContext run, ClusterStatus status, ClusterAnswers answers)
    {
        var report = new EvidenceReport
        {
            Cluster = run.Desired.Spec.Name,
            Time = run.Ports.Time.GetUtcNow(),
            Simulated = SimulationWatch.IsSimulated,
            Lines = CriteriaList.Evaluate(answers),
            Obstacle = status.ApiReady ? null : ExplainUnavailableApi(run.Wanted, run.Facts.Snapshot()),
            IsAudit = status is { PoliciesPresent: > 0, AuditsPolicies: true },
            IsFilterOff = run.Desired.Spec.Xdp.Mode == FilterMode.Off,
        };
        return report with { NextSteps = SuccessHints.Create(answers, report) };
    }

    /// <summary>Runs the queries that Cilium's agents, Hubble and Kubernetes answer immediately.</summary>
    internal static async Task<ClusterAnswers> AskAsync(
        ICluster kubernetes,
        DesiredState desired,
        IFacts latest,
        IReadOnlyList<(NodeSpec Node, AgentQueries Agent)> agents,
        CancellationToken cancellationToken
    )
    {
        var exportFile = ExportFile(desired.CiliumValues);
        var observed = WrongMachines.Exclude(desired, latest.Snapshot());
        return new ClusterAnswers
        {
            Desired = desired,
            Nodes = await InParallel.SelectAsync(
                agents,
                (pair, token) =>
                    AskAllAsync(
                        pair.Agent,
                        new NodeAnswers { Node = pair.Node.Name, Links = latest.Nodes.GetValueOrDefault(pair.Node.Name)?.Links ?? [] },
                        exportFile,
                        token
                    ),
                cancellationToken
            ),
            Reach = new(desired.Spec, observed),
            Members = new(desired, observed),
            Release = DescribeRelease(latest.Cluster),
            Workloads = await AskWorkloadsAsync(kubernetes, cancellationToken),
            Settings = await AskAsync("kubectl -n kube-system get configmap cilium-config", async () =>
                WantedSettings.Read(
                    await kubernetes.GetAsync(new("v1", "ConfigMap", CiliumPlanner.ReleaseNamespace, "cilium-config"), cancellationToken),
                    await kubernetes.ObjectsAsync(PolicyJson.CiliumApi, "CiliumNodeConfig", cancellationToken)
                )
            ),
            HubbleNodes = await AskRelayAsync(
                kubernetes,
                desired.CiliumValues,
                [.. agents.Select(agent => agent.Agent)],
                cancellationToken
            ),
            HubbleUi = await AskAsync("GET / of hubble-ui", () => ReadUiAsync(kubernetes, cancellationToken)),
        };
    }

    /// <summary>
    /// Finds the nodes on which no validator runs. The query runs in Cilium's agent, which uses the host network and so also finds
    /// validators that Slipway did not deploy.
    /// </summary>
    private static async Task<HashSet<string>> FindNodesWithoutValidatorAsync(
        RunContext run,
        IReadOnlyList<(NodeSpec Node, AgentQueries Agent)> agents,
        CancellationToken cancellationToken
    )
    {
        var spec = run.Desired.Spec;
        var states = await InParallel.SelectAsync(
            agents.Where(pair => AgentConfigJson.IsWanted(spec, pair.Node)).ToList(),
            async (pair, token) =>
            {
                var shell = new ClientShell(run.Kubernetes, set: null, _ => Task.FromResult(pair.Agent));
                var status = await new ValidatorRpc(shell, spec.Policies, run.Ports.Time).IdentifyAsync(token);
                return (pair.Node.Name, status.State);
            },
            cancellationToken
        );
        return [.. states.Where(node => node.State == ValidatorState.Absent).Select(node => node.Name)];
    }

    private static Answer<ReleaseObservation> DescribeRelease(ClusterObservation cluster)
    {
        var command = cluster.Release?.Owner is null
            ? "helm -n kube-system status cilium"
            : "kubectl -n kube-system get daemonset cilium -o wide";
        return new(command, cluster.Release, cluster.Gaps.Release ?? "no such release");
    }

    private static Task<Answer<IReadOnlyList<Component>>> AskWorkloadsAsync(ICluster kubernetes, CancellationToken cancellationToken) =>
        AskAsync<IReadOnlyList<Component>>("kubectl -n kube-system get ds,deploy", async () =>
        {
            var workloads = await kubernetes.WorkloadsAsync(CiliumPlanner.ReleaseNamespace, cancellationToken);
            return [.. workloads.Select(workload => new Component(workload.Name, workload.Desired, workload.Ready, workload.Current))];
        });

    private static string ExplainUnavailableApi(DesiredState desired, ObservedState observed)
    {
        if (ForeignSecrets.Problem(desired, observed) is { } problem)
        {
            return problem;
        }

        return observed.Nodes.Values.All(node => node.IsBlank)
            ? "the machines are blank; run 'slipway up'"
            : "the Kubernetes API does not respond; 'slipway status' says why";
    }

    private static async Task<ClusterAnswers> AskUntilFreshAsync(
        RunContext run,
        IReadOnlyList<(NodeSpec Node, AgentQueries Agent)> agents,
        Action<string, TimeSpan>? onWait,
        CancellationToken cancellationToken
    )
    {
        var first = await AskAsync(run.Kubernetes, run.Wanted, run.Facts, agents, cancellationToken);
        if (StaleAnswers.Find(first, run.Facts.Cluster) is not { } reason)
        {
            return first;
        }

        var last = first;
        var timeout = NodesConnected.For(run).Patience;
        onWait?.Invoke(reason, timeout);
        await run.Ports.Time.AttemptsAsync(timeout, s_poll, cancellationToken).UntilAsync(AskAgainAsync, cancellationToken);
        // Keep the dropped flows from the first query, because Hubble's buffer may have lost the probe pods' flows by now.
        return last with { Nodes = [.. last.Nodes.Zip(first.Nodes, (now, then) => now with { Refused = then.Refused })] };

        async Task<string?> AskAgainAsync(CancellationToken token)
        {
            last = await AskAsync(run.Kubernetes, run.Wanted, run.Facts, agents, token);
            return StaleAnswers.Find(last, run.Facts.Cluster);
        }
    }

    private static string? ExportFile(JsonObject values)
    {
        var reader = new ValueReader(values);
        return reader.Flag("hubble/export/static/enabled") ? reader.Text("hubble/export/static/filePath") : null;
    }

    /// <summary>Queries Hubble Relay, which has no CLI, by running hubble in a Cilium agent against the relay's Service address.</summary>
    private static async Task<Answer<IReadOnlyList<HubbleNode>>> AskRelayAsync(
        ICluster kubernetes,
        JsonObject values,
        IReadOnlyList<AgentQueries> agents,
        CancellationToken cancellationToken
    )
    {
        const string Command = "hubble list nodes -o json";
        var service = await AskAsync("kubectl -n kube-system get service hubble-relay", () =>
            kubernetes.GetAsync(new ManifestId("v1", "Service", CiliumPlanner.ReleaseNamespace, "hubble-relay"), cancellationToken)
        );
        if (service.Value?["spec"] is not { } spec || !IPAddress.TryParse($"{spec["clusterIP"]}", out var address))
        {
            return new(Command, null, service.Problem ?? "there is no Service hubble-relay");
        }

        var port = spec["ports"]?[0]?["port"]?.GetValue<int>() ?? 80;
        var question = AgentQuestions.RelayNodes(new(address, port), new ValueReader(values).Flag("hubble/relay/tls/server/enabled"));
        var answer = new Answer<IReadOnlyList<HubbleNode>>(Command, null, "no agent to ask it by");
        // Any agent can run the query. Try several, because the first may be unhealthy.
        foreach (var agent in agents.Take(3))
        {
            answer = await agent.RunAsync(question, HubbleNode.Read, cancellationToken);
            if (answer.Value is not null)
            {
                break;
            }
        }

        return answer;
    }

    private static async Task<string?> ReadUiAsync(IPods pods, CancellationToken cancellationToken)
    {
        var found = await pods.FindPodsAsync(CiliumPlanner.ReleaseNamespace, "k8s-app=hubble-ui", cancellationToken);
        return found.FirstOrDefault(pod => pod.Ready) is { } pod ? await pods.GetFromPodAsync(pod, UiPort, "/", cancellationToken) : null;
    }

    private static async Task<Answer<T>> AskAsync<T>(string command, Func<Task<T?>> ask)
        where T : class
    {
        try
        {
            var value = await ask();
            return new Answer<T>(command, value, value is null ? "not found" : null);
        }
        catch (SlipwayException error)
        {
            return new Answer<T>(command, null, error.Message);
        }
    }

    /// <param name="exportFile">The file to which Hubble exports flows; null if the export is disabled.</param>
    internal static async Task<NodeAnswers> AskAllAsync(
        AgentQueries agent,
        NodeAnswers node,
        string? exportFile,
        CancellationToken cancellationToken
    ) =>
        node with
        {
            Status = await agent.RunAsync(AgentQuestions.Status, CiliumAgentStatus.Read, cancellationToken),
            Settings = await agent.AskSettingsAsync(cancellationToken),
            Host = await agent.AskHostAsync(cancellationToken),
            Health = await agent.RunAsync(AgentQuestions.Health, HealthProbe.Read, cancellationToken),
            Iptables = await agent.AskIptablesAsync(cancellationToken),
            Queues = await agent.RunAsync(AgentQuestions.Queues, QueueDiscipline.Read, cancellationToken),
            Refused = await agent.AskRefusedAsync(cancellationToken),
            AgentMetrics = await agent.ReadMetricsAsync(AgentQuestions.AgentMetricsPort, AgentQuestions.Forwarded, cancellationToken),
            HubbleMetrics = await agent.ReadMetricsAsync(AgentQuestions.HubbleMetricsPort, AgentQuestions.Flows, cancellationToken),
            ExportSize = exportFile is null ? Answer.NotAsked<string>() : await AskExportSizeAsync(agent, exportFile, cancellationToken),
        };

    /// <summary>Reads the size of the flow log. A missing file counts as size 0, because it means that no flow was written.</summary>
    private static async Task<Answer<string>> AskExportSizeAsync(AgentQueries agent, string file, CancellationToken cancellationToken)
    {
        var size = await agent.RunAsync(["stat", "-c", "%s", file], text => text.Trim(), cancellationToken);
        return size.Problem?.Contains($"'{file}': No such file", StringComparison.Ordinal) == true ? new(size.Command, "0") : size;
    }
}
