namespace Slipway.Core.Validators;

/// <summary>The directories that 'validator empty' clears, read from the arguments in the validator's StatefulSet.</summary>
/// <param name="Emptied">The directories to clear, with the ledger first.</param>
/// <param name="Kept">Paths inside those directories that other arguments refer to, such as a key or a plugin's config.</param>
internal sealed record DataFolders(IReadOnlyList<string> Emptied, IReadOnlyList<string> Kept)
{
    public const string ScriptName = "slipway-empty";

    private static readonly string[] s_options =
    [
        "--ledger",
        "--accounts",
        "--account-shrink-path",
        "--accounts-index-path",
        "--snapshots",
        "--full-snapshot-archive-path",
        "--incremental-snapshot-archive-path",
    ];

    /// <returns>Null if a directory might not be on a data disk, or if a path inside it depends on a variable.</returns>
    public static DataFolders? Find(StatefulSetView set)
    {
        var pod = set.Template.Spec;
        var paths = (
            from option in PodJson.ReadOptions(pod)
            from value in option.Values
            from path in option.Name == "--accounts" ? value.Split(',') : [value]
            // An emptyDir needs no clearing, because it is deleted with the pod.
            where PodJson.FindVolume(pod, Normalize(path)).Field("emptyDir") is null
            select (option.Name, Path: Normalize(path))
        ).ToLookup(one => one.Name, one => one.Path);
        List<string> emptied = [.. s_options.SelectMany(name => paths[name]).Distinct()];
        List<string> kept = [.. paths.SelectMany(same => same).Except(emptied).Where(path => emptied.Exists(one => LiesIn(path, one)))];
        return paths.Contains("--ledger") && emptied.Concat(kept).All(IsCertain) ? new(emptied, kept) : null;
    }

    /// <param name="recordKey">See <see cref="HolderScripts.KeyOf"/>.</param>
    public IReadOnlyList<string> CreateCommand(string recordKey) =>
        ["bash", "-c", ScriptFiles.Read("empty.sh"), ScriptName, recordKey, .. Emptied, "--", .. Kept];

    private static string Normalize(string path) =>
        string.Join('/', path.Split('/').Where((part, at) => at == 0 || part is not ("" or ".")));

    private static bool LiesIn(string path, string folder) => path.StartsWith($"{folder}/", StringComparison.Ordinal);

    private static bool IsCertain(string path) =>
        LiesIn(path, ValidatorVolumes.Folder) && !path.Contains('$', StringComparison.Ordinal) && !path.Split('/').Contains("..");
}
