using System.ComponentModel;
using Slipway.Core.Importing.Tools;
using Slipway.Core.Spec.Drafting;

namespace Slipway.Core.Importing;

/// <summary>A cluster.yaml with its files.</summary>
/// <param name="Text">The cluster.yaml. It contains no secrets.</param>
/// <param name="Files">The patches and lists that the spec refers to, by path relative to the spec. They may contain secrets.</param>
/// <param name="Notes">What the operator must know before the first run, one sentence per note.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record ImportedSpec(string Text, IReadOnlyDictionary<string, Sensitive> Files, IReadOnlyList<string> Notes)
{
    /// <summary>The notes about nodes and settings that the spec lacks; empty when it is complete.</summary>
    public IReadOnlyList<string> LeftOut { get; init; } = [];

    /// <summary>
    /// True if the source lacks a disk or a variable's value, so that the spec is invalid until the operator fills it in.
    /// </summary>
    public bool HasPlaceholders { get; init; }

    /// <summary>The files that must be written encrypted, each with the SOPS file that its values come from.</summary>
    internal IReadOnlyDictionary<string, string> EncryptedSources { get; init; } = new Dictionary<string, string>();

    /// <summary>The texts of the source files that Git does not ignore. A copy of their content is no new secret.</summary>
    internal IReadOnlyList<string> PlainSources { get; init; } = [];

    /// <summary>The draft with the operator's choices; null if the cluster was imported as it is.</summary>
    internal SpecDraft? Draft { get; init; }

    /// <inheritdoc cref="ImportOutput.Templates"/>
    internal IReadOnlyDictionary<string, PatchTemplate> Templates { get; init; } = new Dictionary<string, PatchTemplate>();

    /// <inheritdoc cref="ImportOutput.PatchGroups"/>
    internal IReadOnlyDictionary<string, string> PatchGroups { get; init; } = new Dictionary<string, string>();

    /// <inheritdoc cref="ImportOutput.VariableFiles"/>
    internal IReadOnlyList<PatchSource> VariableFiles { get; init; } = [];

    /// <summary>True if 'up' will replace flannel or kube-proxy, which needs the operator's approval.</summary>
    internal bool ReplacesNetworking { get; init; }

    /// <summary>
    /// True if a placeholder may have caused the error. False for an error at a literal value in cluster.yaml, which would remain after the
    /// placeholders are filled in.
    /// </summary>
    public bool MayBeOfPlaceholder(Diagnostic error)
    {
        var line = error.File == "cluster.yaml" ? Text.Split('\n').ElementAtOrDefault(error.Line - 1) : null;
        // An error about a missing key is reported on the line of another key.
        return HasPlaceholders
            && (
                line is null
                || !line.Contains($"{error.Path.Split('.')[^1]}: ", StringComparison.Ordinal)
                || error.Path.Length == 0
                || line.Contains(Placeholders.Disk, StringComparison.Ordinal)
                || Placeholders.Variables(line).Any()
            );
    }
}

/// <summary>Collects the files and notes that go with an imported spec.</summary>
internal sealed class ImportOutput
{
    private readonly List<string> _notes = [];
    private readonly List<string> _leftOut = [];
    private bool _hasPlaceholders;

    public Dictionary<string, Sensitive> Files { get; } = [];

    /// <inheritdoc cref="ImportedSpec.EncryptedSources"/>
    public Dictionary<string, string> EncryptedSources { get; } = [];

    /// <summary>
    /// The suffix to insert before .yaml, such as .sops, for each patch that will be encrypted. SOPS rules match on the file name.
    /// </summary>
    public IReadOnlyDictionary<string, string> Marks { get; init; } = new Dictionary<string, string>();

    /// <summary>The origin of each patch that is a filled-in template, by the patch's path.</summary>
    public Dictionary<string, PatchTemplate> Templates { get; } = [];

    /// <summary>For each shared patch, by path: the key under 'patches' that lists it.</summary>
    public Dictionary<string, string> PatchGroups { get; } = [];

    /// <summary>The imported tool's variable files in plain text. Later files override earlier files.</summary>
    public List<PatchSource> VariableFiles { get; } = [];

    public void Note(string note) => _notes.Add(note);

    public void NotePlaceholder(string note)
    {
        Note(note);
        _hasPlaceholders = true;
    }

    public void LeaveOut(string note)
    {
        Note(note);
        _leftOut.Add(note);
    }

    /// <summary>Adds a config patch file to the output.</summary>
    /// <returns>The patch's path.</returns>
    public string Keep(string name, string text)
    {
        var content = text.EndsWith('\n') ? text : text + "\n";
        // The name comes from an untrusted file or machine, so prevent path traversal.
        var stem = string.Concat(name.Select(letter => char.IsAsciiLetterOrDigit(letter) || letter is '.' or '_' ? letter : '-'));
        var path = Locate(stem);
        // Add a number if the file name is taken, which happens when a node is named like a patch group, such as 'worker'.
        for (var number = 2; Files.TryGetValue(path, out var other) && other.Reveal() != content; number++)
        {
            path = Locate($"{stem}.{number}");
        }

        Files[path] = new Sensitive(content);
        return path;

        string Locate(string file) => $"patches/{file}{Marks.GetValueOrDefault($"patches/{file}.yaml")}.yaml";
    }

    /// <summary>Adds a config patch that keeps the spec invalid until the operator has completed the task.</summary>
    public string KeepUnfinished(string name, string problem, string task, string text = "")
    {
        var path = Keep(name, Placeholders.TaskLine($"{problem}: {task}") + text);
        LeaveOut($"{problem}: finish {path}");
        return path;
    }

    public ImportedSpec ToSpec(string text) =>
        new(text, Files, [.. _notes.Distinct()])
        {
            LeftOut = [.. _leftOut.Distinct()],
            HasPlaceholders = _hasPlaceholders,
            EncryptedSources = EncryptedSources,
            Templates = Templates,
            PatchGroups = PatchGroups,
            VariableFiles = VariableFiles,
        };
}
