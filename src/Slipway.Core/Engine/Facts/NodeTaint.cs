using System.ComponentModel;

namespace Slipway.Core.Observing;

/// <summary>A taint of a Kubernetes Node.</summary>
/// <param name="Value">Empty for none.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record NodeTaint(string Key, string Value, string Effect)
{
    /// <summary>True if the taint evicts pods that do not tolerate it.</summary>
    internal bool Evicts => Effect == "NoExecute";

    /// <summary>True if the taint prevents scheduling of pods that do not tolerate it.</summary>
    internal bool IsBinding => Effect != "PreferNoSchedule";

    /// <summary>
    /// True if Kubernetes, a cloud provider or Cilium sets and removes the taint based on the node's state, as with a startup taint.
    /// </summary>
    internal bool IsTransient => Key.Split('/') is ["node.kubernetes.io" or "node.cloudprovider.kubernetes.io" or "node.cilium.io", _];

    /// <param name="text"><c>[value:]Effect</c>, as Talos writes it.</param>
    internal static NodeTaint Parse(string key, string text) =>
        text.Split(':', 2) is [var value, var effect] ? new(key, value, effect) : new(key, "", text);

    /// <summary>Formats the taint as kubectl does.</summary>
    public override string ToString() => Value.Length > 0 ? $"{Key}={Value}:{Effect}" : $"{Key}:{Effect}";
}
