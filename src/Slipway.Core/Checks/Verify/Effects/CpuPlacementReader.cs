using Slipway.Core.Evidence.Answers;
using Slipway.Core.Validators;
using Slipway.Core.Validators.Effects;

namespace Slipway.Core.Evidence.Effects;

/// <summary>Reads the CPUs of running validators, in their containers and in kubelet's state file.</summary>
internal sealed class CpuPlacementReader(ICluster kubernetes, ITalosFleet fleet)
{
    private const string Command = $"cat /proc/PID/status in its pod; talosctl read {CpuPlacement.KubeletState}";

    private static readonly TimeSpan s_deadline = TimeSpan.FromSeconds(20);

    /// <returns>The <see cref="NodeAnswers.ValidatorCpus"/> of each node, by its name.</returns>
    public async Task<Dictionary<string, Answer<CpuPlacement>?>> ReadAsync(
        IReadOnlyList<NodeSpec> nodes,
        CancellationToken cancellationToken
    )
    {
        var sets = new Lazy<Task<IReadOnlyList<StatefulSetView>>>(() => kubernetes.ValidatorsAsync(cancellationToken));
        var answers = await InParallel.SelectAsync(
            nodes,
            async (node, token) => (node.Name, node.Layout?.Cpus is null ? null : await ReadNodeAsync(node, sets.Value, token)),
            cancellationToken
        );
        return answers.ToDictionary(StringComparer.Ordinal);
    }

    private async Task<Answer<CpuPlacement>?> ReadNodeAsync(
        NodeSpec node,
        Task<IReadOnlyList<StatefulSetView>> sets,
        CancellationToken cancellationToken
    )
    {
        try
        {
            foreach (var set in (await sets).WantedOn(node))
            {
                if (await kubernetes.FindPodAsync(set.PodId, cancellationToken) is { Client.IsRunning: true } pod)
                {
                    return await ReadPodAsync(node, set, pod, cancellationToken);
                }
            }

            return null;
        }
        catch (SlipwayException error)
        {
            return new(Command, null, error.Message);
        }
    }

    private async Task<Answer<CpuPlacement>> ReadPodAsync(
        NodeSpec node,
        StatefulSetView set,
        PodView pod,
        CancellationToken cancellationToken
    )
    {
        var target = $"{set.Id.Namespace}/{set.PodId.Name}";
        string[] command = ["sh", "-c", CpuPlacement.Script];
        var result = await kubernetes.ExecInClientAsync(set, command, s_deadline, cancellationToken);
        if (result.ExitCode != 0)
        {
            return new(Command, null, $"cannot list the processes of {target}: {result.Error.Trim()}");
        }

        if (CpuPlacement.ReadAllowed(result.Output) is not { } allowed)
        {
            return new(Command, null, $"{target} has no process named agave-validator");
        }

        var state = (await fleet.Node(node).ReadFilesAsync([CpuPlacement.KubeletState], cancellationToken))[CpuPlacement.KubeletState];
        return state.Text is { } text && CpuPlacement.ReadExclusive(text, pod) is { } exclusive
            ? new(Command, new(allowed, CpuPlacement.ReadRequested(pod), exclusive))
            : new(Command, null, state.Problem ?? $"{CpuPlacement.KubeletState} is missing or damaged");
    }
}
