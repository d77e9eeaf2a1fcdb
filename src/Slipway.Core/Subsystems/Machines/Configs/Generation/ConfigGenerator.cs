using System.ComponentModel;
using Slipway.Core.Secrets;
using YamlDotNet.RepresentationModel;

namespace Slipway.Core.Configs.Generation;

/// <summary>
/// Generates the config that <c>talosctl gen config</c> would write for a role and a Talos version (Talos: pkg/machinery/config/generate).
/// It omits the install disk, which is specific to each node.
/// </summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class ConfigGenerator
{
    /// <summary>Returns the config as multi-document YAML, which contains secrets.</summary>
    /// <exception cref="ArgumentOutOfRangeException">Talos is older than 1.10.</exception>
    public static string Generate(GenerateRequest request)
    {
        var contract = VersionContract.For(request.Talos);
        List<YamlMappingNode> documents = [];
        if (contract.KubernetesDocuments)
        {
            documents.Add(MultiDocumentConfigFormat.Main(request));
            documents.AddRange(MultiDocumentConfigFormat.ForEveryNode(request));
            if (request.Role == NodeRole.ControlPlane)
            {
                documents.AddRange(MultiDocumentConfigFormat.ForControlPlanes(request));
            }
        }
        else
        {
            documents.Add(LegacyConfigFormat.Main(request, contract));
            if (contract.HostnameDocument)
            {
                documents.Add(StableHostname());
            }
        }

        return string.Join("---\n", documents.Select(ConfigWriter.Write));
    }

    /// <summary>
    /// Creates the document that derives a hostname from the machine's identity. Rendering replaces it with the node's name.
    /// </summary>
    internal static YamlMappingNode StableHostname() => YamlBuilder.Document("HostnameConfig", ("auto", "stable"));
}

/// <summary>Inputs for generating a base config; the same for all nodes of one role.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record GenerateRequest
{
    /// <summary>The node's Talos version, which determines the config format.</summary>
    public required ReleaseVersion Talos { get; init; }

    public required NodeRole Role { get; init; }

    public required string ClusterName { get; init; }

    /// <summary>The Kubernetes API: <c>https://host:port</c>.</summary>
    public required Uri Endpoint { get; init; }

    public required ReleaseVersion Kubernetes { get; init; }

    public required NetworkSpec Network { get; init; }

    public required SecretsBundle Secrets { get; init; }
}
