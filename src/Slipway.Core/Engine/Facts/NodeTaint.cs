using System.ComponentModel;

namespace Slipway.Core.Observing;

/// <summary>A taint of a Kubernetes Node.</summary>
/// <param name="Value">Empty for none.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record NodeTaint(string Key, string Value, string Effect)
{
    /// <summary>Pods that do not tolerate it must leave.</summary>
    internal bool Evicts => Effect == "NoExecute";

    /// <summary>Pods that do not tolerate it are not scheduled.</summary>
    internal bool IsBinding => Effect != "PreferNoSchedule";

    /// <summary>Kubernetes, a cloud provider or Cilium sets and removes it by the node's state, as with a taint for the start.</summary>
    internal bool IsTransient => Key.Split('/') is ["node.kubernetes.io" or "node.cloudprovider.kubernetes.io" or "node.cilium.io", _];

    /// <param name="text"><c>[value:]Effect</c>, as Talos writes it.</param>
    internal static NodeTaint Parse(string key, string text) =>
        text.Split(':', 2) is [var value, var effect] ? new(key, value, effect) : new(key, "", text);

    /// <summary>As kubectl writes it.</summary>
    public override string ToString() => Value.Length > 0 ? $"{Key}={Value}:{Effect}" : $"{Key}:{Effect}";
}
