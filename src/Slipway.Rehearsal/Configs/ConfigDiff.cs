namespace Slipway.Rehearsal.Configs;

/// <summary>Renders the response to a dry run as Talos does: a line diff with headers and unmasked secrets.</summary>
internal static class ConfigDiff
{
    public static string Render(string before, string after)
    {
        if (before == after)
        {
            return "Config diff:\n\nNo changes.";
        }

        var old = before.ReplaceLineEndings("\n").Split('\n');
        var @new = after.ReplaceLineEndings("\n").Split('\n');
        // Everything between the common head and tail is shown as removed and added. This is coarser than Talos' diff, but has the same
        // format.
        var head = old.Zip(@new).TakeWhile(pair => pair.First == pair.Second).Count();
        var tail = Math.Min(
            old.Reverse().Zip(@new.Reverse()).TakeWhile(pair => pair.First == pair.Second).Count(),
            Math.Min(old.Length, @new.Length) - head
        );
        return "Config diff:\n\n--- a\n+++ b\n"
            + $"@@ -{head + 1},{old.Length - head - tail} +{head + 1},{@new.Length - head - tail} @@\n"
            + string.Concat(old[head..^tail].Select(line => $"-{line}\n"))
            + string.Concat(@new[head..^tail].Select(line => $"+{line}\n"));
    }
}
