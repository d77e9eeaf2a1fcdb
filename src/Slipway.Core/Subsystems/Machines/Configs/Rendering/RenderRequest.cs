using System.ComponentModel;
using System.Text.Json.Nodes;
using Slipway.Core.Secrets;

namespace Slipway.Core.Configs.Rendering;

/// <summary>All inputs for rendering one node's config. The same request always gives the same text.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record RenderRequest
{
    public required ClusterSpec Spec { get; init; }

    /// <summary>The name of the spec's file, for findings.</summary>
    public string SpecFile { get; init; } = "cluster.yaml";

    /// <summary>One of the spec's nodes.</summary>
    public required NodeSpec Node { get; init; }

    public required SecretsBundle Secrets { get; init; }

    /// <summary>
    /// The values of the Cilium release, the same for every node. Null if they cannot be read, which a separate check reports.
    /// </summary>
    public required JsonObject? CiliumValues { get; init; }

    /// <summary>True if the secrets are placeholders, so a base config need not match them.</summary>
    public bool HasStandInSecrets { get; init; }

    /// <summary>The content of <c>xdp.stake.file</c> as it is sent to the agents; null if there is none.</summary>
    public string? StakeList { get; init; }

    /// <summary>The gossip port of the spec's validator on this node; null if there is none.</summary>
    internal PortRange? GossipPort { get; init; }

    /// <summary>The user's own config for the node's role, or null to generate one.</summary>
    public PatchSource? BaseConfig { get; init; }

    /// <summary>The parsed <see cref="BaseConfig"/>, if it was already parsed for another node.</summary>
    public ReadConfig? ReadBase { get; init; }

    /// <summary>A cache of the firewall patches, shared by all nodes of the spec; null if no cache is shared.</summary>
    internal FirewallPatches? Firewall { get; init; }

    /// <summary>
    /// The user's patches: those for all nodes, then for the role, then for the node. They override Slipway's patches, except
    /// those for previous endpoints.
    /// </summary>
    public IReadOnlyList<PatchSource> Patches { get; init; } = [];

    /// <summary>The user's base config and patches of all control planes, whose manifests also affect workers.</summary>
    internal IReadOnlyList<PatchSource> ControlPlaneFiles { get; init; } = [];

    /// <summary>Creates a finding at a key of the spec, or at the key's section if the spec omits the key.</summary>
    internal Diagnostic AtSpecKey(Severity severity, string key, string message, string? expected, string hint)
    {
        var (line, column) = Spec.Places.GetValueOrDefault(key, Spec.Places.GetValueOrDefault(key.Split('.')[0]));
        return Diagnostic.AtLine(SpecFile, line, column, message, expected, hint) with { Severity = severity, Path = key };
    }
}
