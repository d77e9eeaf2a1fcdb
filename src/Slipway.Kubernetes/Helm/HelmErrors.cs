using System.Text.RegularExpressions;
using Slipway.Core.Failures;
using Slipway.MachineConfig;

namespace Slipway.Kubernetes.Helm;

/// <summary>Finds the reason in helm's output. The whole output is shown, because helm 4 prints the cause before the last line.</summary>
internal static partial class HelmErrors
{
    /// <summary>
    /// Matches a failed chart download. The regex does not backtrack, because the chart repository controls part of the text and
    /// backtracking over it could take hours.
    /// </summary>
    private static readonly Regex s_fetching = new(
        """(looks like ".*" is not a valid chart repository|failed to (download|fetch|perform "FetchReference")"""
            + """|chart ".*" .*not found|repo .* not found|path ".*" not found)""",
        RegexOptions.CultureInvariant | RegexOptions.NonBacktracking
    );

    private static readonly (FailureReason Reason, string Hint, string[] Signs)[] s_signs =
    [
        (
            FailureReason.UntrustedPeer,
            "check that the kubeconfig belongs to this " + "cluster",
            ["x509:", "certificate signed by unknown authority"]
        ),
        (
            FailureReason.PermissionDenied,
            "the kubeconfig's user lacks permission",
            ["Unauthorized", "is forbidden:", "server has asked for the client to provide credentials"]
        ),
        (
            FailureReason.NotYet,
            "another helm is running or was interrupted: run the same command again, which repairs the release first",
            ["another operation (install/upgrade/rollback) is in progress"]
        ),
        (FailureReason.BadInput, "correct cilium.values in cluster.yaml", ["values don't meet the specifications of the schema"]),
        (FailureReason.Helm, "the chart refuses these values: correct cilium.values in cluster.yaml", ["execution error at ("]),
        (
            FailureReason.Unreachable,
            "lost the connection to the Kubernetes API; run the same command again when it is reachable",
            [
                "connection refused",
                "no such host",
                "i/o timeout",
                "TLS handshake timeout",
                "connection reset by peer",
                "no route to host",
                "cluster unreachable",
                "unexpected EOF",
                ": EOF",
                "client connection lost",
                "http2: server sent GOAWAY",
            ]
        ),
    ];

    public static SlipwayException From(HelmResult result, string what)
    {
        var (reason, hint, _) = s_signs.FirstOrDefault(sign =>
            sign.Signs.Any(text => result.Errors.Contains(text, StringComparison.OrdinalIgnoreCase))
        );
        // This overrides the match above, because a failed chart download has the same messages as an unreachable cluster.
        if (s_fetching.IsMatch(result.Errors))
        {
            reason = FailureReason.Helm;
            hint = "check that cilium.chart is correct and reachable; a local directory or .tgz archive needs no network";
        }

        return new SlipwayException(
            hint is not null ? reason : FailureReason.Helm,
            $"helm failed with exit code {result.ExitCode} while {ConfigRedactor.RedactMessage(what)}:\n"
                + (result.Errors.Length > 0 ? ConfigRedactor.RedactMessage(result.Errors) : "(helm printed nothing)")
        )
        {
            Expected = $"helm succeeds",
            Found = $"exit code {result.ExitCode}",
            Hint = hint,
        };
    }

    /// <summary>Owners of fields that caused server-side apply conflicts; empty for other errors.</summary>
    public static IReadOnlyList<string> ConflictingManagers(HelmResult result) =>
        [.. Manager().Matches(result.Errors).Select(match => match.Groups[1].Value).Distinct(StringComparer.Ordinal)];

    [GeneratedRegex("""conflicts? with "([^"]+)"|(?<=^|\s)- "([^"]+)" using""", RegexOptions.CultureInvariant)]
    private static partial Regex Manager();
}
