using Slipway.Core.Access;
using Slipway.Core.Refusals;
using Slipway.Core.Spec.Formats;

namespace Slipway.Core.Configs;

/// <summary>Compares machine configs before and after a change of the Kubernetes API endpoint.</summary>
internal static class EndpointChanges
{
    private static readonly string[] s_endpointPaths = ["v1alpha1.cluster.controlPlane.endpoint", "KubeClusterConfig.endpoint"];

    private static readonly string[] s_dependentPaths =
    [
        "v1alpha1.machine.certSANs",
        "v1alpha1.cluster.apiServer.certSANs",
        "v1alpha1.cluster.apiServer.extraArgs",
        "KubeAPIServerConfig.certExtraSANs",
    ];

    /// <summary>True if the action changes only the endpoint, certificate names and API server flags, which do not affect etcd.</summary>
    public static bool IsOnlyMove(PlannedAction action)
    {
        var paths = action.Changes.Select(change => $"{change.Document}.{change.Path}").ToList();
        return action.Cost == ActionCost.Live
            && paths.Intersect(s_endpointPaths).Any()
            && paths.Except(s_endpointPaths).All(path => s_dependentPaths.Any(root => ConfigPaths.IsBelow(path, root)));
    }

    /// <summary>True if a control plane's new config drops the token issuer or the certificate name of an earlier endpoint.</summary>
    public static bool DropsPreviousEndpoint(ClusterSpec spec, ConfigCredentials before, ConfigCredentials after)
    {
        if (!Uri.TryCreate(before.Endpoint, UriKind.Absolute, out var previous) || after.Endpoint is null)
        {
            return false;
        }

        var keepsIssuer = after.Issuers.Contains(before.Issuers[0]);
        if (before.Endpoint == after.Endpoint)
        {
            // This run does not change the endpoint. Detect a spec that omits previousEndpoints although the endpoint was changed earlier.
            return !keepsIssuer && FindOriginalEndpoint(before) is not null && after.Issuers[0] == after.Endpoint;
        }

        var host = previous.DnsSafeHost;
        var keepsName = after.CertificateNames.Contains(host) || spec.ControlPlanes.Any(node => node.Address == host);
        return !keepsIssuer || !keepsName;
    }

    /// <summary>
    /// Returns the endpoints that the spec must list in previousEndpoints, so that existing tokens and certificate names stay valid.
    /// </summary>
    /// <param name="running">The current settings of the control planes.</param>
    public static List<string> ListPreviousEndpoints(ClusterSpec spec, IReadOnlyList<ConfigCredentials> running)
    {
        var wanted = KubernetesAccess.FormatEndpoint(spec.Endpoint);
        var original = running.Select(FindOriginalEndpoint);
        var outdated = running.Select(trust => trust.Endpoint).Where(endpoint => endpoint != wanted);
        return
        [
            .. original.Concat(spec.PreviousEndpoints).Concat(outdated).OfType<string>().Where(MiscFormats.Endpoint.IsValid).Distinct(),
        ];
    }

    /// <summary>Reads the current settings of a node; null if its config was not observed.</summary>
    public static ConfigCredentials? ReadRunning(ClusterSpec spec, NodeSpec node, ObservedState observed) =>
        observed.Nodes.GetValueOrDefault(node.Name)?.Config is { } config ? ConfigCredentials.Read(config, spec.TalosOf(node)) : null;

    /// <summary>
    /// Returns the service account token issuer if it is the current or a previous API endpoint; null if the user set a custom issuer.
    /// </summary>
    private static string? FindOriginalEndpoint(ConfigCredentials trust)
    {
        if (trust.Issuers is not [var issuer, ..] || !MiscFormats.Endpoint.IsValid(issuer))
        {
            return null;
        }

        return issuer == trust.Endpoint || trust.CertificateNames.Contains(new Uri(issuer).DnsSafeHost) ? issuer : null;
    }
}
