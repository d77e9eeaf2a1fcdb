using System.CommandLine;
using System.Net;
using System.Net.Sockets;
using Slipway.Cli.Composition;
using Slipway.Cli.Input;
using Slipway.Cli.Serving;
using Slipway.Core.Daemon.Effects;
using Slipway.Core.Failures;
using Slipway.Core.Files;
using Slipway.Core.Journal;

namespace Slipway.Cli.Commands.Clusters;

internal sealed class ServeCommand : SlipwayCommand
{
    private readonly Option<string> _listen = new("--listen")
    {
        Description = "address and port for the status page, /healthz, /readyz and /metrics",
        HelpName = "127.0.0.1:9469",
        DefaultValueFactory = _ => "127.0.0.1:9469",
    };

    private readonly Option<bool> _publicPage = new("--public-page")
    {
        Description = "serve the status page, which has no login, to everyone who can reach --listen instead of only to localhost",
    };

    private readonly Option<TimeSpan?> _interval = DurationOption.Named(
        "--interval",
        "time between periodic checks; a change in the cluster triggers a check earlier (default 10m)",
        TimeSpan.FromSeconds(1),
        TimeSpan.FromDays(1)
    );

    private readonly Option<TimeSpan?> _lease = DurationOption.Named(
        "--lease",
        "time after which another daemon takes over from an unresponsive leader (default 60s)",
        TimeSpan.FromSeconds(3),
        TimeSpan.FromMinutes(10)
    );

    private readonly Option<string[]> _runsOn = new("--runs-on")
    {
        Description = "name and addresses of the node that hosts this daemon; this daemon never reboots that node, but another daemon can",
        HelpName = "name,address",
    };

    private readonly Option<string?> _serviceAccounts = new("--service-accounts")
    {
        Description =
            "directory with the pod's Talos and Kubernetes service accounts; the daemon uses them instead of the cluster's keys, and only "
            + "observes",
        HelpName = "/var/run/secrets",
    };

    private readonly FailoverOptions _failover = new();

    private readonly CheckOptions _check = new();

    public ServeCommand()
        : base(
            "serve",
            "Run the daemon, which reports drift and serves a status page and metrics. It also repairs drift if the repair policy "
                + "(daemon.policy) allows that"
        )
    {
        _listen.Validators.Add(result =>
        {
            if (ParseListen(result.GetValueOrDefault<string>() ?? "") is null)
            {
                result.AddError(
                    $"--listen: '{result.Tokens[^1].Value}' is not an address with a port, for example 127.0.0.1:9469 or [::]:9469"
                );
            }
        });
        AddOptions(_listen, _publicPage);
        AddOptions([_interval, _lease, _runsOn, _serviceAccounts, .. _failover.Fence.All, _failover.WebhookFile, .. _check.Program.All]);
        Subcommands.Add(new ServeManifestCommand());
    }

    public override IReadOnlyList<Example> Examples { get; } =
    [
        new("slipway serve -f cluster.yaml", "log drift, and serve the status page and Prometheus metrics on 127.0.0.1:9469"),
        new("slipway serve -f cluster.yaml --listen 0.0.0.0:9469", "let a Prometheus on another machine scrape the metrics"),
    ];

    public override async Task<int> ExecuteAsync(CommandContext context, CancellationToken cancellationToken)
    {
        var accounts = context.Get(_serviceAccounts) is { } folder ? context.FullPath(folder) : null;
        var sessions = new DaemonSessions(context, accounts) { Check = _check.Read(context) };
        var state = await CheckSpecAsync(context, sessions, cancellationToken);
        var settings = new DaemonSettings
        {
            Fence = _failover.ReadFence(context),
            WebhookUrl = await _failover.ReadWebhookAsync(context, cancellationToken),
            Listen = ParseListen(context.Get(_listen)!)!,
            HasPublicPage = context.Get(_publicPage),
            Interval = context.Get(_interval) ?? TimeSpan.FromMinutes(10),
        };
        ThrowIfTaken(settings.Listen);
        var runsOn = AddressLists.Split(_runsOn.Name, context.Get(_runsOn) ?? []);
        using var name = new DaemonName(sessions.HasKeys ? state : null);
        using var leadership = new Leadership(name, [.. runsOn], context.Get(_lease) ?? TimeSpan.FromMinutes(1), context.Environment.Time);
        await new DaemonHost(context, sessions, leadership, settings).RunAsync(cancellationToken);
        return ExitCodes.Ok;
    }

    /// <summary>Loads the spec at startup, so that its errors are reported as by other commands.</summary>
    /// <returns>The cluster's state folder.</returns>
    private static async Task<StateFolder> CheckSpecAsync(
        CommandContext context,
        DaemonSessions sessions,
        CancellationToken cancellationToken
    )
    {
        if (context.Settings.File == TextFiles.StandardInput)
        {
            throw TextFiles.Bad("-f", "cannot be standard input: the spec is read again when it changes", "a file", null);
        }

        var input = await SpecInput.ReadAsync(context, cancellationToken);
        await using var session = sessions.Load(input, mayQuote: context.Environment.ErrorIsTerminal);
        context.Output.Redactor.Register(session.Secrets);
        ThrowIfGoneOnceRead(context.Settings.File ?? "", "-f");
        ThrowIfGoneOnceRead(session.Spec.SecretsFile, "secrets");
        return session.Folder;
    }

    private static IPEndPoint? ParseListen(string text)
    {
        var address = text.Split(':') is ["localhost", var port] ? $"127.0.0.1:{port}" : text;
        return IPEndPoint.TryParse(address, out var listen) && listen.Port != 0 ? listen : null;
    }

    /// <summary>Rejects a shell pipe, which can be read only once. The daemon rereads all files whenever one of them changes.</summary>
    private static void ThrowIfGoneOnceRead(string path, string option)
    {
        if (RegularFile.IsInherited(path))
        {
            throw TextFiles.Bad(option, $"cannot be {path}: the file is read again when the spec changes", "a file", null);
        }
    }

    /// <summary>Throws if the address cannot be bound. Checked in advance, because the web server would log a stack trace.</summary>
    private static void ThrowIfTaken(IPEndPoint listen)
    {
        try
        {
            using var probe = new TcpListener(listen);
            probe.Start();
        }
        catch (SocketException error)
        {
            throw new SlipwayException(FailureReason.BadInput, $"could not listen on {listen}: {error.Message}", error)
            {
                Hint = "choose another address or port with --listen",
            };
        }
    }
}
