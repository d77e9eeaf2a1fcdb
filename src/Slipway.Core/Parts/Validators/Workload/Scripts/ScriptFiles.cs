namespace Slipway.Core.Validators;

/// <summary>Reads the shell scripts of this folder, which are part of the assembly.</summary>
internal static class ScriptFiles
{
    /// <summary>
    /// Returns a script as one argument for <c>sh -c</c>. The image has none of these files, so a line <c>. NAME.sh</c> is replaced by that
    /// script. Comments on lines of their own and empty lines are left out, because a command for a pod travels in a URL.
    /// </summary>
    public static string Read(string name)
    {
        using var reader = new StreamReader(typeof(ScriptFiles).Assembly.GetManifestResourceStream($"scripts/{name}")!);
        return string.Concat(reader.ReadToEnd().ReplaceLineEndings("\n").Split('\n').Select(Expand));
    }

    private static string Expand(string line) =>
        line.TrimStart() switch
        {
            "" or ['#', ..] => "",
            ['.', ' ', .. var name] => Read(name),
            _ => $"{line}\n",
        };
}
