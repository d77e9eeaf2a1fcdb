using Slipway.Core.Failures;
using Slipway.Core.Ports;

namespace Slipway.Testing.Clusters;

/// <summary>A journal that remembers only the content of its files.</summary>
internal sealed class KeepingJournal : IJournal
{
    public List<string> Kept { get; } = [];

    public bool IsFull { get; set; }

    public string Folder => "run";

    public EffectId Intend(string phase, string target, string summary) => default;

    public void Done(EffectId effect) { }

    public void Failed(EffectId effect, string reason) { }

    public void Note(string kind, object payload) { }

    public void Keep(string name, string content) =>
        Kept.Add(IsFull ? throw new SlipwayException(FailureReason.LocalState, "no space") : content);
}
