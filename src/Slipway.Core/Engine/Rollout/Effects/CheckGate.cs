using Slipway.Core.Files;
using Slipway.Core.Journal;
using Slipway.Core.Reporting;

namespace Slipway.Core.Rollouts;

/// <summary>Delays a node's reboot until the operator's <see cref="IRolloutCheck"/> passes.</summary>
internal sealed class CheckGate(DesiredState desired, IFacts latest, StateFolder folder, RunLog log, RunClock clock)
{
    private const string FilePrefix = "check-access-";

    public static CheckGate For(RunContext run) => new(run.Wanted, run.Facts, run.Folder, run.Log, run.Clock);

    /// <exception cref="SlipwayException">TimedOut: the check did not pass in time.</exception>
    public async Task AwaitAsync(NodeSpec node, CancellationToken cancellationToken)
    {
        TemporarySecretFile.DeleteAbandoned(folder.Path, FilePrefix);
        if (clock.Options.Check is not { } check)
        {
            return;
        }

        // Skip the check while the CNI is being replaced. It may need the pod network, which recovers only after these reboots.
        if (latest.Cluster.Nodes?.Any(other => other is { Ready: true, HasOldNetwork: true }) == true)
        {
            log.Report(node, "skipping the check command until the pod network is replaced");
            return;
        }

        // Pass temporary credentials: the state directory may have none yet, and the operator's default files may belong to another
        // cluster.
        using var kubeconfig = TemporarySecretFile.Create(folder.Path, FilePrefix, desired.Kubernetes.ToKubeconfig());
        using var talosconfig = TemporarySecretFile.Create(folder.Path, FilePrefix, desired.Talosconfig);
        var variables = new Dictionary<string, string> { ["KUBECONFIG"] = kubeconfig.Path, ["TALOSCONFIG"] = talosconfig.Path };
        string? reported = null;
        log.Report(node, "running the check command");
        await clock.RetryUntilAsync(check.Timeout, AttemptAsync, failure => CreateError(node, check, failure), cancellationToken);

        async Task<string?> AttemptAsync(CancellationToken token)
        {
            var failure = await check.RunAsync(node, variables, token);
            if (failure is not null && failure != reported)
            {
                reported = failure;
                log.ReportWait(node, "waiting for the check command", check.Timeout, failure);
            }

            return failure;
        }
    }

    private static SlipwayException CreateError(NodeSpec node, IRolloutCheck check, string failure) =>
        new(
            FailureReason.TimedOut,
            $"{node.Name} ({node.Address}): was not taken down, because the check command did not pass within "
                + DurationText.Format(check.Timeout)
        )
        {
            Node = node.Name,
            Expected = "exit code 0",
            Found = failure,
            Step = NextStep.Retry("fix the cause or raise --check-timeout, then run the same command to continue"),
        };
}
