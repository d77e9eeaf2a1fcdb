namespace Slipway.Rehearsal.Configs;

/// <summary>The text that a dry run answers with: a line diff with headers, secrets in clear, as Talos writes it.</summary>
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
        // Common head and tail are cut off; between them all goes and all comes. Coarser than Talos', but of the same form.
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
