namespace Slipway.Core.Validators;

/// <summary>These are the folders that 'validator empty' empties, as the arguments in a StatefulSet name them.</summary>
/// <param name="Emptied">The ledger's folder comes first.</param>
/// <param name="Kept">The paths in them that other arguments name, such as a key or a plugin's config.</param>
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

    /// <returns>Null when a folder is not certain to lie on a data disk, or a path in one depends on a variable.</returns>
    public static DataFolders? Find(SetView set)
    {
        var pod = set.Template.Spec;
        var paths = (
            from option in PodJson.ReadOptions(pod)
            from value in option.Values
            from path in option.Name == "--accounts" ? value.Split(',') : [value]
            // An emptyDir has gone with the pod.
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
