using System.ComponentModel;

namespace Slipway.Core.Journal;

/// <summary>Journal for read-only commands; throws if one tries to change something.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class ReadOnlyJournal(string folder) : IJournal
{
    public string Folder { get; } = folder;

    public EffectId Intend(string phase, string target, string summary) => throw Refusal();

    public void Done(EffectId effect) => throw Refusal();

    public void Failed(EffectId effect, string reason) => throw Refusal();

    public void Keep(string name, string content) => throw Refusal();

    public void Note(string kind, object payload) { }

    private static InvalidOperationException Refusal() => new("read-only commands must not change the cluster");
}
