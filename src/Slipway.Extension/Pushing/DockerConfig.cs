using System.Text.Json;
using Slipway.Core.Failures;
using Slipway.Core.Files;
using Slipway.MachineConfig;

namespace Slipway.Extension.Pushing;

/// <summary>Reads the login for a registry, as saved by <c>docker login</c>, <c>podman login</c> or <c>crane auth login</c>.</summary>
public static class DockerConfig
{
    /// <param name="folder"><c>$DOCKER_CONFIG</c>, or <c>~/.docker</c>.</param>
    /// <returns>Null when there is no login for the registry.</returns>
    /// <exception cref="SlipwayException">BadInput: the file is invalid, or the login is stored by a credential helper.</exception>
    public static RegistryCredential? Find(string folder, string registry) => FindIn(Path.Combine(folder, "config.json"), registry);

    /// <summary>Reads one file: docker's config.json, or podman's auth.json.</summary>
    /// <exception cref="SlipwayException">As <see cref="Find(string, string)"/>.</exception>
    public static RegistryCredential? FindIn(string path, string registry)
    {
        if (!File.Exists(path))
        {
            return null;
        }

        try
        {
            using var document = JsonDocument.Parse(RegularFile.ReadBytes(path));
            return Find(document.RootElement, path, registry);
        }
        catch (Exception error) when (error is JsonException or InvalidOperationException)
        {
            // Do not include the error's text: it may contain parts of the file.
            throw new SlipwayException(FailureReason.BadInput, $"{path} is not a valid docker config")
            {
                Expected = "JSON with a mapping 'auths'",
            };
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            throw new SlipwayException(FailureReason.LocalState, $"{path} cannot be read: {error.Message}", error);
        }
    }

    private static RegistryCredential? Find(JsonElement root, string path, string registry)
    {
        var found = root.TryGetProperty("auths", out var auths)
            ? auths
                .EnumerateObject()
                .Where(entry => RegistrySession.ApiHost(HostOf(entry.Name)) == RegistrySession.ApiHost(registry))
                .Select(entry => entry.Value)
                .Cast<JsonElement?>()
                .FirstOrDefault()
            : null;
        var (basic, token) = found is { } entry ? (Text(entry, "auth"), Text(entry, "identitytoken")) : (null, null);
        if (basic is not null || token is not null)
        {
            return new RegistryCredential(basic, token);
        }

        var helper = FindHelper(root, registry, hasEntry: found is not null);
        return helper is null
            ? null
            : throw new SlipwayException(
                FailureReason.BadInput,
                $"the login for {registry} is stored by docker-credential-{helper}, which Slipway does not support"
            )
            {
                Expected = $"'auths' with {registry} in {path}",
                Hint = "set DOCKER_CONFIG to an empty directory, log in again, and push with the same setting; or push with skopeo",
            };
    }

    private static string? FindHelper(JsonElement root, string registry, bool hasEntry)
    {
        if (root.TryGetProperty("credHelpers", out var helpers) && helpers.TryGetProperty(registry, out var named))
        {
            return named.GetString();
        }

        // Docker leaves an empty entry in 'auths' for a login that is in the credential store.
        return hasEntry && root.TryGetProperty("credsStore", out var store) ? store.GetString() : null;
    }

    private static Sensitive? Text(JsonElement entry, string name) =>
        entry.TryGetProperty(name, out var value) && value.GetString() is { Length: > 0 } text ? new Sensitive(text) : null;

    /// <summary>Returns the host of a key in 'auths'. Old keys are written as URLs, such as <c>https://registry.example/v1/</c>.</summary>
    private static string HostOf(string key)
    {
        var start = key.IndexOf("://", StringComparison.Ordinal);
        var rest = start < 0 ? key : key[(start + 3)..];
        var slash = rest.IndexOf('/', StringComparison.Ordinal);
        return slash < 0 ? rest : rest[..slash];
    }
}

/// <summary>Credentials for a registry.</summary>
/// <param name="Basic">The base64 of <c>user:password</c>, or null.</param>
/// <param name="IdentityToken">An OAuth refresh token used instead of user and password, or null.</param>
public sealed record RegistryCredential(Sensitive? Basic, Sensitive? IdentityToken);
