using System.Runtime.CompilerServices;

namespace Slipway.Core.Validators.Effects;

/// <summary>Follows a pod's log on one node. After a lost connection or a restart, it resumes after the last line that it read.</summary>
internal sealed class PodLog(ICluster kubernetes, LogQuery query)
{
    private string? _lastTime;

    /// <summary>
    /// Reads the validator's log. Falls back to the init container that blocks its start, or to the work pod that uses its disks.
    /// </summary>
    public async IAsyncEnumerable<string> ReadValidatorAsync(
        StatefulSetView set,
        [EnumeratorCancellation] CancellationToken cancellationToken
    )
    {
        var pod = await kubernetes.FindPodAsync(set.PodId, cancellationToken);
        if (pod is null && !await kubernetes.ExistsAsync(WorkPod.IdOf(set), cancellationToken))
        {
            throw new SlipwayException(
                FailureReason.NotYet,
                "its validator has no pod, and so no log; 'slipway validator status' says why"
            );
        }

        if (pod is { Node: null })
        {
            throw new SlipwayException(
                FailureReason.NotYet,
                "its validator's pod is not scheduled, and so has no log; 'slipway validator status' says why"
            );
        }

        var unfinished = pod?.InitContainers.FirstOrDefault(one => !one.IsReady && pod.Phase == PodPhase.Pending);
        var lines = pod is null
            ? ReadAsync(WorkPod.IdOf(set), WorkPod.Container, cancellationToken)
            : ReadAsync(set.PodId, unfinished?.Name ?? ValidatorObjects.Container, cancellationToken);
        await foreach (var line in lines)
        {
            yield return line;
        }
    }

    public async IAsyncEnumerable<string> ReadAsync(
        ManifestId pod,
        string container,
        [EnumeratorCancellation] CancellationToken cancellationToken
    )
    {
        var known = _lastTime;
        var part = known is null ? query : query with { Tail = null };
        var log = ((IPodLogs)kubernetes).StreamLogAsync(pod, container, part, cancellationToken);
        await using var lines = log.GetAsyncEnumerator(cancellationToken);
        while (await MoveNextAsync(lines, pod, container))
        {
            var line = lines.Current;
            if (line.Split(' ', 2) is not [[>= '0' and <= '9', ..] time, var text])
            {
                // The kubelet writes its own errors into the stream, without a timestamp.
                yield return line;
            }
            else if (string.CompareOrdinal(time, known) > 0)
            {
                if (string.CompareOrdinal(time, _lastTime) > 0)
                {
                    _lastTime = time;
                }

                yield return text;
            }
        }
    }

    /// <summary>Reads the next line, and explains a missing previous log, which the kubelet reports only as a bad request.</summary>
    private static async ValueTask<bool> MoveNextAsync(IAsyncEnumerator<string> lines, ManifestId pod, string container)
    {
        try
        {
            return await lines.MoveNextAsync();
        }
        catch (SlipwayException error) when (error.Message.Contains("previous terminated container", StringComparison.Ordinal))
        {
            throw new SlipwayException(
                error.Reason,
                $"container {container} in pod {pod.Name} has no previous log, which exists only after a restart within the same pod; "
                    + "omit --previous to read the current log",
                error
            );
        }
    }
}
