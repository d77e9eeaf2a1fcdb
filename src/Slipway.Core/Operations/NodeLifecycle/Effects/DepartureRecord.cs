using Slipway.Core.Daemon;
using Slipway.Core.Files;
using Slipway.Core.Journal;
using Slipway.Core.Operating;

namespace Slipway.Core.Leaving.Effects;

/// <summary>
/// Records the steps of a 'node remove' or 'node replace' in the run's folder. A repeated command can then finish them even when the old
/// machines are gone from both the spec and the cluster.
/// </summary>
internal static class DepartureRecord
{
    private const string FileName = "removal.txt";

    /// <summary>Returns a copy of the proposal whose run begins by writing its planned steps to the run's folder.</summary>
    public static Proposal AddTo(Proposal proposal, IReadOnlyList<string> names)
    {
        // If the cluster does not exist yet, a removal only edits the spec, so there are no steps to record.
        if (proposal.Desired is not { Steps: { } steps } wanted)
        {
            return proposal;
        }

        var lines = steps.Select(step => $"{step.Phase} {step.Target}").Prepend($"{SpecChecksum.ForAll(wanted)} {JoinNames(names)}");
        return proposal with
        {
            Phases = new(proposal.Phases.All)
            {
                Work = proposal.Phases.Work,
                Begin = effects => effects.Keep(FileName, string.Join('\n', lines)),
            },
        };
    }

    /// <summary>Proposes the recorded steps that are still pending.</summary>
    /// <param name="command">The command name under which the run is recorded for the daemon.</param>
    /// <returns>Null unless the last run removed these nodes, and the spec is as that run left it.</returns>
    public static async Task<Proposal?> ProposeRestAsync(
        RunContext readOnly,
        string command,
        IReadOnlyList<string> names,
        CancellationToken cancellationToken
    )
    {
        if (FindLastRun(readOnly) is not { } folder || ReadSteps(folder, readOnly.Desired, names) is not { } steps)
        {
            return null;
        }

        var wanted = readOnly.Desired.LimitTo(steps);
        var plan = (await ClusterStatus.GatherAsync(readOnly.For(wanted), cancellationToken)).Pending;
        var phases = new RunPhases(UpPhases.Phases) { Work = new(command) { AppliesSpec = true } };
        return AddTo(new Proposal(plan, phases) { Desired = wanted, Unchanged = "Nothing is left to do." }, names);
    }

    /// <summary>Lists the targets of the last run if it replaced this node in the spec, and then failed or was interrupted.</summary>
    public static List<string> ListUnfinishedTargets(RunContext readOnly, string name)
    {
        if (FindLastRun(readOnly) is not { } folder || ReadSteps(folder, readOnly.Desired, [name]) is not { } steps)
        {
            return [];
        }

        return JournalReader.Read(folder).Succeeded ? [] : [.. steps.Select(step => step.Target)];
    }

    private static string? FindLastRun(RunContext readOnly) =>
        JournalReader.FindLastLockedRun(readOnly.Folder, readOnly.Ports.Time.GetUtcNow());

    private static HashSet<(string Phase, string Target)>? ReadSteps(string folder, DesiredState wanted, IReadOnlyList<string> names)
    {
        var path = Path.Combine(folder, FileName);
        if (!File.Exists(path))
        {
            return null;
        }

        var lines = RegularFile.ReadText(path).Split('\n');
        if (
            lines[0].Split(' ', 2) is not [var checksum, var removed]
            || removed != JoinNames(names)
            || !SpecChecksum.Matches(wanted, checksum)
        )
        {
            return null;
        }

        return [.. lines.Skip(1).Select(line => line.Split(' ', 2)).Select(words => (words[0], words[^1]))];
    }

    private static string JoinNames(IReadOnlyList<string> names) => string.Join(' ', names.Order(StringComparer.Ordinal));
}
