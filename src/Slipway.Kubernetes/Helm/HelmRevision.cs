using System.Globalization;
using System.Text.Json.Nodes;
using Slipway.Core.Policies;

namespace Slipway.Kubernetes.Helm;

/// <summary>One revision of a release, read from the name and labels of its Secret (helm: pkg/storage/driver/secrets.go).</summary>
internal sealed record HelmRevision(ManifestId Secret, int Revision, string Status)
{
    /// <summary>True if the revision is or once was deployed, so that helm can roll back to it.</summary>
    public bool WasDeployed => Status is "deployed" or "superseded";

    /// <exception cref="Core.Failures.SlipwayException">The Secret's name does not end with a revision number (Helm).</exception>
    public static HelmRevision From(string ns, JsonObject secret)
    {
        var id = new ManifestId("v1", "Secret", ns, (string?)secret["metadata"]?["name"] ?? "");
        var labels = secret["metadata"]?["labels"];
        return int.TryParse(id.Name.Split(".v")[^1], NumberStyles.None, CultureInfo.InvariantCulture, out var revision)
            ? new(id, revision, (string?)labels?["status"] ?? "unknown")
            : throw ReleaseRecord.Damaged(id, "its name does not end with a revision");
    }
}
