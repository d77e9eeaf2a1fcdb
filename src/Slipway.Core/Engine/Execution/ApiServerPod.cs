using System.Text.RegularExpressions;
using Slipway.MachineConfig.Yaml;

namespace Slipway.Core.Running;

/// <summary>
/// Finds out why a control plane's API server does not start. It uses the Talos API, which works while the Kubernetes API is down.
/// </summary>
internal static partial class ApiServerPod
{
    /// <summary>The prefix of text that is quoted from the kubelet's log.</summary>
    public const string Quotes = "; kubelet: ";

    private const string Name = "kube-apiserver";

    private const string NoSandbox = "Failed to create sandbox for pod";

    /// <returns>The problem, or null if the pod is running or starting, or Talos has not defined it yet.</returns>
    public static async Task<string?> FindProblemAsync(ITalosNode node, CancellationToken cancellationToken)
    {
        var pods = await node.ControlPlanePodsAsync(cancellationToken);
        if (pods.FirstOrDefault(pod => pod is { Name: Name, Started: null }) is not { } server)
        {
            return null;
        }

        // A pod without a sandbox has no status, or stays in ContainerCreating.
        var problem = server.Problem(redefined: false);
        return await LogSearch.FindAsync(node, "kubelet", FindCause, cancellationToken) is [.., var cause] ? $"{problem}{Quotes}{cause}"
            : server.Fails ? problem
            : null;
    }

    /// <summary>Extracts the cause from a line of the kubelet's log, which may be JSON (Talos' default) or plain text.</summary>
    private static string? FindCause(string line)
    {
        if (!line.Contains($"{Name}-", StringComparison.Ordinal) || Error().Match(line) is not { Success: true } match)
        {
            return null;
        }

        var error = Escape().Replace(match.Groups[1].Value, escape => escape.Value is @"\n" or @"\t" ? " " : escape.Value[1..]);
        var cause =
            line.Contains(NoSandbox, StringComparison.Ordinal) ? $"{NoSandbox}: {error}"
            : line.Contains("Error syncing pod", StringComparison.Ordinal) && !Repetition().IsMatch(error) ? error
            : null;
        return cause is null ? null : Excerpt.Clean(Excerpt.KeepEnds(cause, 600), 600);
    }

    [GeneratedRegex("""(?:"err":| err=)"((?:[^"\\]|\\.)*)["]""", RegexOptions.CultureInvariant)]
    private static partial Regex Error();

    [GeneratedRegex("""\\["\\nt]""", RegexOptions.CultureInvariant)]
    private static partial Regex Escape();

    /// <summary>Matches errors that are only consequences of an earlier error.</summary>
    [GeneratedRegex("CreatePodSandbox|BackOff", RegexOptions.CultureInvariant)]
    private static partial Regex Repetition();
}
