using System.CommandLine;
using System.Net;
using Slipway.Cli.Completion;
using Slipway.Cli.Composition;
using Slipway.Cli.Filter;
using Slipway.Cli.Input;
using Slipway.Cli.Output.Views;
using Slipway.Core;
using Slipway.Core.Cilium;
using Slipway.Core.Identity;
using Slipway.Core.Observing;
using Slipway.Core.Policies;
using Slipway.Core.Policies.Simulation;
using Slipway.Core.Preparing;
using Slipway.Core.Spec;
using Slipway.MachineConfig.Diagnostics;

namespace Slipway.Cli.Commands.Network;

/// <summary>Shows which connections the spec's network policies would allow, or which connections the cluster allows now.</summary>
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
        Description =
            "answer for the cluster as it is now: its network policies and their mode, Talos' firewall, the XDP filter's bans, "
            + "Services and hostPorts",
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
        new("slipway policy simulate -f cluster.yaml --live --from 203.0.113.9", "show what an address can reach now"),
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
        var (spec, simulation, cut, isAudit, isWhole) = isLive
            ? await SimulateLiveAsync(context, cancellationToken)
            : await SimulateSpecAsync(context, cancellationToken);
        var rows = TrafficTable.Build(
            spec,
            simulation,
            Ends(_from, "--from"),
            Ends(_to, "--to"),
            PortArgument.ParseAll(context.Get(_ports))
        );
        var note = isLive
            ? "Cilium is in audit mode: an audited connection gets through until you run 'slipway policy enforce'."
            : "policies.audit is true: this is the result after 'slipway policy enforce'. --live shows what is open now.";
        context.Output.Write("PolicySimulation", new Simulation(isAudit, cut, rows), console =>
            TrafficView.Write(console, rows, cut, isAudit ? note : null)
        );
        return cut.Count > 0 ? ExitCodes.Unsafe
            : isWhole ? ExitCodes.Ok
            : ExitCodes.Unreachable;

        IReadOnlyList<NetworkEnd> Ends(Option<string[]> option, string name) =>
            [.. (context.Get(option) ?? []).Select(text => NetworkEndArgument.Parse(spec, name, text))];
    }

    /// <summary>Models the spec's policies and firewall as if they were enforced.</summary>
    private async Task<Model> SimulateSpecAsync(CommandContext context, CancellationToken cancellationToken)
    {
        var loaded = await LoadedSpec.LoadWithNetworksAsync(context, cancellationToken);
        var spec = loaded.Spec;
        context.Output.Hint(
            "this simulation does not know node labels that exist only in Kubernetes, or Services and hostPorts, which bypass host "
                + "policies and Talos' firewall; --live includes them"
        );
        Manifest[] policies = [.. PolicySet.For(spec), .. await AddedAsync(context, spec, cancellationToken)];
        var findings = VlanBypass.Check(spec, loaded.Files.File).ToList();
        var firewalls = FinalFirewalls.Read(spec, loaded.Files, findings);
        var bySeverity = findings.Distinct().ToLookup(finding => finding.Severity);
        DiagnosticsView.Write(context.Output, [.. bySeverity[Severity.Warning]]);
        if (!firewalls.IsWhole)
        {
            context.Output.Warn("Talos' firewall is unknown where a config patch or base config has errors; 'slipway validate' names them");
        }

        var values = CiliumValues.For(spec);
        var mode = PolicyMode.Read(spec, values);
        var simulation = new PolicySimulation(policies, mode: mode)
        {
            Firewalls = firewalls,
            Forwarded = new ForwardedPorts(spec, new(values), live: null, name => name),
            DroppedFamily = new ValueReader(values).DroppedFamily,
        };
        string[] cut =
        [
            .. ControlTraffic.FindCut(spec, new PolicySimulation(policies, mode: mode)),
            .. bySeverity[Severity.Error].Select(error => $"connections by Talos' firewall ({error.File}:{error.Line}): {error.Message}"),
        ];
        return new Model(spec, simulation, cut, spec.Policies.Audit);
    }

    /// <summary>Models the present state of the XDP filter, the network policies and Talos' firewall.</summary>
    private async Task<Model> SimulateLiveAsync(CommandContext context, CancellationToken cancellationToken)
    {
        await using var session = await ClusterSession.OpenAsync(context, cancellationToken);
        var spec = session.Spec;
        var added = await AddedAsync(context, spec, cancellationToken);
        var run = session.ReadOnlyContext();
        await UpPhases.Gatherer(run).ObserveAllAsync(cancellationToken);
        var observed = WrongMachines.Exclude(run.Wanted, run.Facts.Snapshot());
        var seen = observed.Cluster;
        var reach = new LiveReach(spec, observed);
        var unknown = UnknownParts.Find(run.Wanted, observed).ToList();
        foreach (var part in unknown)
        {
            context.Output.Warn($"could not read {part}");
        }

        WarnOfRejected(context, spec, seen.OtherPolicies);
        var translator = new KubernetesPolicies(await ListAsync("Namespace"));
        var networkPolicies = SuspendedPolicies.SelectNetworkPolicies(seen).Select(translator.Translate).ToList();
        var forwarded = new ForwardedPorts(spec, new(reach.Values), [.. await ListAsync("Service"), .. await ListAsync("Pod")], name =>
            spec.Nodes.FirstOrDefault(node => seen.NodeFor(node)?.Name == name)?.Name ?? name
        );
        var filtered = spec.Nodes.Where(node => observed.Nodes.GetValueOrDefault(node.Name)?.HasFilterExtension == true);
        var filters = await new FilterReader(session.Fleet, spec, session.Time).ReadAsync([.. filtered], tables: true, cancellationToken);

        var labeled = LiveLabels.AddTo(spec, seen);
        var cut = FindCut([]);
        // Only warn: exit code 7 is for the policies that 'up' refuses, and 'up' does not refuse NetworkPolicies.
        foreach (var traffic in cut.Count == 0 && networkPolicies.Count > 0 ? FindCut(networkPolicies) : [])
        {
            context.Output.Warn($"Kubernetes NetworkPolicies would cut off {traffic}");
        }

        var simulation = reach.Simulate([.. added, .. networkPolicies], forwarded, new FilterSimulation(filters));
        return new Model(labeled, simulation, cut, SuspendedPolicies.IsAudit(seen), IsWhole: unknown.Count == 0);

        async Task<IReadOnlyList<Manifest>> ListAsync(string kind) =>
            seen.ApiReady ? await run.Kubernetes.ObjectsAsync("v1", kind, cancellationToken) : [];

        IReadOnlyList<string> FindCut(IEnumerable<Manifest> more) =>
            ControlTraffic.FindCut(labeled, new([.. reach.Policies, .. added, .. more], mode: PolicyMode.Read(spec, reach.Values)));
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

    private sealed record Model(
        ClusterSpec Spec,
        PolicySimulation Simulation,
        IReadOnlyList<string> Cut,
        bool IsAudit,
        bool IsWhole = true
    );

    /// <param name="Audit">True if the spec, or with --live the cluster, is in audit mode.</param>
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
