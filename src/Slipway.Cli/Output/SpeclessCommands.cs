using Slipway.Core.Spec;

namespace Slipway.Cli.Output;

/// <summary>Rewrites suggested Slipway commands for an operator who has a talosconfig, but no spec.</summary>
/// <param name="options">The words that select the talosconfig and its context.</param>
/// <param name="replacesNetworking">True if 'up' would have to replace flannel or kube-proxy.</param>
internal sealed class SpeclessCommands(IReadOnlyList<string> options, IReadOnlyList<NodeSpec> nodes, bool replacesNetworking)
{
    /// <summary>The commands that accept a talosconfig instead of a spec.</summary>
    private static readonly string[] s_reading =
    [
        "nodes",
        "versions",
        "etcd status",
        "etcd snapshot",
        "xdp status",
        "xdp top",
        "xdp report",
        "xdp peers",
        "xdp explain",
        "xdp mode observe",
        "xdp mode off",
        "doctor",
        "flows",
        "support",
        "verify",
        "export",
        "logs",
        "dmesg",
        "events",
    ];

    /// <summary>Whether the line has already been rewritten. A text may pass through the printer twice.</summary>
    public bool IsRewritten(string line) =>
        line.StartsWith("slipway import ", StringComparison.Ordinal)
        || (options.Count > 0 && line.Contains(string.Join(' ', options), StringComparison.Ordinal));

    /// <param name="words">The words of a command, up to a pipe or '--'.</param>
    /// <returns>The command with the talosconfig options added or, if it needs a spec, preceded by 'slipway import'.</returns>
    public IEnumerable<string> Rewrite(IReadOnlyList<string> words)
    {
        var command = $"{string.Join(' ', words.Skip(1))} ";
        if (!s_reading.Any(name => command.StartsWith($"{name} ", StringComparison.Ordinal)))
        {
            string[] approval = replacesNetworking && words is [_, "up"] ? ["--allow-pod-network-outage"] : [];
            return ["slipway", "import", .. options, "&&", .. words, .. approval];
        }

        // Replace node names with addresses, because some of these commands accept only addresses without a spec.
        var arguments = words.Skip(2).Select(word => nodes.FirstOrDefault(node => node.Name == word)?.Address ?? word);
        return [.. words.Take(2), .. arguments, .. options];
    }
}
