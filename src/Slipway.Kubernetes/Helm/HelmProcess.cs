using System.ComponentModel;
using System.Diagnostics;
using System.Text;
using CliWrap;
using Slipway.Core.Failures;
using Slipway.Core.Files;
using Slipway.MachineConfig;

namespace Slipway.Kubernetes.Helm;

/// <param name="Output">Standard output.</param>
/// <param name="Errors">Standard error, with secrets removed.</param>
internal sealed record HelmResult(int ExitCode, string Output, string Errors);

/// <summary>
/// Runs helm with separate folders: the user's repositories, plugins, logins and HELM_* variables have no effect, and nothing is written to
/// the user's home.
/// </summary>
/// <param name="memory">
/// Maximum memory of helm in bytes. An upgrade of Cilium needs about 150 MiB; an endless response of the API server would fill any memory.
/// </param>
internal sealed class HelmProcess(string program, string workFolder, TimeProvider time, long memory = 1L << 30)
{
    /// <summary>Time after SIGINT for helm to mark its release as failed.</summary>
    private static readonly TimeSpan s_grace = TimeSpan.FromSeconds(15);

    private static readonly TimeSpan s_memoryCheckInterval = TimeSpan.FromMilliseconds(250);

    public Task<HelmResult> RunAsync(
        IReadOnlyList<string> arguments,
        HelmSecrets secrets,
        TimeSpan limit,
        Action<string>? line,
        CancellationToken cancellationToken
    ) => RunAsync(arguments, secrets, limit, line, null, cancellationToken);

    /// <param name="line">Called for each line of stdout and stderr, redacted.</param>
    /// <param name="input">Standard input for helm.</param>
    /// <exception cref="SlipwayException">helm could not be started (Helm) or did not finish in time (TimedOut).</exception>
    public async Task<HelmResult> RunAsync(
        IReadOnlyList<string> arguments,
        HelmSecrets secrets,
        TimeSpan limit,
        Action<string>? line,
        Sensitive? input,
        CancellationToken cancellationToken
    )
    {
        var output = new StringBuilder();
        var errors = new StringBuilder();
        using var forceful = new CancellationTokenSource();
        var watchdog = new Watchdog(forceful, memory);
        var command = Cli.Wrap(program)
            .WithArguments(arguments)
            // After 'sudo -u', the current directory may be inaccessible. helm would also prefer a "cilium" directory there to the
            // repository.
            .WithWorkingDirectory("/")
            .WithValidation(CommandResultValidation.None)
            .WithEnvironmentVariables(Environment())
            .WithStandardInputPipe(PipeSource.FromString(input?.Reveal() ?? ""))
            .WithStandardOutputPipe(Pipe(output).Pipe)
            .WithStandardErrorPipe(Pipe(errors).Pipe);
        using var timeout = new CancellationTokenSource(limit, time);
        using var graceful = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, cancellationToken);
        // SIGINT first: helm then marks the release as failed, and the next run can continue.
        using var escalation = graceful.Token.Register(watchdog.KillAfterGrace);
        try
        {
            var running = command.ExecuteAsync(forceful.Token, graceful.Token);
            // Uses the system clock, because memory fills up in real time, also in a rehearsal.
            await using var watch = TimeProvider.System.CreateTimer(
                _ => watchdog.CheckMemory(running.ProcessId),
                null,
                s_memoryCheckInterval,
                s_memoryCheckInterval
            );
            var result = await running;
            return new HelmResult(result.ExitCode, output.ToString(), secrets.Redact(errors.ToString()).TrimEnd());
        }
        catch (OperationCanceledException) when (watchdog.HasExceededOutput)
        {
            throw new SlipwayException(
                FailureReason.Helm,
                $"helm {arguments[0]} was stopped: its output exceeded {ProgramOutput.Most / 1024 / 1024} MiB"
            )
            {
                Hint = "check the release's Secrets in the cluster for damaged or foreign data",
            };
        }
        catch (OperationCanceledException) when (watchdog.HasExceededMemory)
        {
            throw new SlipwayException(
                FailureReason.Helm,
                $"helm {arguments[0]} was stopped: it used more than {memory / 1024 / 1024} MiB of memory"
            )
            {
                Hint = "check the number of Secrets in the release's namespace",
            };
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            throw new SlipwayException(
                FailureReason.TimedOut,
                $"helm {arguments[0]} timed out after {limit.TotalSeconds:0} s and was stopped"
            )
            {
                Found = secrets.Redact(errors.ToString()).TrimEnd(),
                Hint = "run the same command again; it repairs a pending release first",
            };
        }
        catch (OperationCanceledException)
        {
            // Throw with the caller's token instead of CliWrap's.
            throw new OperationCanceledException(cancellationToken);
        }
        catch (Win32Exception error)
        {
            throw new SlipwayException(FailureReason.Helm, $"could not start {program}: {error.Message}", error)
            {
                Hint = $"set {HelmLocator.Variable} to the path of a working helm",
            };
        }

        ProgramOutput Pipe(StringBuilder all) =>
            new(
                text =>
                {
                    all.AppendLine(text);
                    line?.Invoke(secrets.Redact(text));
                },
                watchdog.KillForOutput
            );
    }

    private static long MemoryOf(int process)
    {
        try
        {
            using var found = Process.GetProcessById(process);
            return found.WorkingSet64;
        }
        catch (Exception error) when (error is ArgumentException or InvalidOperationException or Win32Exception)
        {
            // The process has just exited.
            return 0;
        }
    }

    private Dictionary<string, string?> Environment()
    {
        var variables = System
            .Environment.GetEnvironmentVariables()
            .Keys.OfType<string>()
            .Where(name =>
                name.StartsWith("HELM_", StringComparison.Ordinal)
                || name is "KUBECONFIG" or "XDG_CACHE_HOME" or "XDG_CONFIG_HOME" or "XDG_DATA_HOME"
            )
            .ToDictionary(name => name, string? (_) => null, StringComparer.Ordinal);
        foreach (var kind in (string[])["cache", "config", "data"])
        {
            var folder = Path.Combine(workFolder, "helm", kind);
            PrivateFiles.EnsureFolder(folder);
            variables[$"HELM_{kind.ToUpperInvariant()}_HOME"] = folder;
        }

        variables["HOME"] = Path.Combine(workFolder, "helm");
        variables["HELM_PLUGINS"] = Path.Combine(workFolder, "helm", "plugins");
        variables["NO_COLOR"] = "1";
        return variables;
    }

    /// <summary>Kills helm when it exceeds a limit or ignores SIGINT, and records which limit it exceeded.</summary>
    private sealed class Watchdog(CancellationTokenSource kill, long maxMemory)
    {
        public bool HasExceededOutput { get; private set; }

        public bool HasExceededMemory { get; private set; }

        public void KillForOutput()
        {
            HasExceededOutput = true;
            kill.Cancel();
        }

        public void CheckMemory(int process)
        {
            if (!HasExceededMemory && MemoryOf(process) > maxMemory)
            {
                HasExceededMemory = true;
                kill.Cancel();
            }
        }

        public void KillAfterGrace()
        {
            try
            {
                kill.CancelAfter(s_grace);
            }
            catch (ObjectDisposedException)
            {
                // helm has just exited.
            }
        }
    }
}
