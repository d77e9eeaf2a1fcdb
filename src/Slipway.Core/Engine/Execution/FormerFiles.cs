using System.ComponentModel;
using System.Text.Json;
using System.Text.Json.Nodes;
using Slipway.Core.Files;
using Slipway.Core.Journal;

namespace Slipway.Core.Rollbacks.Effects;

/// <summary>
/// The files in a run's directory that hold the previous state for 'slipway rollback'. The machine configs among them contain keys, so
/// these files are deleted sooner than the rest of the run (<see cref="OldRuns"/>).
/// </summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class FormerFiles
{
    internal const string Configs = "configs";
    private const string Talos = "talos";
    private const string Machines = "machines";
    private const string Boots = "boots";
    internal const string Release = "release.json";
    private const string Policies = "policies.json";
    internal const string Validators = "validators.json";

    /// <summary>The file in a rollback's directory that names the run it undoes.</summary>
    private const string Undone = "undone-run";

    /// <summary>The file in a run's directory that names the unfinished run it resumed.</summary>
    private const string Continued = "continued-run";

    /// <summary>The file that marks a run which another command undoes.</summary>
    private const string NotOffered = "no-rollback";

    /// <param name="seen">The node before the first change.</param>
    internal static void KeepConfig(EffectRecorder effects, DesiredState desired, NodeObservation seen)
    {
        if (seen is { Mode: NodeMode.Configured, Config: { } config })
        {
            effects.KeepFormer($"{Configs}/{seen.Name}.yaml", SealedConfig.Seal(desired, seen.Name, config));
            effects.KeepFormer($"{Machines}/{seen.Name}", new Sensitive(seen.Uuid ?? ""));
        }
    }

    internal static void KeepTalos(EffectRecorder effects, NodeObservation seen)
    {
        if (seen is { Mode: NodeMode.Configured, Talos: { } talos })
        {
            effects.KeepFormer($"{Talos}/{seen.Name}", new Sensitive(talos.ToString()));
            effects.KeepFormer($"{Boots}/{seen.Name}", new Sensitive(FormerState.DescribeBoot(seen)));
        }
    }

    internal static void KeepRelease(EffectRecorder effects, DesiredState desired, ReleaseObservation? live)
    {
        if (live is { Status: "deployed" })
        {
            var former = new FormerRelease(live.Revision, live.Chart, live.Values);
            var json = JsonSerializer.Serialize(former, StateJson.Default.FormerRelease);
            effects.KeepFormer(Release, SealedConfig.Seal(desired, Release, new(json)));
        }
    }

    internal static void KeepPolicies(EffectRecorder effects, ClusterObservation seen)
    {
        var policies = seen
            .Objects.Concat(seen.OwnedPolicies)
            .Where(policy => policy.Key.IsPolicy)
            .DistinctBy(policy => policy.Key)
            .Select(policy => (JsonNode)FormerPolicy.Create(policy.Key, policy.Value).Content);
        effects.KeepFormer(Policies, new Sensitive(new JsonArray([.. policies]).ToJsonString()));
    }

    internal static void KeepValidators(EffectRecorder effects, DesiredState desired, IEnumerable<Manifest> sets)
    {
        var json = new JsonArray([.. sets.Select(set => (JsonNode)FormerPolicy.Create(set.Id, set.Content).Content)]).ToJsonString();
        effects.KeepFormer(Validators, SealedConfig.Seal(desired, Validators, new(json)));
    }

    /// <param name="runFolder">Folder of the run that is undone.</param>
    /// <param name="interrupted">
    /// The directory of an interrupted rollback that this rollback resumes, or null. Undoing this rollback restores the state before both.
    /// </param>
    internal static void KeepUndone(EffectRecorder effects, string runFolder, string? interrupted)
    {
        effects.Keep(Undone, Path.GetFileName(runFolder));
        if (interrupted is not null)
        {
            Copy(effects, interrupted);
        }
    }

    /// <param name="runFolder">The directory of the resumed run. Undoing either run restores the state before both.</param>
    internal static void KeepContinued(EffectRecorder effects, string runFolder)
    {
        effects.Keep(Continued, Path.GetFileName(runFolder));
        Copy(effects, runFolder);
    }

    internal static void ExcludeFromRollback(EffectRecorder effects) => effects.Keep(NotOffered, "");

    private static void Copy(EffectRecorder effects, string runFolder)
    {
        var folder = Path.Combine(runFolder, FileJournal.FormerFolder);
        foreach (var name in FindFiles(folder))
        {
            effects.KeepFormer(name, new Sensitive(RegularFile.ReadText(Path.Combine(folder, name))));
        }
    }

    /// <summary>Returns the name of the run that this run undid or began to undo; null if this run was not a rollback.</summary>
    internal static string? FindUndone(string runFolder) => ReadName(runFolder, Undone);

    /// <summary>Returns the name of the run that this run resumed, which a rollback undoes too; null if there is none.</summary>
    public static string? FindContinued(string runFolder) => ReadName(runFolder, Continued);

    private static string? ReadName(string runFolder, string file) => ReadIfExists(Path.Combine(runFolder, file))?.Trim();

    private static string? ReadIfExists(string path) => File.Exists(path) ? RegularFile.ReadText(path) : null;

    private static IEnumerable<string> ListVisibleFiles(string folder) =>
        Directory.Exists(folder) ? Directory.EnumerateFiles(folder).Where(file => Path.GetFileName(file)[0] != '.') : [];

    private static IEnumerable<string> FindFiles(string folder)
    {
        var clusterFiles = new[] { Release, Policies, Validators }.Where(name => File.Exists(Path.Combine(folder, name)));
        var nodeFiles = new[] { Configs, Talos, Machines, Boots }.SelectMany(name => ListVisibleFiles(Path.Combine(folder, name)));
        return clusterFiles.Concat(nodeFiles.Select(path => Path.GetRelativePath(folder, path)));
    }

    /// <summary>Reads the previous state without decrypting it, which is enough to tell what the run changed.</summary>
    /// <exception cref="SlipwayException">LocalState: a file cannot be read.</exception>
    public static FormerState Read(string runFolder) => Read(runFolder, open: (_, text) => new(text));

    /// <summary>Reads the previous state, and decrypts it with the cluster's key.</summary>
    /// <inheritdoc cref="Read(string)"/>
    internal static FormerState Decrypt(string runFolder, DesiredState desired) =>
        Read(runFolder, open: (name, text) => SealedConfig.Open(desired, name, new(text)));

    private static FormerState Read(string runFolder, Func<string, string, Sensitive> open)
    {
        var folder = Path.Combine(runFolder, FileJournal.FormerFolder);
        List<string> unopened = [];
        try
        {
            return new FormerState
            {
                Configs = In(Configs).ToDictionary(path => Path.GetFileNameWithoutExtension(path), ReadConfig),
                Talos = In(Talos).ToDictionary(path => Path.GetFileName(path), path => ReleaseVersion.Parse(Text(path).Trim())),
                Machines = In(Machines).ToDictionary(path => Path.GetFileName(path), Text),
                Boots = In(Boots).ToDictionary(path => Path.GetFileName(path), Text),
                Release = Find(Release) is { } release ? JsonSerializer.Deserialize(release, StateJson.Default.FormerRelease) : null,
                Policies = Objects(Policies),
                Validators = Objects(Validators),
                Unopened = unopened,
            };
        }
        catch (Exception error)
            when (error
                    is IOException
                        or UnauthorizedAccessException
                        or JsonException
                        or InvalidOperationException
                        or FormatException
                        or NullReferenceException
            )
        {
            throw new SlipwayException(FailureReason.LocalState, $"{folder} cannot be read: {error.Message}", error)
            {
                Hint = "choose another run: 'slipway rollback --list'",
            };
        }

        IEnumerable<string> In(string name) => ListVisibleFiles(Path.Combine(folder, name));

        Sensitive ReadConfig(string path) => open(Path.GetFileNameWithoutExtension(path), Text(path));

        string? Find(string name)
        {
            var text = ReadIfExists(Path.Combine(folder, name)) is { } kept ? open(name, kept).Reveal() : null;
            if (text is null || !SealedConfig.IsSealed(text))
            {
                return text;
            }

            unopened.Add(name);
            return null;
        }

        List<Manifest>? Objects(string name) =>
            Find(name) is { } text ? [.. JsonNode.Parse(text)!.AsArray().Select(item => Manifest.Read(item!.AsObject()))] : null;

        static string Text(string path) => RegularFile.ReadText(path);
    }

    /// <summary>True if a run stored a previous state. The run that created a cluster has none.</summary>
    internal static bool CanUndo(string runFolder) =>
        Directory.Exists(Path.Combine(runFolder, FileJournal.FormerFolder))
        && !File.Exists(Path.Combine(runFolder, NotOffered))
        && !Read(runFolder).IsEmpty
        && !JournalReader.HasEffect(runFolder, PhaseIds.Bootstrap);

    /// <summary>
    /// Copies the previous state from an unfinished run into the run that resumes it. Otherwise the part of an upgrade that the first run
    /// completed could not be rolled back.
    /// </summary>
    internal static void Continue(RunContext run)
    {
        var last = JournalReader.LockedRuns(run.Folder, run.Ports.Time.GetUtcNow()).LastOrDefault(folder => folder != run.Journal.Folder);
        if (last is not null && !JournalReader.Read(last).Succeeded && FindUndone(last) is null && CanUndo(last))
        {
            KeepContinued(run.Effects, last);
        }
    }
}
