using System.CommandLine;
using Slipway.Cli.Composition;
using Slipway.Cli.Input;
using Slipway.Cli.Output;
using Slipway.Core.Doctor;
using Slipway.Core.Failures;
using Slipway.Core.Operating;
using Slipway.Core.Running;
using Slipway.Core.Spec;
using Slipway.Talos.Adapters;
using Spectre.Console;
using Command = Slipway.Core.Ports.ServiceCommand;

namespace Slipway.Cli.Commands.Nodes;

internal sealed class ServiceCommand : SlipwayCommand
{
    private readonly NodeChoice _nodes;

    private readonly Option<string?> _restart = Named("--restart", "restart this service, on one node at a time");

    private readonly Option<string?> _start = Named("--start", "start this service");

    private readonly Option<string?> _stop = Named("--stop", "stop this service");

    private readonly TalosconfigOptions _talosconfig = new("list services with this talosconfig instead of a spec");

    public ServiceCommand()
        : base("service", "List, restart, start or stop Talos services on one or more nodes")
    {
        _nodes = NodeChoice.Either(this).AfterService();
        AddOptions([_restart, _start, _stop, .. _talosconfig.All]);
    }

    public override IReadOnlyList<Example> Examples { get; } =
    [
        new("slipway service", "list the services of all nodes, with unhealthy services first"),
        new("slipway service kubelet -n worker1", "show one service; as in talosctl, you can add restart, start or stop after its name"),
        new("slipway service worker1 worker2 --restart kubelet", "restart the kubelet on two nodes, and stop at the first failure"),
    ];

    public override async Task<int> ExecuteAsync(CommandContext context, CancellationToken cancellationToken)
    {
        var orders = new[]
        {
            (Command.Restart, context.Get(_restart)),
            (Command.Start, context.Get(_start)),
            (Command.Stop, context.Get(_stop)),
        }
            .Where(order => order.Item2 is not null)
            .ToList();
        var arguments = _nodes.ListArguments(context);
        if (ServiceWords.Read(arguments, []) is { Action: { } action } words)
        {
            orders.Add((action, words.Service));
        }

        if (orders.Count > 1)
        {
            throw TextFiles.Bad("service", "more than one action", "one of --restart, --start and --stop");
        }

        if (orders is not [var (command, service)])
        {
            await using var opened = await _nodes.OpenAsync(context, _talosconfig, cancellationToken, mayShowConfigs: false);
            return await ListAsync(
                context,
                opened.Fleet,
                opened.Nodes,
                ServiceWords.Read(arguments, opened.Nodes).Service,
                cancellationToken
            );
        }

        _talosconfig.ThrowIfGiven(context, "changing a service requires a spec, because the change is recorded in the cluster's journal");
        await using var session = await ClusterSession.OpenAsync(context, cancellationToken);
        if (ServiceWords.Read(arguments, session.Spec.Nodes).Service is { } named && named != service)
        {
            throw TextFiles.Bad("service", $"both {named} and {service} are named", "one service");
        }

        return await OrderAsync(context, session, _nodes.Select(context, session, mustName: true), command, service!, cancellationToken);
    }

    private static async Task<int> OrderAsync(
        CommandContext context,
        ClusterSession session,
        IReadOnlyList<NodeSpec> nodes,
        Command command,
        string service,
        CancellationToken cancellationToken
    )
    {
        // No approval is needed, because the operator has explicitly named the nodes and the service.
        var operations = session.Operations(context) with { Approver = new YesApprover() };
        var done = (await ServiceOrder.RunAsync(operations, nodes, command, service, cancellationToken)).ToList();
        context.Output.Write("ServiceAnswers", new Answers(done), console =>
            done.ForEach(answer => console.Line($"{answer.Node}: {answer.Text ?? $"failed: {answer.Problem}"}"))
        );
        return done.Exists(answer => answer.Problem is not null) ? ExitCodes.Failure : ExitCodes.Ok;
    }

    private static async Task<int> ListAsync(
        CommandContext context,
        Core.Ports.ITalosFleet fleet,
        IReadOnlyList<NodeSpec> nodes,
        string? only,
        CancellationToken cancellationToken
    )
    {
        var prompt = fleet is TalosFleet real ? await real.SurveyServicesAsync(nodes, cancellationToken) : null;
        var answers = await InParallel.SelectAsync(nodes, AskAsync, cancellationToken);
        if (only is not null && answers.All(answer => answer is { Problem: null, Services: [] }))
        {
            throw TextFiles.Bad(
                "service",
                $"none of these nodes has the service '{only}'",
                null,
                "leave out its name to list all services"
            );
        }

        context.Output.Write("Services", new ServiceList(answers), console => Write(console, answers));
        foreach (var silent in answers.Where(answer => answer.Problem is not null))
        {
            context.Output.Warn($"{silent.Node}: {silent.Problem}");
        }

        return answers.Any(answer => answer.Problem is not null) ? ExitCodes.Unreachable : ExitCodes.Ok;

        async Task<NodeServices> AskAsync(NodeSpec node, CancellationToken token)
        {
            try
            {
                var services = prompt?.GetValueOrDefault(node.Name) ?? await fleet.Node(node).ServicesAsync(token);
                return new NodeServices(node.Name, [.. services.Where(service => only is null || service.Id == only)], null);
            }
            catch (SlipwayException error)
            {
                return new NodeServices(node.Name, [], error.Message);
            }
        }
    }

    private static void Write(IAnsiConsole console, IReadOnlyList<NodeServices> nodes) =>
        console.Table(
            nodes.SelectMany(node => node.Services.OrderBy(IsWell), (node, service) => (node.Node, Service: service)),
            new("NODE", row => row.Node),
            new("SERVICE", row => row.Service.Id, row => Tint(row.Service)),
            new("STATE", row => row.Service.State, row => Tint(row.Service)),
            new("HEALTH", row => DescribeHealth(row.Service), row => Tint(row.Service)),
            new("MESSAGE", row => row.Service.Message.ReplaceLineEndings(" "))
        );

    private static string? DescribeHealth(ServiceObservation service) =>
        service.Healthy switch
        {
            true => "ok",
            false => "failing",
            null => null,
        };

    private static Color Tint(ServiceObservation service) => IsWell(service) ? Color.Default : Color.Yellow;

    private static bool IsWell(ServiceObservation service) =>
        service.Healthy != false && service.State is "Running" or "Finished" or "Skipped";

    private static Option<string?> Named(string name, string description) => new(name) { Description = description, HelpName = "service" };

    internal sealed record Answers(IReadOnlyList<ServiceAnswer> Nodes);

    internal sealed record ServiceList(IReadOnlyList<NodeServices> Nodes);

    internal sealed record NodeServices(string Node, IReadOnlyList<ServiceObservation> Services, string? Problem);
}
