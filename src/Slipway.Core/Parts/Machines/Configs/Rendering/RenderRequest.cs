using System.ComponentModel;
using System.Text.Json.Nodes;
using Slipway.Core.Secrets;

namespace Slipway.Core.Configs.Rendering;

/// <summary>Everything that the config of one node follows from. The same request gives the same text, always.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record RenderRequest
{
    public required ClusterSpec Spec { get; init; }

    /// <summary>The name of the spec's file, for findings.</summary>
    public string SpecFile { get; init; } = "cluster.yaml";

    /// <summary>One of the spec's nodes.</summary>
    public required NodeSpec Node { get; init; }

    public required SecretsBundle Secrets { get; init; }

    /// <summary>Values of the Cilium release, the same for every node; null when they cannot be read: their own check says so.</summary>
    public required JsonObject? CiliumValues { get; init; }

    /// <summary>True when the secrets only stand in for those that are not at hand, so that a base config need not match them.</summary>
    public bool HasStandInSecrets { get; init; }

    /// <summary>The file of <c>xdp.stake.file</c> as the agents get it; null when there is none.</summary>
    public string? StakeList { get; init; }

    /// <summary>The user's own config for the node's role, or null to generate one.</summary>
    public PatchSource? BaseConfig { get; init; }

    /// <summary><see cref="BaseConfig"/>, when it was read already for another node.</summary>
    public ReadConfig? ReadBase { get; init; }

    /// <summary>Patches already built for other nodes of the same spec; null when there are none.</summary>
    internal FirewallPatches? Firewall { get; init; }

    /// <summary>The user's patches: for every node, then by role, then the node's own. They come last and so they win.</summary>
    public IReadOnlyList<PatchSource> Patches { get; init; } = [];

    /// <summary>The user's base config and patches of all control planes: their manifests serve workers too.</summary>
    internal IReadOnlyList<PatchSource> ControlPlaneFiles { get; init; } = [];

    /// <summary>A finding whose cause is a key of the spec; it stands at the key's section when the key is not written.</summary>
    internal Diagnostic AtSpecKey(Severity severity, string key, string message, string? expected, string hint)
    {
        var (line, column) = Spec.Places.GetValueOrDefault(key, Spec.Places.GetValueOrDefault(key.Split('.')[0]));
        return Diagnostic.AtLine(SpecFile, line, column, message, expected, hint) with { Severity = severity, Path = key };
    }
}
