using System.Security.Authentication;
using System.Text.Json.Nodes;
using Slipway.Core.Failures;

namespace Slipway.Kubernetes;

/// <summary>Converts failed calls to exceptions with the message and causes from the server's Status object.</summary>
internal static class ApiErrors
{
    private const string Tls13OnMacOS =
        ". From Talos 1.14 the API needs TLS 1.3: on macOS, set DOTNET_SYSTEM_NET_SECURITY_USENETWORKFRAMEWORK=1";

    public static SlipwayException NoAnswer(Uri server, string call, Exception error)
    {
        if (
            error is HttpRequestException
            {
                HttpRequestError: HttpRequestError.SecureConnectionError,
                InnerException: AuthenticationException refused
            }
        )
        {
            return new SlipwayException(
                FailureReason.UntrustedPeer,
                $"the certificate of the Kubernetes API at {server} is not trusted: {refused.Message}",
                error
            )
            {
                Expected = "a certificate that is valid for this address and signed by the cluster's CA",
                Hint =
                    $"check the address: another cluster or a proxy may be responding there; {CaRotation.WayOn}"
                    + (OperatingSystem.IsMacOS() ? Tls13OnMacOS : ""),
            };
        }

        return new SlipwayException(
            FailureReason.Unreachable,
            $"the Kubernetes API at {server} does not respond to {call}: {ConnectionText.Describe(error)}",
            error
        )
        {
            Expected = "a response from the Kubernetes API",
            Found = ConnectionText.Describe(error),
            Hint = "check that a control plane is running and that the endpoint points to it",
        };
    }

    /// <param name="deadline">The deadline that expired: the call's deadline, or the shorter connect timeout.</param>
    public static SlipwayException TimedOut(
        Uri server,
        string call,
        TimeSpan deadline,
        OperationCanceledException error,
        ApiFault? kind = null
    ) =>
        new(FailureReason.TimedOut, $"the Kubernetes API at {server} did not respond to {call} within {deadline.TotalSeconds:0} s", error)
        {
            Expected = "a response from the Kubernetes API",
            Found = "none",
            Kind = kind,
            Hint = $"check that a control plane is running and that the endpoint points to it; {LateAnswer.Hint}",
        };

    /// <param name="what">The failed operation, such as <c>applying CiliumNetworkPolicy/ns/name</c>.</param>
    public static SlipwayException From(ApiAnswer answer, string what)
    {
        var (reason, hint) = (int)answer.Status switch
        {
            401 => (
                FailureReason.PermissionDenied,
                "the client certificate is expired or signed by another CA; check that the secrets file belongs to this cluster"
            ),
            // Not a permission problem: the namespace can be created again after its deletion.
            403 when answer.Json() is { } status && Causes(status).Any(cause => cause.Reason == "NamespaceTerminating") => (
                FailureReason.NotYet,
                "its namespace is being deleted; 'kubectl get namespace -o yaml' shows what delays the deletion"
            ),
            403 => (FailureReason.PermissionDenied, null),
            404 => (FailureReason.NotFound, null),
            400 or 422 or 415 or 413 => (FailureReason.Rejected, null),
            // Server-side apply reports an unknown field or a wrong type as an internal error.
            500 when Message(answer).Contains("failed to create typed patch object", StringComparison.Ordinal) => (
                FailureReason.Rejected,
                null
            ),
            _ => (FailureReason.Kubernetes, (string?)null),
        };
        ApiFault? kind = reason switch
        {
            FailureReason.PermissionDenied or FailureReason.Rejected => ApiFault.Refused,
            _ when Message(answer).Contains("failed calling webhook", StringComparison.Ordinal) => ApiFault.WebhookDown,
            _ => null,
        };
        return new SlipwayException(reason, $"{what}: the Kubernetes API returned {(int)answer.Status} {Reason(answer)}: {Message(answer)}")
        {
            Hint = hint,
            Kind = kind,
        };
    }

    /// <summary>Returns message and causes of the Status object; for other responses the beginning of the body.</summary>
    public static string Message(ApiAnswer answer)
    {
        if (answer.Json() is not { } status || Text(status["kind"]) != "Status")
        {
            var text = answer.Body.Trim();
            return text.Length > 400 ? $"{text[..400]}…"
                : text.Length > 0 ? text
                : "no message";
        }

        var message = Text(status["message"]) is { Length: > 0 } told ? told : "no message";
        var causes = Causes(status)
            .Select(cause => cause.Field is { Length: > 0 } field ? $"{field}: {cause.Message}" : cause.Message)
            .Where(cause => !message.Contains(cause, StringComparison.Ordinal))
            .ToList();
        return causes.Count > 0 ? $"{message} ({string.Join("; ", causes)})" : message;
    }

    public static IEnumerable<(string Reason, string Message, string Field)> Causes(JsonObject status) =>
        ((status["details"] as JsonObject)?["causes"] as JsonArray ?? [])
            .OfType<JsonObject>()
            .Select(cause => (Text(cause["reason"]), Text(cause["message"]), Text(cause["field"])));

    private static string Reason(ApiAnswer answer) =>
        Text(answer.Json()?["reason"]) is { Length: > 0 } reason ? reason : $"{answer.Status}";

    /// <summary>Returns a JSON string's value, or an empty string for any other node.</summary>
    public static string Text(JsonNode? node)
    {
        try
        {
            return node is JsonValue value && value.TryGetValue<string>(out var text) ? text : "";
        }
        catch (InvalidOperationException)
        {
            // The string contains an unpaired surrogate.
            return "";
        }
    }
}
