using System.CommandLine;
using System.ComponentModel;
using System.Globalization;
using System.Text;
using CliWrap;
using Slipway.Cli.Composition;
using Slipway.Core.Failures;
using Slipway.Core.Files;
using Slipway.Core.Ports;
using Slipway.Core.Timing;
using Slipway.Kubernetes;

namespace Slipway.Cli.Commands.Network;

/// <summary>Forwards the Hubble UI to localhost only, because it has no authentication.</summary>
internal sealed class HubbleUiCommand : SlipwayCommand
{
    private const string KubectlVariable = "SLIPWAY_KUBECTL";

    private static readonly TimeSpan s_pause = TimeSpan.FromSeconds(2);

    private readonly Option<int> _port = new("--port")
    {
        Description = "local port to listen on",
        DefaultValueFactory = _ => 12000,
        HelpName = "number",
    };

    public HubbleUiCommand()
        : base("ui", "Forward the Hubble UI to 127.0.0.1 until Ctrl-C. Requires kubectl") => Options.Add(_port.UpTo(65535));

    public override IReadOnlyList<Example> Examples { get; } =
    [
        new("slipway hubble ui", "start forwarding, then open http://127.0.0.1:12000 in a browser"),
        new("ssh -L 12000:127.0.0.1:12000 HOST slipway hubble ui", "forward through SSH if slipway runs on another machine"),
    ];

    public override async Task<int> ExecuteAsync(CommandContext context, CancellationToken cancellationToken)
    {
        var kubectl = ToolLocator.Find("kubectl", KubectlVariable, context.Environment.Variable, AppContext.BaseDirectory)
            ?? throw new SlipwayException(FailureReason.NotFound, "kubectl not found")
            {
                Hint = $"install kubectl, or set {KubectlVariable} to its path",
            };
        await using var session = await ClusterSession.OpenAsync(context, cancellationToken);
        using (var cluster = session.Clusters.Connect(session.Desired.Kubernetes))
        {
            var pods = await cluster.FindPodsAsync("kube-system", "k8s-app=hubble-ui", cancellationToken);
            ThrowIfNoneIsReady(pods);
        }

        const string name = "kubeconfig-ui";
        TemporarySecretFile.DeleteAbandoned(session.Folder.Path, name);
        using var kubeconfig = TemporarySecretFile.Create(session.Folder.Path, name, session.Desired.Kubernetes.ToKubeconfig());
        var port = context.Get(_port).ToString(CultureInfo.InvariantCulture);
        var command = CliWrap
            .Cli.Wrap(kubectl)
            .WithArguments([
                .. (string[])["--kubeconfig", kubeconfig.Path, "--namespace", "kube-system", "port-forward"],
                .. (string[])["--address", "127.0.0.1", "service/hubble-ui", $"{port}:80"],
            ])
            .WithValidation(CommandResultValidation.None);
        var announcement = new UrlAnnouncement(context, port);
        var outage = new ForwardingOutage(session.Time);
        while (true)
        {
            var attempt = await ForwardAsync(command, announcement, session.Time, cancellationToken);
            if (!announcement.IsPrinted)
            {
                throw ExplainFailedForward(attempt.ExitCode, attempt.Errors);
            }

            if (outage.RecordExit(attempt.ForwardingSince))
            {
                context.Output.Warn($"kubectl port-forward keeps failing; retrying until Ctrl-C: {attempt.Errors.Trim()}");
            }

            // kubectl exits when its connection closes: the API server has restarted, or a request to a replaced pod has failed.
            await Task.Delay(s_pause, session.Time, cancellationToken);
        }
    }

    /// <summary>Runs kubectl until it exits.</summary>
    private static async Task<Attempt> ForwardAsync(
        CliWrap.Command command,
        UrlAnnouncement announcement,
        TimeProvider time,
        CancellationToken cancellationToken
    )
    {
        Moment? forwardingSince = null;
        var errors = new StringBuilder();
        var piped = command
            .WithStandardOutputPipe(PipeTarget.ToDelegate(line => ReadLine(line)))
            .WithStandardErrorPipe(PipeTarget.ToStringBuilder(errors));
        var exitCode = await RunAsync(piped, cancellationToken);
        return new Attempt(forwardingSince, exitCode, errors.ToString());

        void ReadLine(string line)
        {
            if (line.StartsWith("Forwarding from", StringComparison.Ordinal))
            {
                forwardingSince ??= new Moment(time);
                announcement.PrintOnce();
            }
        }
    }

    private static void ThrowIfNoneIsReady(IReadOnlyList<ClusterPod> pods)
    {
        if (pods.Count == 0)
        {
            throw new SlipwayException(FailureReason.NotFound, "Hubble's UI is not installed")
            {
                Hint = "remove hubble.ui.enabled: false from cilium.values, then run 'slipway up'",
            };
        }

        if (!pods.Any(pod => pod.Ready))
        {
            throw new SlipwayException(FailureReason.NotFound, $"Hubble's UI is not ready: pod {pods[0]}")
            {
                Found = pods[0].Problem,
                Hint = $"kubectl -n kube-system describe pod {pods[0].Name}",
            };
        }
    }

    private static SlipwayException ExplainFailedForward(int exitCode, string errors)
    {
        if (SimulationWatch.IsSimulated)
        {
            return new SlipwayException(FailureReason.NotSupported, "a simulated cluster has no Hubble UI to open")
            {
                Hint = "'slipway flows' shows its simulated flows",
            };
        }

        return new SlipwayException(FailureReason.Kubernetes, $"kubectl port-forward failed with exit code {exitCode}")
        {
            Found = errors.Trim(),
            Hint = errors.Contains("already in use", StringComparison.Ordinal)
                ? "choose another port with --port"
                : "'kubectl -n kube-system get service,pod -l k8s-app=hubble-ui' shows what is missing",
        };
    }

    private static async Task<int> RunAsync(CliWrap.Command command, CancellationToken cancellationToken)
    {
        try
        {
            return (await command.ExecuteAsync(cancellationToken)).ExitCode;
        }
        catch (OperationCanceledException)
        {
            // Rethrow with the caller's token, because CliWrap's exception carries its own token.
            throw new OperationCanceledException(cancellationToken);
        }
        catch (Win32Exception error)
        {
            throw new SlipwayException(FailureReason.NotFound, $"could not start {command.TargetFilePath}: {error.Message}", error);
        }
    }

    private sealed record Attempt(Moment? ForwardingSince, int ExitCode, string Errors);

    /// <summary>Prints the URL once, when kubectl first reports that it forwards the port.</summary>
    private sealed class UrlAnnouncement(CommandContext context, string port)
    {
        public bool IsPrinted { get; private set; }

        public void PrintOnce()
        {
            if (!IsPrinted)
            {
                IsPrinted = true;
                context.Output.Text($"http://127.0.0.1:{port}");
                context.Output.Note($"press Ctrl-C to stop");
            }
        }
    }
}
