using System.Net;
using Slipway.Core.Failures;
using Slipway.MachineConfig.Versions;

namespace Slipway.Extension.Pushing;

/// <summary>
/// Finds the newest patch of a release in a registry. It asks for one tag after the other, because the list of a repository's tags has
/// thousands of builds and signatures, on many pages and in no useful order.
/// </summary>
/// <param name="Prefix">Stands before the numbers of a tag.</param>
internal sealed record PatchSearch(string Registry, string Repository, string Prefix)
{
    /// <summary>No line has had as many patches; a registry that claims them says yes to everything.</summary>
    private const int MaxPatches = 40;

    /// <summary>A mirror may hold a single patch. It is looked for this far above the known one.</summary>
    private const int Lookahead = 5;

    private const string Manifests =
        "application/vnd.oci.image.index.v1+json, application/vnd.oci.image.manifest.v1+json, "
        + "application/vnd.docker.distribution.manifest.list.v2+json, application/vnd.docker.distribution.manifest.v2+json";

    /// <summary>Follows the patches upwards from a known release. Returns null when the registry lacks that release.</summary>
    /// <exception cref="SlipwayException">The registry does not answer, or its answers make no sense.</exception>
    public async Task<ReleaseVersion?> FindNewestAsync(HttpClient http, ReleaseVersion known, CancellationToken cancellationToken)
    {
        var session = new RegistrySession(http, Registry, credential: null);
        ReleaseVersion? newest = null;
        for (var patch = known.Patch; patch < known.Patch + MaxPatches; patch++)
        {
            var tried = new ReleaseVersion(known.Major, known.Minor, patch);
            if (!await HasAsync(session, tried, cancellationToken))
            {
                // A pre-release exists before its release does.
                return newest ?? (known < tried ? known : null);
            }

            newest = tried;
        }

        throw Failure("claims to have every tag");
    }

    /// <summary>Finds the newest other patch in the line of a release that the registry lacks.</summary>
    /// <exception cref="SlipwayException">The registry does not answer, or has none.</exception>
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
