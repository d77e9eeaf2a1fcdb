using System.ComponentModel;
using System.Text.RegularExpressions;
using CliWrap;
using Slipway.Core.Evidence;
using Slipway.Core.Evidence.Answers;
using Slipway.Kubernetes;

namespace Slipway.Cli.Installers;

/// <summary>Runs the Cilium CLI's connectivity tests.</summary>
internal static partial class CiliumCli
{
    private const string Command = "cilium connectivity test";

    private const string Install = "install the newest release of github.com/cilium/cilium-cli";

    /// <summary>The label for the test namespaces. Talos forbids privileged pods outside kube-system by default.</summary>
    private const string Privileged = "pod-security.kubernetes.io/enforce=privileged";

    /// <summary>
    /// Skips two tests that check the agents' entire history and fail on any earlier restart, warning or drop. A filter that starts with
    /// '!' excludes the matching tests, and all others still run.
    /// </summary>
    private static readonly string[] s_withoutHistory = ["--test", "!check-log-errors", "--test", "!no-unexpected-packet-drops"];

    /// <summary>Selects only the tests without policies. The others expect drops, which do not happen in audit mode.</summary>
    private static readonly string[] s_withoutPolicies = ["--test", "no-policies"];

    /// <summary>Runs 'cilium connectivity test', which takes several minutes.</summary>
    /// <param name="line">Called for each line that the program prints.</param>
    public static async Task<Answer<SuiteResult>> TestConnectivityAsync(
        string kubeconfig,
        bool isAudit,
        Func<string, string?> environment,
        Action<string> line,
        CancellationToken cancellationToken
    )
    {
        if (ToolLocator.Find("cilium", "SLIPWAY_CILIUM", environment, AppContext.BaseDirectory) is not { } program)
        {
            return new Answer<SuiteResult>(Command, null, $"the program cilium is not on the PATH: {Install}, or set SLIPWAY_CILIUM");
        }

        if (!File.Exists(kubeconfig))
        {
            return new Answer<SuiteResult>(Command, null, $"{kubeconfig} is missing: 'slipway up' writes it");
        }

        using var stop = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        var filter = isAudit ? [.. s_withoutHistory, .. s_withoutPolicies] : s_withoutHistory;
        string? report = null;
        var output = new ProgramOutput(
            text =>
            {
                if (Report().Match(text) is { Success: true } match)
                {
                    report = match.Value;
                }

                line(text);
            },
            stop.Cancel
        );
        var errors = new ProgramOutput(line, stop.Cancel);
        try
        {
            var result = await CliWrap
                .Cli.Wrap(program)
                .WithArguments(["connectivity", "test", "--kubeconfig", kubeconfig, "--namespace-labels", Privileged, .. filter])
                .WithStandardOutputPipe(output.Pipe)
                .WithStandardErrorPipe(errors.Pipe)
                .WithValidation(CommandResultValidation.None)
                // Cancel with SIGINT, so that the CLI can stop the running test.
                .ExecuteAsync(CancellationToken.None, stop.Token);
            return Interpret(result.ExitCode, report, errors.Last is "" ? output.Last : errors.Last);
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            return new Answer<SuiteResult>(Command, null, "it printed too much output and was stopped: run it manually");
        }
        catch (Win32Exception error)
        {
            return new Answer<SuiteResult>(Command, null, $"{program} does not start: {error.Message}");
        }
    }

    private static Answer<SuiteResult> Interpret(int exitCode, string? report, string last)
    {
        var isSuccess = report?.StartsWith("All ", StringComparison.Ordinal) == true;
        return (exitCode, report) switch
        {
            (0, null) => new(Command, null, $"it exited without reporting a test that ran: {Install}"),
            (0, _) => new(Command, new(isSuccess, report)),
            (_, not null) when !isSuccess => new(Command, new(false, report)),
            // An old release lacks these flags, and the agent's binary, also named cilium, lacks this command.
            _ when UsageError().IsMatch(last) => new(Command, null, $"{last}: {Install}"),
            // Treat a missing report as a failure, because the CLI also exits without one if its pods cannot reach DNS or Services.
            _ => new(Command, new(false, last is "" ? "it printed nothing" : last)),
        };
    }

    /// <summary>
    /// Matches the summary line with the test counts. After a failure, more lines follow it (cilium-cli: connectivity/check/context.go).
    /// </summary>
    [GeneratedRegex(@"All [1-9]\d* tests \(\d+ actions\) successful[^.]*|\d+/\d+ tests failed[^:]*")]
    private static partial Regex Report();

    [GeneratedRegex("unknown (flag|command)")]
    private static partial Regex UsageError();
}
