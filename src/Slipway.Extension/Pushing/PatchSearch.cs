using System.Net;
using Slipway.Core.Failures;
using Slipway.MachineConfig.Versions;

namespace Slipway.Extension.Pushing;

/// <summary>
/// Finds the newest patch release in a registry. It probes one tag at a time, because a repository's tag list has thousands of builds and
/// signatures, on many pages and in no useful order.
/// </summary>
/// <param name="Prefix">The text before the version number in a tag.</param>
internal sealed record PatchSearch(string Registry, string Repository, string Prefix)
{
    /// <summary>
    /// The maximum number of patch releases to probe. No minor version has had this many, so a registry that has them all must be accepting
    /// every tag.
    /// </summary>
    private const int MaxPatches = 40;

    /// <summary>
    /// How many patch releases above a missing release the search starts. It looks above as well as below, because a mirror may have only a
    /// single patch release.
    /// </summary>
    private const int Lookahead = 5;

    private const string Manifests =
        "application/vnd.oci.image.index.v1+json, application/vnd.oci.image.manifest.v1+json, "
        + "application/vnd.docker.distribution.manifest.list.v2+json, application/vnd.docker.distribution.manifest.v2+json";

    /// <summary>Probes successive patch releases, starting at a known release. Returns null if the registry lacks that release.</summary>
    /// <exception cref="SlipwayException">The registry does not respond, or its responses are implausible.</exception>
    public async Task<ReleaseVersion?> FindNewestAsync(HttpClient http, ReleaseVersion known, CancellationToken cancellationToken)
    {
        var session = new RegistrySession(http, Registry, credential: null);
        ReleaseVersion? newest = null;
        for (var patch = known.Patch; patch < known.Patch + MaxPatches; patch++)
        {
            var tried = new ReleaseVersion(known.Major, known.Minor, patch);
            if (!await HasAsync(session, tried, cancellationToken))
            {
                // The known version may be a pre-release whose final release does not exist yet.
                return newest ?? (known < tried ? known : null);
            }

            newest = tried;
        }

        throw Failure("claims to have every tag");
    }

    /// <summary>Finds the newest available patch release with the same minor version as a release that the registry lacks.</summary>
    /// <exception cref="SlipwayException">The registry does not respond, or has no other patch release.</exception>
    public async Task<ReleaseVersion> FindOtherAsync(HttpClient http, ReleaseVersion missing, CancellationToken cancellationToken)
    {
        var session = new RegistrySession(http, Registry, credential: null);
        var last = missing with { Patch = missing.Patch + Lookahead };
        for (var tried = last; tried.Patch >= 0; tried = tried with { Patch = tried.Patch - 1 })
        {
            if (tried != missing && await HasAsync(session, tried, cancellationToken))
            {
                return tried;
            }
        }

        throw Failure($"has no other patch release up to {last}");
    }

    private async Task<bool> HasAsync(RegistrySession session, ReleaseVersion version, CancellationToken cancellationToken)
    {
        var manifest = new Uri(session.Root, $"{Repository}/manifests/{Prefix}{version.Line}.{version.Patch}");
        using var answer = await session.SendAsync(
            () => new HttpRequestMessage(HttpMethod.Head, manifest) { Headers = { { "Accept", Manifests } } },
            cancellationToken
        );
        return answer switch
        {
            { IsSuccessStatusCode: true } => true,
            { StatusCode: HttpStatusCode.NotFound } => false,
            _ => throw Failure($"returned status {(int)answer.StatusCode}"),
        };
    }

    private SlipwayException Failure(string what) => new(FailureReason.Rejected, $"{Registry}/{Repository} {what}");
}
