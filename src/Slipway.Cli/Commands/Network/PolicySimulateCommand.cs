using System.CommandLine;
using System.Net;
using System.Text.Json.Nodes;
using Slipway.Cli.Completion;
using Slipway.Cli.Composition;
using Slipway.Cli.Input;
using Slipway.Cli.Output.Views;
using Slipway.Core.Cilium;
using Slipway.Core.Observing;
using Slipway.Core.Policies;
using Slipway.Core.Policies.Simulation;
using Slipway.Core.Ports;
using Slipway.Core.Preparing;
using Slipway.Core.Spec;
using Slipway.MachineConfig.Diagnostics;

namespace Slipway.Cli.Commands.Network;

/// <summary>Shows which connections the spec's network policies would allow, before they are applied.</summary>
internal sealed class PolicySimulateCommand : SlipwayCommand
{
    private readonly Option<string[]> _from = new("--from")
    {
        Description = $"show only connections from this source, which is {NetworkEndArgument.Forms}; repeatable",
        HelpName = "source",
    };

    private readonly Option<string[]> _to = new("--to")
    {
        Description = "show only connections to this destination, in the same forms as --from; repeatable",
        HelpName = "destination",
    };

    private readonly Option<string[]> _ports = new("--port")
    {
        Description = "show only this destination port, such as 8899 or 8001/udp; repeatable",
        HelpName = "port",
    };

    private readonly Option<string[]> _add = new("--add")
    {
        Description = "include the Cilium network policies in this file (YAML or JSON); repeatable",
        HelpName = "file",
        CompletionSources = { FileCompletions.Source(".yaml", ".yml", ".json") },
    };

    private readonly Option<bool> _live = new("--live")
    {
        Description = "include the cluster's Services, hostPorts and node labels, and the network policies that Slipway did not create",
    };

    public PolicySimulateCommand()
        : base("simulate", "Show which connections the enforced network policies and Talos' firewall would allow. Changes nothing")
    {
        AddOptions(_from, _to, _ports, _add, _live);
    }

    public override IReadOnlyList<Example> Examples { get; } =
    [
        new(
            "slipway policy simulate -f cluster.yaml",
            "simulate all sources against each kind of node, and against the pods that network policies protect"
        ),
        new(
            "slipway policy simulate -f cluster.yaml --to worker1 --port 8899",
            "show who can reach the RPC of worker1, and which network policy allows it"
        ),
        new(
            "slipway policy simulate -f cluster.yaml --add mine.yaml",
            "include your own network policy; exits with code 7 if it blocks traffic that runs or administers the cluster"
        ),
        new(
            "slipway policy simulate -f cluster.yaml --from jupiter --to api.mainnet-beta.solana.com --port 443",
            "simulate one connection"
        ),
    ];

    public override async Task<int> ExecuteAsync(CommandContext context, CancellationToken cancellationToken)
    {
        var isLive = context.Get(_live);
        var inputs = isLive
            ? await ReadLiveInputsAsync(context, cancellationToken)
            : await ReadOfflineInputsAsync(context, cancellationToken);
        var (spec, nodes, files, forwarded) = inputs;
        var networkPolicies = inputs.NetworkPolicies;
        var added = await AddedAsync(context, spec, cancellationToken);
        var mode = PolicyMode.Read(spec, CiliumValues.For(spec));
        var findings = VlanBypass.Check(spec, files.File).ToList();
        var firewalls = FinalFirewalls.Read(spec, files, findings);
        var bySeverity = findings.Distinct().ToLookup(finding => finding.Severity);
        // With --live, opening the session has already printed these warnings.
        if (!isLive)
        {
            DiagnosticsView.Write(context.Output, [.. bySeverity[Severity.Warning]]);
        }

        Manifest[] policies = [.. PolicySet.For(spec), .. inputs.OtherPolicies, .. added];
        var simulation = new PolicySimulation([.. policies, .. networkPolicies], mode: mode)
        {
            Firewalls = firewalls,
            Forwarded = forwarded,
            DroppedFamily = new ValueReader(CiliumValues.For(spec)).DroppedFamily,
        };
        var rows = TrafficTable.Build(nodes, simulation, Ends(_from, "--from"), Ends(_to, "--to"), Ports(context));
        string[] cut =
        [
            .. ControlTraffic.FindCut(nodes, new PolicySimulation(policies, mode: mode)),
            .. bySeverity[Severity.Error].Select(error => $"connections by Talos' firewall ({error.File}:{error.Line}): {error.Message}"),
        ];
        context.Output.Write("PolicySimulation", new Simulation(spec.Policies.Audit, cut, rows), console =>
            TrafficView.Write(console, rows, cut, spec.Policies.Audit)
        );
        if (cut.Length == 0 && networkPolicies.Count > 0)
        {
            // Only warn: exit code 7 is for the policies that 'up' refuses, and 'up' does not read NetworkPolicies.
            foreach (var traffic in ControlTraffic.FindCut(nodes, new PolicySimulation([.. policies, .. networkPolicies], mode: mode)))
            {
                context.Output.Warn($"Kubernetes NetworkPolicies would cut off {traffic}");
            }
        }

        ExplainFirewall(context, spec, firewalls);
        return cut.Length == 0 ? ExitCodes.Ok : ExitCodes.Unsafe;

        IReadOnlyList<NetworkEnd> Ends(Option<string[]> option, string name) =>
            [.. (context.Get(option) ?? []).Select(text => NetworkEndArgument.Parse(nodes, name, text))];
    }

    private static async Task<Inputs> ReadLiveInputsAsync(CommandContext context, CancellationToken cancellationToken)
    {
        var input = await SpecInput.ReadAsync(context, cancellationToken);
        var files = input.OpenFolder();
        await using var session = ClusterSession.Open(context, input);
        using var cluster = session.Clusters.Connect(session.Desired.Kubernetes);
        var spec = session.Spec;
        var others = await LiveAsync(session, cluster, cancellationToken);
        WarnOfRejected(context, spec, others);
        var networkPolicies = await ReadNetworkPoliciesAsync(session, cluster, cancellationToken);
        var seen = ClusterObservation.Nothing with { Nodes = await cluster.NodesAsync(cancellationToken) };
        var nodes = LiveLabels.AddTo(spec, seen);
        var forwarded = await ReadForwardedAsync(spec, cluster, seen, cancellationToken);
        var unknown = spec.Nodes.Where(node => seen.NodeFor(node) is null).Select(node => node.Name).ToList();
        if (unknown.Count > 0)
        {
            context.Output.Warn($"not in Kubernetes, so only the labels in the spec are known: {string.Join(", ", unknown)}");
        }

        return new Inputs(spec, nodes, files, forwarded) { OtherPolicies = others, NetworkPolicies = networkPolicies };
    }

    private static async Task<Inputs> ReadOfflineInputsAsync(CommandContext context, CancellationToken cancellationToken)
    {
        var loaded = await LoadedSpec.LoadWithNetworksAsync(context, cancellationToken);
        var spec = loaded.Spec;
        var forwarded = new ForwardedPorts(spec, new(CiliumValues.For(spec)), live: null, name => name);
        context.Output.Hint(
            "this simulation does not know node labels that exist only in Kubernetes, or Services and hostPorts, which bypass host "
                + "policies and Talos' firewall; --live includes them"
        );
        return new Inputs(spec, Nodes: spec, loaded.Files, forwarded);
    }

    /// <summary>Returns the Kubernetes NetworkPolicies that Cilium enforces, as Cilium policies.</summary>
    private static async Task<IReadOnlyList<Manifest>> ReadNetworkPoliciesAsync(
        ClusterSession session,
        ICluster cluster,
        CancellationToken cancellationToken
    )
    {
        if (session.Desired.CiliumValues["k8sNetworkPolicy"] is JsonObject setting && $"{setting["enabled"]}" == "false")
        {
            return [];
        }

        var translator = new KubernetesPolicies(await cluster.ObjectsAsync("v1", "Namespace", cancellationToken));
        var policies = await cluster.ObjectsAsync("networking.k8s.io/v1", "NetworkPolicy", cancellationToken);
        return [.. policies.Select(translator.Translate)];
    }

    private static async Task<ForwardedPorts> ReadForwardedAsync(
        ClusterSpec spec,
        ICluster cluster,
        ClusterObservation seen,
        CancellationToken cancellationToken
    ) =>
        new(
            spec,
            new(CiliumValues.For(spec)),
            [
                .. await cluster.ObjectsAsync("v1", "Service", cancellationToken),
                .. await cluster.ObjectsAsync("v1", "Pod", cancellationToken),
            ],
            name => spec.Nodes.FirstOrDefault(node => seen.NodeFor(node)?.Name == name)?.Name ?? name
        );

    private static void ExplainFirewall(CommandContext context, ClusterSpec spec, FirewallSimulation firewalls)
    {
        if (!firewalls.IsWhole)
        {
            context.Output.Warn("Talos' firewall is unknown where a config patch or base config has errors; 'slipway validate' names them");
        }
        else if (!spec.ControlPlanes.Select(ClusterEnds.Node).All(firewalls.MayGuard))
        {
            context.Output.Hint("Cilium's policies do not protect control planes; set policies.hostFirewall: true to restrict them");
        }
        else if (spec.Policies.Audit)
        {
            context.Output.Hint("Talos' firewall has no audit mode: it already drops connections");
        }
    }

    private async Task<IReadOnlyList<Manifest>> AddedAsync(CommandContext context, ClusterSpec spec, CancellationToken cancellationToken)
    {
        var added = new List<Manifest>();
        var findings = new List<Diagnostic>();
        foreach (var file in context.Get(_add) ?? [])
        {
            var text = await TextFiles.ReadAsync(context, file, cancellationToken);
            added.AddRange(PolicyFile.Read(file, text, spec.Cilium.Version, CiliumValues.For(spec), findings));
        }

        DiagnosticsView.WriteOrThrow(context.Output, findings);
        return added;
    }

    /// <summary>
    /// Warns about live policies that Cilium would reject. This is not an error, because the user may not own them, and an agent keeps the
    /// last valid version of a policy.
    /// </summary>
    private static void WarnOfRejected(CommandContext context, ClusterSpec spec, IEnumerable<Manifest> live)
    {
        var values = CiliumValues.For(spec);
        foreach (var policy in live)
        {
            if (
                PolicyRules.Check(policy, spec.Cilium.Version, values).FirstOrDefault(found => found.Severity == Severity.Error) is
                { } error
            )
            {
                context.Output.Warn(
                    $"{policy.Id} is simulated as written, but Cilium {spec.Cilium.Version.Line} may not enforce it: "
                        + $"{error.Path}: {error.Message}"
                );
            }
        }
    }

    private static async Task<IReadOnlyList<Manifest>> LiveAsync(
        ClusterSession session,
        ICluster cluster,
        CancellationToken cancellationToken
    )
    {
        var all = new List<Manifest>();
        var own = session.Desired.Policies.Select(policy => policy.Id).ToHashSet();
        foreach (var (apiVersion, kind) in PolicySet.Kinds)
        {
            own.UnionWith((await cluster.OwnedAsync(apiVersion, kind, cancellationToken)).Select(owned => owned.Id));
            all.AddRange(await cluster.ObjectsAsync(apiVersion, kind, cancellationToken));
        }

        return [.. all.Where(policy => !own.Contains(policy.Id))];
    }

    private IReadOnlyList<TrafficPort> Ports(CommandContext context) => [.. (context.Get(_ports) ?? []).Select(ParsePort)];

    private static TrafficPort ParsePort(string text)
    {
        var parts = text.Split('/');
        var protocol = parts.ElementAtOrDefault(1) ?? "tcp";
        var isPort = ushort.TryParse(parts[0], out var port) && port > 0;
        var isTransport = Enum.TryParse<Transport>(protocol, ignoreCase: true, out var transport) && Enum.IsDefined(transport);
        if (parts.Length > 2 || !isPort || !isTransport)
        {
            throw TextFiles.Bad("--port", $"'{text}' is not a port", "a number from 1 to 65535, with /udp or /sctp if it is not TCP");
        }

        return new TrafficPort("", new PortRange(port, port), transport);
    }

    /// <param name="Spec">The spec from which Slipway generates its network policies.</param>
    /// <param name="Nodes">The spec with all known node labels added, because policies select nodes by label.</param>
    private sealed record Inputs(ClusterSpec Spec, ClusterSpec Nodes, SpecFolder Files, ForwardedPorts Forwarded)
    {
        /// <summary>The cluster's Cilium policies that Slipway does not own.</summary>
        public IReadOnlyList<Manifest> OtherPolicies { get; init; } = [];

        public IReadOnlyList<Manifest> NetworkPolicies { get; init; } = [];
    }

    /// <param name="Audit">True if the spec enables audit mode, where Cilium only reports what it would drop.</param>
    /// <param name="Cut">The connections needed to run or administer the cluster that the policies would drop.</param>
    internal sealed record Simulation(bool Audit, IReadOnlyList<string> Cut, IReadOnlyList<TrafficRow> Connections);
}

/// <summary>Parses the source or destination of a connection from the command line.</summary>
internal static class NetworkEndArgument
{
    public const string Forms = "a node, an IP address, a DNS name, 'jupiter' (its API pods), or a pod as NAMESPACE/KEY=VALUE";

    public static NetworkEnd Parse(ClusterSpec spec, string option, string text)
    {
        var name = spec.NamesByAddress().GetValueOrDefault(text, text);
        if (spec.Nodes.FirstOrDefault(node => node.Name == name) is { } node)
        {
            return name != text && IPAddress.TryParse(text, out var own) ? ClusterEnds.NodeAt(spec, node, own) : ClusterEnds.Node(node);
        }

        if (IPAddress.TryParse(text, out var address))
        {
            return spec.Network.PodCidrs.Any(range => IPNetwork.Parse(range).Contains(address))
                ? throw Bad(
                    $"{text} is the address of a pod, and network policies select pods by their labels",
                    "the pod as NAMESPACE/KEY=VALUE"
                )
                : NetworkEnd.Outside(address);
        }

        if (text == "jupiter")
        {
            return ClusterEnds.JupiterPod(spec);
        }

        if (IPNetwork.TryParse(text, out var network))
        {
            throw Bad($"'{text}' is a network", $"one of its addresses, such as {network.BaseAddress}");
        }

        if (text.Split('/', 2) is [{ Length: > 0 } ns, var labels])
        {
            var pairs = labels.Split(',', StringSplitOptions.RemoveEmptyEntries).Select(label => label.Split('=', 2)).ToList();
            return pairs.TrueForAll(pair => pair.Length == 2) && pairs.DistinctBy(pair => pair[0]).Count() == pairs.Count
                ? NetworkEnd.Pod(ns, pairs.ToDictionary(pair => pair[0], pair => pair[1]))
                : throw Bad($"'{labels}' is not a list of labels", "KEY=VALUE,KEY=VALUE");
        }

        return text.Contains('.', StringComparison.Ordinal) ? NetworkEnd.Outside(text) : throw Bad($"nothing is named '{text}'", Forms);

        Exception Bad(string message, string expected) => TextFiles.Bad(option, message, expected);
    }
}
