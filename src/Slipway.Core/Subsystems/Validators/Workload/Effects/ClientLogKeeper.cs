using System.Globalization;
using Slipway.Core.Reporting;
using Slipway.MachineConfig.Yaml;

namespace Slipway.Core.Validators.Effects;

/// <summary>Saves the end of a client's log in the run's directory before its pod is deleted. Failures are ignored.</summary>
internal sealed class ClientLogKeeper(ICluster kubernetes, EffectRecorder effects, RunLog log, TimeProvider time)
{
    /// <summary>
    /// The number of log lines to save. It is large enough to include a panic, which is followed by a backtrace and by the output of other
    /// threads.
    /// </summary>
    private const int MaxLines = 1000;

    private const int LongestLine = 1000;

    private const int LongestCause = 400;

    /// <summary>The timeout for saving the log. It is short, because a failover waits for it.</summary>
    private static readonly TimeSpan s_timeout = TimeSpan.FromSeconds(1.5);

    public static ClientLogKeeper For(RunContext run) => new(run.Kubernetes, run.Effects, run.Log, run.Clock.Time);

    /// <summary>Saves the log of a failed member, even if its pod's status does not show the failure yet.</summary>
    /// <returns>The cause of the client's last crash; null when the log names none.</returns>
    public async Task<string?> KeepAsync(PairMember member, CancellationToken cancellationToken) =>
        member is { IsOutOfReach: false, Pod: { } pod }
            ? await TryAsync(token => CopyAsync(member.Set, pod, token), cancellationToken)
            : null;

    public Task KeepIfCrashedAsync(string node, CancellationToken cancellationToken) =>
        TryAsync(
            async token =>
                (await kubernetes.ValidatorsAsync(token)).FirstOrDefault(one => one.Node == node) is { } set
                && await kubernetes.FindPodAsync(set.PodId, token) is { Client: { Restarts: > 0 } or { ExitCode: not null } } pod
                && !KubeletHealthRules.IsUnheard(await kubernetes.FindNodeAsync(node, token))
                    ? await CopyAsync(set, pod, token)
                    : null,
            cancellationToken
        );

    private async Task<string?> TryAsync(Func<CancellationToken, Task<string?>> keep, CancellationToken cancellationToken)
    {
        using var timeout = new CancellationTokenSource(s_timeout, time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, cancellationToken);
        try
        {
            return kubernetes is IPodLogs ? await keep(either.Token) : null;
        }
        catch (Exception error) when (error is SlipwayException or OperationCanceledException)
        {
            cancellationToken.ThrowIfCancellationRequested();
            return null;
        }
    }

    private async Task<string?> CopyAsync(StatefulSetView set, PodView pod, CancellationToken cancellationToken)
    {
        var both = await Task.WhenAll(
            ReadAsync(set, isPrevious: true, cancellationToken),
            ReadAsync(set, isPrevious: false, cancellationToken)
        );

        // While the container waits to restart, the kubelet returns the same text as the previous and the current log.
        var logs = both.Where(text => text.Length > 0).Distinct().Select(text => ValidatorSecrets.MaskLog(text, pod)).ToList();
        if (logs.Count == 0)
        {
            return null;
        }

        var found = logs.Select(ExitCauseParser.FindNamedCause).LastOrDefault(named => named is not null);
        var cause = found is null ? null : Excerpt.Clean(found, LongestCause);
        var name = string.Create(CultureInfo.InvariantCulture, $"{set.PodId.Name}-{time.GetUtcNow():HHmmss}.log");
        effects.Keep(name, string.Join("--- the container was restarted ---\n", logs));
        var kept = $"{set.Node}: saved the end of its client's log as {Path.Combine(effects.Folder, name)}";
        log.Notice(cause is null ? kept : $"{kept}; its last crash: {cause}");
        return cause;
    }

    private async Task<string> ReadAsync(StatefulSetView set, bool isPrevious, CancellationToken cancellationToken)
    {
        var reader = new PodLog(kubernetes, new(MaxLines, Follows: false, isPrevious));
        List<string> lines = [];
        try
        {
            await foreach (var line in reader.ReadAsync(set.PodId, ValidatorObjects.Container, cancellationToken).Take(MaxLines))
            {
                lines.Add($"{Excerpt.Clean(line, LongestLine)}\n");
            }
        }
        catch (Exception error) when (error is SlipwayException or OperationCanceledException)
        {
            // A container that never restarted has no previous log, and a part of a log is better than none.
        }

        return string.Concat(lines);
    }
}
