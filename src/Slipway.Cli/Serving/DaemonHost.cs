using System.Net;
using System.Runtime.InteropServices;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Hosting.Systemd;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Console;
using Prometheus;
using Slipway.Cli.Commands;
using Slipway.Cli.Output;
using Slipway.Core.Daemon.Effects;
using Slipway.MachineConfig;
using static Microsoft.Extensions.DependencyInjection.ActivatorUtilities;

namespace Slipway.Cli.Serving;

/// <summary>The validated options of <c>slipway serve</c>.</summary>
internal sealed record DaemonSettings
{
    public required IPEndPoint Listen { get; init; }

    /// <summary>True if other machines may read the status page.</summary>
    public bool HasPublicPage { get; init; }

    /// <summary>The time between two checks of the cluster.</summary>
    public required TimeSpan Interval { get; init; }

    public FenceCommand? Fence { get; init; }

    public Sensitive? WebhookUrl { get; init; }
}

/// <summary>Wires the daemon's log, services and web pages, and runs them until the daemon is stopped.</summary>
internal sealed class DaemonHost(CommandContext context, DaemonSessions sessions, Leadership leadership, DaemonSettings settings)
{
    private readonly TimeProvider _time = context.Environment.Time;
    private readonly DriftMetrics _metrics = new();
    private readonly CommandPrinter _commands = context.Output.Commands.ForDaemon(
        isInPod: context.Environment.Variable("KUBERNETES_SERVICE_HOST") is not null
    );

    private bool IsReadByPerson => context.Environment.OutIsTerminal && context.Settings.Format == OutputFormat.Table;

    public async Task RunAsync(CancellationToken cancellationToken)
    {
        await using var host = Build();
        var cluster = host.Services.GetRequiredService<WatchedCluster>();
        cluster.Review = host.Services.GetRequiredService<DaemonLeader>().ReviewAsync;
        using var reload = PosixSignalRegistration.Create(PosixSignal.SIGHUP, signal =>
        {
            signal.Cancel = true;
            cluster.Reload();
        });
        MapPages(host);
        if (IsReadByPerson)
        {
            context.Output.Note($"The status page is at http://{settings.Listen.ToString()}/; press Ctrl-C to stop");
        }

        await host.RunAsync(cancellationToken);
    }

    private WebApplication Build()
    {
        // Use the empty builder. The others read and watch appsettings.json in the working directory, which may belong to another
        // application.
        var builder = WebApplication.CreateEmptyBuilder(new WebApplicationOptions());
        builder.WebHost.UseKestrelCore().ConfigureKestrel(kestrel => kestrel.Listen(settings.Listen));
        builder.Services.AddRoutingCore().AddSystemd();
        builder.Services.Configure<HostOptions>(options => options.ShutdownTimeout = TimeSpan.FromSeconds(10));
        builder.Services.AddSingleton(context).AddSingleton(context.Output.Redactor).AddSingleton(_time).AddSingleton(leadership);

        // This must follow AddSystemd, which would otherwise select its own log format.
        AddLog(builder.Logging);

        // Services stop in reverse order, so failovers and repairs stop before the leader releases its Lease.
        AddChecks(builder.Services);
        AddService(builder.Services, provider => CreateInstance<DaemonLeader>(provider));
        AddRepairs(builder.Services);
        AddFailover(builder.Services);
        return builder.Build();
    }

    private void AddLog(ILoggingBuilder logging)
    {
        var forJournal = SystemdHelpers.IsSystemdService() && context.Environment.Variable("JOURNAL_STREAM") is not null;
        ConsoleFormatter lines = IsReadByPerson
            ? new TerminalLogFormatter(context.Environment.Size.Width, context.Settings.Color, _time)
            : new JsonLogFormatter(forJournal);
        logging.Services.AddSingleton<ConsoleFormatter>(new CommandLogFormatter(lines, _commands));
        logging
            .AddConsole(console => console.FormatterName = JsonLogFormatter.FormatName)
            .AddFilter("Microsoft", LogLevel.Warning)
            .AddFilter("Microsoft.Hosting.Lifetime", IsReadByPerson ? LogLevel.Warning : LogLevel.Information);
    }

    private void AddChecks(IServiceCollection services)
    {
        var schedule = new CheckSchedule(settings.Interval, _time);
        Action<string> changed = schedule.ReportChange;
        services.AddSingleton(provider => CreateInstance<WatchKeeper>(provider, changed, _metrics.BrokenWatches));
        services.AddSingleton<SpecWarningLog>();
        AddService(services, provider => CreateInstance<WatchedCluster>(provider, sessions, schedule));
        AddService(services, provider =>
            CreateInstance<DriftWatcher>(provider, provider.GetRequiredService<WatchedCluster>(), schedule, _metrics)
        );
    }

    private void AddRepairs(IServiceCollection services) => AddService(services, provider =>
        {
            var watcher = provider.GetRequiredService<DriftWatcher>();
            return new RepairService(context, leadership, () => watcher.CheckSoon(), _metrics.Repairs, GetLog<RepairService>(provider));
        });

    private void AddFailover(IServiceCollection services)
    {
        if (settings.WebhookUrl is { } url)
        {
            AddService(services, provider => new Webhook(url, _time, GetLog<Webhook>(provider)));
        }

        AddService(services, provider =>
        {
            var cluster = provider.GetRequiredService<WatchedCluster>();
            var watcher = provider.GetRequiredService<DriftWatcher>();
            var repairs = provider.GetRequiredService<RepairService>();
            var webhook = provider.GetService<Webhook>();
            var announcer = new ValidatorEventPublisher(
                webhook,
                _metrics.Failovers,
                context.Output.Redactor,
                _commands,
                GetLog<ValidatorEventPublisher>(provider)
            );
            return new FailoverService(cluster, CreateLoop, hasWebhook: webhook is not null, _time);

            VoteLoop CreateLoop() => new(context, cluster, watcher, repairs, leadership, settings.Fence, announcer);
        });
    }

    private void MapPages(WebApplication host)
    {
        var watcher = host.Services.GetRequiredService<DriftWatcher>();
        host.MapGet("/healthz", () => Results.Text("ok"));
        host.MapGet("/readyz", () =>
            watcher.Problem is { } problem ? Results.Text(problem, statusCode: StatusCodes.Status503ServiceUnavailable) : Results.Text("ok")
        );
        var page = CreateInstance<StatusEndpoint>(host.Services, _commands);
        host.MapGet("/", http => settings.HasPublicPage || IsLocal(http) ? page.AnswerAsync(http) : RefusePageAsync(http));
        host.MapMetrics(registry: _metrics.Registry);
    }

    /// <summary>
    /// True for a request from this machine, which includes SSH tunnels and 'kubectl port-forward'. A DNS name in the request means that a
    /// proxy forwards it, or that a website has pointed its own name at the loopback address.
    /// </summary>
    private static bool IsLocal(HttpContext http)
    {
        var name = http.Request.Host.Host;
        return http.Connection.RemoteIpAddress is { } client
            && IPAddress.IsLoopback(client.IsIPv4MappedToIPv6 ? client.MapToIPv4() : client)
            && (name == "localhost" || IPAddress.TryParse(name, out _));
    }

    private static Task RefusePageAsync(HttpContext http) =>
        Results
            .Text(
                "The status page is served only to localhost. Use an SSH tunnel or 'kubectl port-forward', "
                    + "or start the daemon with --public-page.\n",
                statusCode: StatusCodes.Status403Forbidden
            )
            .ExecuteAsync(http);

    /// <summary>Registers a hosted service that other services can also resolve.</summary>
    private static void AddService<T>(IServiceCollection services, Func<IServiceProvider, T> create)
        where T : class, IHostedService => services.AddSingleton(create).AddHostedService(provider => provider.GetRequiredService<T>());

    private static ILogger<T> GetLog<T>(IServiceProvider provider) => provider.GetRequiredService<ILogger<T>>();
}
