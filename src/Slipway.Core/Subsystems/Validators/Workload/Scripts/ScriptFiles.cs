namespace Slipway.Core.Validators;

/// <summary>Reads the shell scripts in this folder, which are embedded in the assembly.</summary>
internal static class ScriptFiles
{
    /// <summary>
    /// Returns a script as one argument for <c>sh -c</c>. Each line <c>. NAME.sh</c> is replaced by that script, because the image does not
    /// contain these files. Comment lines and empty lines are removed, because an exec command is sent in a URL.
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
