using System.Net;
using System.Net.Http.Headers;
using System.Text.Json;
using System.Text.RegularExpressions;
using Slipway.Core.Failures;
using Slipway.MachineConfig;

namespace Slipway.Extension.Pushing;

/// <summary>
/// Calls to one registry, with authentication. Sends passwords and tokens only to the registry's host and its token service, and only over
/// TLS (except localhost).
/// </summary>
internal sealed class RegistrySession(HttpClient http, string registry, RegistryCredential? credential)
{
    private AuthenticationHeaderValue? _authorization;

    /// <summary>The base URL of the registry's API. It uses plain HTTP for registries on localhost, as Docker does.</summary>
    public Uri Root { get; } = new($"{(IsThisMachine(HostOf(registry)) ? "http" : "https")}://{ApiHost(registry)}/v2/");

    /// <summary>
    /// Maps Docker Hub's names to its API host. Docker Hub has one name in references, another in saved logins, and a third for its API.
    /// </summary>
    public static string ApiHost(string name) => name is "docker.io" or "index.docker.io" ? "registry-1.docker.io" : name;

    /// <param name="request">Creates the request; called again when the registry requires a login.</param>
    public async Task<HttpResponseMessage> SendAsync(Func<HttpRequestMessage> request, CancellationToken cancellationToken)
    {
        var response = await OnceAsync(request(), cancellationToken);
        if (response.StatusCode != HttpStatusCode.Unauthorized || RegistryChallenge.Parse(response) is not { } challenge)
        {
            return response;
        }

        response.Dispose();
        _authorization = challenge.IsBearer ? await TokenAsync(challenge, cancellationToken) : Basic();
        return await OnceAsync(request(), cancellationToken);
    }

    private async Task<HttpResponseMessage> OnceAsync(HttpRequestMessage request, CancellationToken cancellationToken)
    {
        using (request)
        {
            // Send credentials only to the registry itself. Redirected uploads go to a storage URL that already contains a signature.
            request.Headers.Authorization =
                request.RequestUri!.GetLeftPart(UriPartial.Authority) == Root.GetLeftPart(UriPartial.Authority) ? _authorization : null;
            return await CallAsync(request, cancellationToken);
        }
    }

    private async Task<HttpResponseMessage> CallAsync(HttpRequestMessage request, CancellationToken cancellationToken)
    {
        try
        {
            return await http.SendAsync(request, cancellationToken);
        }
        catch (HttpRequestException error)
        {
            throw new SlipwayException(
                FailureReason.Unreachable,
                $"the registry at {request.RequestUri!.GetLeftPart(UriPartial.Authority)} does not respond: "
                    + $"{ConnectionText.Describe(error)}",
                error
            )
            {
                Hint = "check the registry's name and that it is reachable",
            };
        }
        catch (OperationCanceledException error) when (!cancellationToken.IsCancellationRequested)
        {
            throw new SlipwayException(
                FailureReason.TimedOut,
                $"the registry at {request.RequestUri!.GetLeftPart(UriPartial.Authority)} did not respond within "
                    + $"{http.Timeout.TotalMinutes:N0} minutes",
                error
            );
        }
    }

    private AuthenticationHeaderValue? Basic() =>
        credential?.Basic is { } basic ? new AuthenticationHeaderValue("Basic", basic.Reveal()) : null;

    private async Task<AuthenticationHeaderValue> TokenAsync(RegistryChallenge challenge, CancellationToken cancellationToken)
    {
        if (!Uri.TryCreate(challenge.Realm, UriKind.Absolute, out var realm) || !IsSafeForCredentials(realm))
        {
            throw new SlipwayException(FailureReason.UntrustedPeer, $"{registry} uses a token service without TLS")
            {
                Expected = "a token service with https",
            };
        }

        using var request = CreateTokenRequest(realm, challenge);
        using var response = await CallAsync(request, cancellationToken);
        if (!response.IsSuccessStatusCode)
        {
            throw new SlipwayException(
                FailureReason.PermissionDenied,
                $"{realm.Host} returned no token for {registry}: status {(int)response.StatusCode}"
            )
            {
                Hint = $"run 'docker login {registry}' first",
            };
        }

        return new AuthenticationHeaderValue("Bearer", (await TokenOfAsync(response, cancellationToken)).Reveal());
    }

    /// <summary>Plain HTTP is allowed only to a token service on this machine, and only when the registry uses plain HTTP too.</summary>
    private bool IsSafeForCredentials(Uri realm) =>
        realm.Scheme == Uri.UriSchemeHttps
        || (realm.Scheme == Uri.UriSchemeHttp && Root.Scheme == Uri.UriSchemeHttp && IsThisMachine(realm.Host));

    private HttpRequestMessage CreateTokenRequest(Uri realm, RegistryChallenge challenge)
    {
        if (credential?.IdentityToken is { } identity)
        {
            return new HttpRequestMessage(HttpMethod.Post, realm)
            {
                Content = new FormUrlEncodedContent([
                    new("grant_type", "refresh_token"),
                    new("service", challenge.Service),
                    new("scope", challenge.Scope),
                    new("client_id", "slipway"),
                    new("refresh_token", identity.Reveal()),
                ]),
            };
        }

        var query = $"service={Uri.EscapeDataString(challenge.Service)}&scope={Uri.EscapeDataString(challenge.Scope)}";
        var url = new UriBuilder(realm) { Query = query }.Uri;
        return new HttpRequestMessage(HttpMethod.Get, url) { Headers = { Authorization = Basic() } };
    }

    private async Task<Sensitive> TokenOfAsync(HttpResponseMessage response, CancellationToken cancellationToken)
    {
        try
        {
            using var document = JsonDocument.Parse(await response.Content.ReadAsByteArrayAsync(cancellationToken));
            var root = document.RootElement;
            var token =
                root.TryGetProperty("token", out var named) ? named.GetString()
                : root.TryGetProperty("access_token", out var access) ? access.GetString()
                : null;
            if (token is { Length: > 0 } && token.All(c => c is > ' ' and < '\u007f'))
            {
                return new Sensitive(token);
            }
        }
        catch (Exception error) when (error is JsonException or InvalidOperationException)
        {
            // Reported below without the text, which may contain a token.
        }

        throw new SlipwayException(FailureReason.Rejected, $"the token service of {registry} returned no token");
    }

    private static string HostOf(string registry) => new Uri("http://" + registry).Host;

    private static bool IsThisMachine(string host) =>
        host == "localhost" || (IPAddress.TryParse(host.Trim('[', ']'), out var address) && IPAddress.IsLoopback(address));
}

/// <summary>
/// Authentication method of a registry, parsed from <c>WWW-Authenticate</c> (RFC 9110, and the distribution project's token specification).
/// </summary>
internal sealed partial record RegistryChallenge(bool IsBearer, string Realm, string Service, string Scope)
{
    public static RegistryChallenge? Parse(HttpResponseMessage response)
    {
        var headers = response.Headers.WwwAuthenticate;
        var bearer = headers.FirstOrDefault(header => Is(header, "Bearer"));
        if (bearer is not null && Parse(bearer.Parameter ?? "") is { Realm.Length: > 0 } challenge)
        {
            return challenge;
        }

        return headers.Any(header => Is(header, "Basic")) ? new RegistryChallenge(IsBearer: false, "", "", "") : null;
    }

    private static bool Is(AuthenticationHeaderValue header, string scheme) =>
        string.Equals(header.Scheme, scheme, StringComparison.OrdinalIgnoreCase);

    private static RegistryChallenge Parse(string parameters)
    {
        var values = Parameter()
            .Matches(parameters)
            .ToLookup(match => match.Groups["key"].Value, match => match.Groups["value"].Value, StringComparer.OrdinalIgnoreCase);
        return new RegistryChallenge(
            true,
            values["realm"].FirstOrDefault() ?? "",
            values["service"].FirstOrDefault() ?? "",
            values["scope"].FirstOrDefault() ?? ""
        );
    }

    [GeneratedRegex("(?<key>[a-z]+)=\"(?<value>[^\"]*)\"", RegexOptions.CultureInvariant | RegexOptions.IgnoreCase)]
    private static partial Regex Parameter();
}
