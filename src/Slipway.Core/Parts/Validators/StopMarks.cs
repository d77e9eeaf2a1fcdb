using System.Text.Json.Nodes;
using Slipway.Core.Policies;

namespace Slipway.Core.Validators;

/// <summary>These are the values of <see cref="DeployedValidator.StopMark"/>. They tell the state of a stopped validator's disks.</summary>
internal static class StopMarks
{
    public const string Stopped = "stopped";

    /// <summary>'validator empty' was not seen to end, so half a ledger may be left.</summary>
    public const string Emptying = "emptying";

    public const string Emptied = "emptied";

    public const string Reason = "it was stopped on purpose";

    public static string StartHint(string node) => $"run 'slipway validator start {node}'";

    /// <returns>Null unless the validator is stopped on purpose.</returns>
    public static string? Read(Manifest set) =>
        DeployedValidator.IsStoppedOnPurpose(set) ? set.Content.FieldText("metadata", "annotations", DeployedValidator.StopMark) : null;

    /// <summary>Creates the patch that scales a StatefulSet and marks it in one write.</summary>
    /// <param name="mark">Null starts the validator.</param>
    public static JsonObject CreatePatch(string? mark) =>
        new()
        {
            ["metadata"] = new JsonObject { ["annotations"] = new JsonObject { [DeployedValidator.StopMark] = mark } },
            ["spec"] = new JsonObject { ["replicas"] = mark is null ? 1 : 0 },
        };

    /// <summary>Makes a wanted StatefulSet leave a stop as it is now. A rollback's copy may be from the time of an earlier stop.</summary>
    public static Manifest Keep(Manifest wanted, Manifest? live)
    {
        if (live is not null && DeployedValidator.IsStoppedOnPurpose(live))
        {
            return Scale(wanted, 0);
        }

        return DeployedValidator.IsStoppedOnPurpose(wanted) ? Scale(wanted, 1) : wanted;
    }

    public static Manifest Scale(Manifest set, int replicas)
    {
        var copy = set.Content.DeepClone().AsObject();
        copy["spec"]!["replicas"] = replicas;
        return new(set.Id, copy);
    }
}
