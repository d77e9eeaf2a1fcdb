using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Slipway.Core.Planning;

namespace Slipway.FaultInjection;

/// <summary>An approval covers only the action that was shown.</summary>
internal sealed partial class InvariantChecker
{
    /// <summary>
    /// Compares an action that starts with the plan as the operator read it. It compares the words, so that it also finds a planner that
    /// gives two different actions the same typed intent.
    /// </summary>
    public void JudgeAction(PlannedAction action)
    {
        var onTarget = _actions.Value.Where(shown => (string?)shown!["target"] == action.Target).ToList();

        // What a blank machine needs is known only after its install.
        if (onTarget.Exists(shown => (string?)shown!["cost"] == "install"))
        {
            return;
        }

        var inPhase = onTarget.FindAll(shown => (string?)shown!["phase"] == action.Phase);
        if (!inPhase.Exists(shown => Announces(shown!, action.Summary)))
        {
            var summaries = inPhase.Select(shown => shown!["summary"]);
            story.Fault($"{action.Target}: '{action.Summary}' starts, but the approved plan says '{string.Join("', '", summaries)}'");
        }
    }

    private static bool Announces(JsonNode shown, string summary)
    {
        var (expected, actual) = (ReadClaim($"{shown["summary"]}"), ReadClaim(summary));
        var leavesNodeOpen = shown.ToJsonString().Contains("the other node", StringComparison.Ordinal);
        return leavesNodeOpen ? Workers().Replace(expected, "") == Workers().Replace(actual, "") : expected == actual;
    }

    /// <summary>Returns a summary without its reason and without the number of settings.</summary>
    private static string ReadClaim(string summary) => Details().Replace(summary, "");

    [GeneratedRegex(@"[:,] .*| \d+ settings?")]
    private static partial Regex Details();

    [GeneratedRegex(@"\bw\d+\b")]
    private static partial Regex Workers();
}
