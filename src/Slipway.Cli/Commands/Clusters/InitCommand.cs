using System.CommandLine;
using System.Net;
using System.Net.Sockets;
using Slipway.Cli.Composition;
using Slipway.Cli.Input;
using Slipway.Cli.Output.Views;
using Slipway.Core.Failures;
using Slipway.Core.Observing;
using Slipway.Core.Preparing;
using Slipway.Core.Proxies;
using Slipway.Core.Proxies.Effects;
using Slipway.Core.Spec;
using Slipway.Core.Spec.Drafting;
using Slipway.Core.Spec.Formats;
using Slipway.MachineConfig.Diagnostics;

namespace Slipway.Cli.Commands.Clusters;

internal sealed class InitCommand : SlipwayCommand
{
    private readonly Option<string> _nodes = new("--nodes", "-n")
    {
        Description = "addresses, ranges or DNS names of the machines, control planes first",
        HelpName = "10.0.0.11-13,10.0.0.21",
        Required = true,
    };

    private readonly Option<int?> _controlPlanes = new("--control-planes")
    {
        Description =
            "number of control planes (default 3, or 1 if there are too few machines); 0 prints only worker entries, "
            + "which you can add to an existing spec",
        HelpName = "number",
    };

    private readonly Option<string> _name = new("--name")
    {
        Description = "cluster name",
        HelpName = "name",
        DefaultValueFactory = _ => "solana",
    };

    private readonly Option<string?> _endpoint = new("--endpoint")
    {
        Description =
            "URL of the Kubernetes API; if its host is an unused address in the control planes' subnet, that address becomes their virtual "
            + "IP (default: the first control plane)",
        HelpName = "https://host:6443",
    };

    private readonly DraftOptions _choices = new();

    private readonly InitVersions _versions = new();

    public InitCommand()
        : base("init", "Generate a spec for machines in maintenance mode. Inspects their hardware, and prints a commented cluster.yaml")
    {
        AddOptions([_nodes, _controlPlanes, _name, _endpoint, _choices.Operators, .. _choices.Options, .. _versions.Options]);
        Arguments.Add(_choices.ValidatorArguments);
    }

    public override IReadOnlyList<Example> Examples { get; } =
    [
        new("slipway init --nodes 10.0.0.11-13,10.0.0.21 > cluster.yaml", "write a spec with three control planes and one worker"),
        new(
            "slipway init --nodes 10.0.0.11-15 --cilium-version 1.16 --mtu 9000 --masquerade none > cluster.yaml",
            "use Cilium 1.16, jumbo frames and no masquerading"
        ),
        new(
            "slipway init --nodes 203.0.113.11-15 --operator-cidrs 198.51.100.7 --image registry.example/agave:v4.5.0 "
                + "--cluster testnet --vote-account ADDRESS > cluster.yaml",
            "include a validator and its spare node"
        ),
        new(
            "slipway init --nodes 10.0.0.11-14 --endpoint https://10.0.0.10:6443 > cluster.yaml",
            "use a virtual IP for the Kubernetes API"
        ),
        new("slipway init --nodes 10.0.0.11 --control-planes 1 --name lab > lab.yaml", "write a spec for a single-node cluster"),
        new(
            "slipway init --nodes 203.0.113.11-14 --operator-cidrs 198.51.100.7 > cluster.yaml",
            "write a spec for machines at a hosting provider"
        ),
        new("slipway init --nodes 10.0.0.22 --control-planes 0", "print only the entry for a new worker"),
    ];

    public override async Task<int> ExecuteAsync(CommandContext context, CancellationToken cancellationToken)
    {
        var addresses = NodeRange.Expand(context.Get(_nodes)!);
        ThrowIfEndpointIsMalformed(context);
        var choices = _choices.ReadForNewCluster(context);
        var controlPlanes = CountControlPlanes(context, addresses.Count, needsWorker: choices.Client is not null);
        var printsOnlyWorkers = controlPlanes == 0;
        if (printsOnlyWorkers)
        {
            ThrowIfClusterOptionsAreGiven(context);
        }

        var machines = await SurveyAsync(context, addresses, cancellationToken);
        var seen = machines.Select(machine => machine.Seen).ToList();
        var nodes = machines
            .Select((machine, index) => machine.ToDraft(addresses[index], index < controlPlanes ? NodeRole.ControlPlane : NodeRole.Worker))
            .ToList();
        nodes.ForEach(node => MaintenanceSurvey.WarnAboutLosses(context, node));
        if (printsOnlyWorkers)
        {
            context.Output.Text(SpecWriter.WriteNodes(await NameAsAdditionsAsync(context, nodes, cancellationToken)));
            return ExitCodes.Ok;
        }

        var (talos, kubernetes, cilium) = await _versions.ChooseAsync(context, seen, cancellationToken);
        var reachable = addresses.Where((_, index) => seen[index].Mode != NodeMode.Unreachable).ToList();
        var proxy = ProxySettings.FromEnvironment(context.Environment.Variable);
        var draft = new SpecDraft
        {
            Name = context.Get(_name)!,
            Endpoint = context.Get(_endpoint),
            Talos = talos,
            Kubernetes = kubernetes,
            Cilium = cilium,
            OperatorCidrs = choices.OperatorCidrs ?? await OperatorNetworks.FindAsync(reachable, machines, proxy, cancellationToken),
            Nodes = InitVersions.KeepLines(context, nodes, talos, kubernetes),
        };
        var virtualIp = DraftVirtualIp.Choose(draft);
        draft = choices.ApplyTo(draft).WithStubFilter() with
        {
            IsEndpointTaken = virtualIp is not null && await IsTakenAsync(new Uri(draft.Endpoint!), proxy, cancellationToken),
        };
        if (choices.Client is null || choices.IsTuningOptional)
        {
            context.Output.Text(SpecWriter.Write(draft));
            context.Output.Hint(SpecWriter.DescribeNextSteps(draft));
        }
        else
        {
            ValidateAndPrint(context, draft);
        }

        ExplainVirtualIp(context, draft, virtualIp);
        ExplainDefaults(context, draft, choices.ExplainOmissions(draft), controlPlanes, addresses.Count);
        return ExitCodes.Ok;
    }

    private void ThrowIfEndpointIsMalformed(CommandContext context)
    {
        if (context.Get(_endpoint) is { } typed && !MiscFormats.TryEndpoint(typed, out _))
        {
            var expected = MiscFormats.Endpoint.Hint?.Invoke(typed) is { } hint ? $"https://host:port; {hint}" : "https://host:port";
            throw TextFiles.Bad(_endpoint.Name, $"'{PlainText.Escape(typed)}' is not an API endpoint", expected);
        }
    }

    private int CountControlPlanes(CommandContext context, int machines, bool needsWorker)
    {
        var minWorkers = needsWorker ? 1 : 0;
        var defaultCount = machines < 3 + minWorkers ? 1 : 3;
        var controlPlanes = context.Get(_controlPlanes) ?? defaultCount;
        var isValidEtcdSize = controlPlanes >= 1 && controlPlanes <= machines && int.IsOddInteger(controlPlanes);
        if (controlPlanes != 0 && !isValidEtcdSize)
        {
            throw new SlipwayException(FailureReason.BadInput, $"{controlPlanes} control planes of {machines} nodes")
            {
                Expected = $"an odd number from 1 to {machines}, or 0 to add workers to a cluster",
                Hint = "etcd needs an odd number of members for quorum",
            };
        }

        return controlPlanes;
    }

    private void ThrowIfClusterOptionsAreGiven(CommandContext context)
    {
        var given = _choices.Options.Where(option => context.Parsed.GetResult(option) is not null).ToList();
        if (given.Count > 0)
        {
            var hint = $"leave out {string.Join(", ", given.Select(option => option.Name))}; the cluster's spec has those settings";
            throw TextFiles.Bad(_controlPlanes.Name, "0 prints only nodes", null, hint);
        }
    }

    /// <param name="candidate">The address of the endpoint, if it qualifies as a virtual IP.</param>
    private static void ExplainVirtualIp(CommandContext context, SpecDraft draft, IPAddress? candidate)
    {
        if (candidate is not null)
        {
            context.Output.Hint(
                draft.IsEndpointTaken
                    ? $"another machine has the endpoint's address {candidate}; if that is not your load balancer, choose a free address"
                    : $"nothing responds at {candidate}, so it is the virtual IP; if it belongs to a load balancer, "
                        + "remove network.virtualIP"
            );
        }
        else if (DraftVirtualIp.Choose(draft with { Endpoint = WithDefaultPort(draft.Endpoint) }) is { } free)
        {
            context.Output.Hint(
                $"{free} can be the virtual IP only with port {ClusterSpec.ApiServerPort}; with any other port, it needs a load balancer"
            );
        }
    }

    private void ExplainDefaults(CommandContext context, SpecDraft draft, string? omissions, int controlPlanes, int machines)
    {
        if (omissions is not null)
        {
            context.Output.Warn(omissions);
        }

        // If workers were left out, that warning has already named the unknown address as the reason.
        if (draft.OperatorCidrs.Count == 0 && (omissions is null || controlPlanes == machines))
        {
            context.Output.Warn(
                "NAT or a proxy hides the source address that the machines see for this computer: set network.operatorCIDRs in the spec"
            );
        }

        if (context.Get(_controlPlanes) is null && controlPlanes == 1 && machines == 3)
        {
            context.Output.Hint(
                "only the first machine is a control plane, because a worker is needed; three control planes need a fourth machine"
            );
        }

        if (draft.Endpoint is null && controlPlanes > 1)
        {
            context.Output.Hint("the endpoint is only the first control plane; for production use --endpoint");
        }
    }

    private async Task<IReadOnlyList<SurveyedMachine>> SurveyAsync(
        CommandContext context,
        IReadOnlyList<string> addresses,
        CancellationToken cancellationToken
    )
    {
        var machines = await MaintenanceSurvey.RunAsync(addresses, context, cancellationToken);
        var isAnyReachable = machines.Any(machine => machine.Seen.Mode != NodeMode.Unreachable);
        var configured = machines.Select(machine => machine.Seen).Where(seen => seen.Failure?.IsOfOtherCluster == true).ToList();
        if (!isAnyReachable && configured.Count > 0)
        {
            throw new SlipwayException(FailureReason.Unreachable, "the machines already belong to a cluster")
            {
                Expected = "machines in maintenance mode",
                Found = $"a machine config on {ShortList.Names([.. configured.Select(seen => seen.Name)], 3)}",
                Hint = $"to manage that cluster, point TALOSCONFIG at its talosconfig and run: {WriteImportCommand(context)}",
            };
        }

        if (isAnyReachable)
        {
            machines = await MaintenanceSurvey.AwaitSilentAsync(machines, context, cancellationToken);
        }

        foreach (var node in machines.Select(machine => machine.Seen).Where(node => node.Mode != NodeMode.Maintenance))
        {
            context.Output.Warn(
                configured.Contains(node)
                    ? $"{node.Name} is already configured, so its hardware cannot be read; 'slipway import' reads a running cluster"
                    : $"{node.Name} did not respond as a machine in maintenance mode: {node.Failure?.Message}"
            );
        }

        return isAnyReachable
            ? machines
            : throw new SlipwayException(FailureReason.Unreachable, "none of the machines responded")
            {
                Expected = "machines in maintenance mode, reachable on port 50000",
                Found = machines[0].Seen.Failure?.Message,
                Hint =
                    "boot them from a Talos image; their consoles show the address and 'maintenance'. If they respond "
                    + "slowly, increase --request-timeout",
            };
    }

    /// <summary>Returns the 'slipway import' command with the same options as this 'init' command.</summary>
    private string WriteImportCommand(CommandContext context)
    {
        var cilium = _versions.Options.OfType<Option<WantedCilium?>>();
        List<string> words = ["slipway", "import"];
        foreach (var option in _choices.Options.Concat(cilium).Append(_choices.Operators))
        {
            foreach (var value in context.Parsed.GetResult(option)?.Tokens ?? [])
            {
                words.AddRange(option.Name, value.Value);
            }
        }

        if (context.Get(_choices.ValidatorArguments) is { Length: > 0 } arguments)
        {
            words.AddRange(["--", .. arguments]);
        }

        return string.Join(' ', words.Select(ShellText.Quote));
    }

    /// <summary>Prints the spec only if it has no missing value and no error.</summary>
    private static void ValidateAndPrint(CommandContext context, SpecDraft draft)
    {
        SpecFolder.ThrowIfErrors([.. DraftBlockers.Find(draft)]);
        var text = SpecWriter.Write(draft);
        var (spec, findings) = DraftValidatorOptions.ReadDraft("init", text);
        DiagnosticsView.WriteOrThrow(context.Output, [.. findings.Select(DraftValidatorOptions.ForCommandLine)]);
        context.Output.Text(text);
        if (spec!.Validators is [var validator])
        {
            var folder = ClusterFolder.Read(context.FullPath(GlobalOptions.DefaultFile), spec: null, []);
            folder.MakeSafeToCommit(context);
            context.Output.Hint($"the validator will run on {string.Join(" and ", validator.Nodes)}");
        }

        context.Output.Hint(SpecWriter.DescribeNextSteps(draft));
    }

    private static string? WithDefaultPort(string? endpoint) =>
        endpoint is null ? null : $"{endpoint[..endpoint.LastIndexOf(':')]}:{ClusterSpec.ApiServerPort}";

    /// <summary>True if a machine responds at the endpoint. A virtual IP there would take over the traffic of a load balancer.</summary>
    private static async Task<bool> IsTakenAsync(Uri endpoint, ProxySettings proxy, CancellationToken cancellationToken)
    {
        // Linux reports a host as unreachable after 3 s of failed neighbor resolution, so wait longer than that.
        using var deadline = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        deadline.CancelAfter(TimeSpan.FromSeconds(5));
        try
        {
            await using var connection = await TcpDialer.ConnectAsync(endpoint.Host, endpoint.Port, proxy, deadline.Token);
            return true;
        }
        catch (Exception error) when (error is SocketException or IOException or OperationCanceledException)
        {
            cancellationToken.ThrowIfCancellationRequested();
            return EndpointOutage.From(endpoint, error).Kind == EndpointOutageKind.Refused;
        }
    }

    /// <summary>Names the new nodes after those in the existing spec, if there is one. For example, worker2 follows worker1.</summary>
    private static async Task<IReadOnlyList<DraftNode>> NameAsAdditionsAsync(
        CommandContext context,
        List<DraftNode> nodes,
        CancellationToken cancellationToken
    )
    {
        var file = context.Settings.File ?? GlobalOptions.DefaultFile;
        if (!File.Exists(context.FullPath(file)))
        {
            return nodes;
        }

        var text = await TextFiles.ReadAsync(context, file, cancellationToken);
        if (SpecReader.Read(file, text).Spec is not { } spec)
        {
            return nodes;
        }

        var names = NodeDraft.NextNames(spec, NodeRole.Worker, nodes.Count);
        nodes = InitVersions.KeepLines(context, nodes, spec.Talos, spec.Kubernetes);
        return [.. nodes.Zip(names, (node, name) => node with { Observation = node.Observation with { Name = name } })];
    }
}
