using System.Text.Json.Nodes;

namespace Slipway.Core.Validators;

/// <summary>The values of <see cref="Annotation"/>, which describe the state of a stopped validator's disks.</summary>
internal static class StopMarks
{
    /// <summary>'validator stop' puts this annotation on a StatefulSet.</summary>
    public const string Annotation = "slipway.dev/stopped";

    public const string Stopped = "stopped";

    /// <summary>'validator empty' started but was not seen to finish, so a partial ledger may remain.</summary>
    public const string Emptying = "emptying";

    public const string Emptied = "emptied";

    public const string Reason = "it was stopped on purpose";

    public static NextStep StartHint(string node) => NextStep.Run(AdvisedCommand.StartValidator(node));

    /// <summary>Creates the patch that scales a StatefulSet and marks it in one write.</summary>
    /// <param name="mark">The stop mark, or null to start the validator.</param>
    public static JsonObject CreatePatch(string? mark) =>
        new()
        {
            ["metadata"] = new JsonObject { ["annotations"] = new JsonObject { [Annotation] = mark } },
            ["spec"] = new JsonObject { ["replicas"] = mark is null ? 1 : 0 },
        };

    /// <summary>
    /// Adjusts the desired StatefulSet's replicas so that applying it neither undoes a current stop nor restores an earlier stop. A copy
    /// saved for rollback may date from an earlier stop.
    /// </summary>
    public static StatefulSetView Keep(StatefulSetView wanted, StatefulSetView? live)
    {
        if (live is not null && live.IsStoppedOnPurpose)
        {
            return Scale(wanted, 0);
        }

        return wanted.IsStoppedOnPurpose ? Scale(wanted, 1) : wanted;
    }

    public static StatefulSetView Scale(StatefulSetView set, int replicas)
    {
        var copy = set.Manifest.Content.DeepClone().AsObject();
        copy["spec"]!["replicas"] = replicas;
        return new(new(set.Id, copy));
    }
}
